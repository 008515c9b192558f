// A member at a meeting: their cards, checking in, and following the current item. The voting page (cast.js) takes
// each vote. On a shared device there is one card, and it is forgotten after its vote.
import { nextNumber, signed } from './card.js';
import { readBallot } from './definition.js';
import { bdi, element } from './elements.js';
import { followHall } from './hall.js';
import { fragment } from './page.js';
import { Refused } from './refused.js';
import { showTracker } from './tracker.js';
import { keepCards } from './wallet.js';
import { say } from './words.js';

/** @typedef {import('./ballotbox.js').Found} Found */

/**
 * @typedef {object} Card
 * @property {string} code
 * @property {string} printed the ID of the meeting on the card, from which its keys derive
 * @property {Found['keys']} keys
 * @property {any} membership its paper in the meeting
 * @property {number} last the number of its newest check-in or departure
 * @property {boolean} [delivered] whether the node has accepted a check-in or departure from this page
 * @property {boolean} [wanted] the presence that it has signed, until the organiser records it
 * @property {string} [item] the item in which it was last looked up
 * @property {any} [paper] its paper in that item, if it is on the roll
 * @property {boolean} [offered] whether that item was shown for it
 * @property {boolean} [voted]
 * @property {string} [tracker] of that vote
 */

/**
 * The parts of the voting page that an attendee uses.
 * @typedef {object} VotingPage
 * @property {() => string} step
 * @property {(step: string) => void} showStep
 * @property {(attribute: string, ...names: unknown[]) => void} only
 * @property {(selector: string, content: () => (Node | string)[]) => void} fill
 * @property {(button: HTMLButtonElement | undefined, what: () => Promise<unknown>) => Promise<void>} attempt
 * @property {(found: Found) => Promise<void>} showItem shows an item's questions
 * @property {() => boolean} abandon ends the vote in progress, and reports whether it is lost
 * @property {() => void} forget drops the keys of the last vote
 */

const soon = 1000; // ms before a card is looked up again, if a change is on its way
const absentPause = 1000; // ms between the long polls of a phone that follows every arrival
const later = 5000; // ms, if somebody else's check-in may have been the change
const perAbsent = 30; // ms for each absent member, if the change was almost certainly somebody else's

export class Attendee {
  /**
   * @param {HTMLElement} root
   * @param {import('./ballotbox.js').BallotBox} box
   * @param {VotingPage} page
   * @param {boolean} shared whether other people use this device
   */
  constructor(root, box, page, shared) {
    this.root = root;
    this.box = box;
    this.page = page;
    this.shared = shared;
    /** @type {Card[]} */
    this.cards = [];
    /** @type {import('./hall.js').Hall | undefined} */
    this.hall = undefined;
    /** @type {{card: Card, item: string, title: string} | undefined} the vote in progress */
    this.voting = undefined;
    /** @type {{item: string, title: string} | undefined} the last vote that the page has reported as received */
    this.received = undefined;
    this.meeting = '';
    this.forgottenPresent = false; // whether the card that a shared device forgot was checked in
    this.state = '';
    this.queue = Promise.resolve();
    this.timer = 0;
    this.due = Infinity;
  }

  /**
   * add adds a card, whose paper the caller has checked.
   * @param {string} code
   * @param {Found} found
   */
  add(code, { printed, keys, paper }) {
    this.cards = this.cards.filter((card) => card.code !== code && !card.membership.ended);
    this.cards.push({ code, printed, keys, membership: paper, last: 0 });
    this.cards.sort((a, b) => Number(a.membership.proxy ?? false) - Number(b.membership.proxy ?? false));
    if (!this.shared) keepCards(this.cards);
    if (this.meeting) return this.advance();
    this.meeting = paper.ballot;
    this.page.fill('[data-meeting-title]', () => [bdi(paper.definition.title)]);
    for (const link of this.root.querySelectorAll('a[data-results]')) link.setAttribute('href', `${link.getAttribute('data-results')}/elections/${this.meeting}`);
    // In a private network all phones share a pass, which ends when any card is replaced. A card's own pass gets the next.
    let shared = '';
    let refused = false;
    const pass = () => shared || this.cards.map((card) => this.box.passOf(card.keys.card)).find(Boolean) || '';
    const address = () => `${this.box.api}meetings/${this.meeting}?language=${document.documentElement.lang}${pass() && `&pass=${pass()}`}`;
    const renew = async () => {
      for (const card of shared ? [] : this.cards) {
        if (!card.membership.withheld) card.membership = await this.box.paper(card.printed, card.keys.card);
      }
      [shared, refused] = ['', true];
      this.advance();
    };
    // A member who is absent follows every change, to notice that staff have checked them in.
    const next = () => (this.cards.some(({ membership }) => !membership.present) ? { address: `${address()}&view=door`, pause: absentPause } : { address: address(), pause: 0 });
    followHall(next, (hall) => {
      shared = hall.pass ?? '';
      this.update(hall);
    }, (connected) => {
      // A failed vote has its own message, and is not sent again until the member says so.
      this.part('[data-offline]').hidden = connected || refused || this.page.step() === 'failed';
      refused = false;
    }, renew);
    return undefined;
  }

  /** @param {string} selector */
  part(selector) {
    return /** @type {HTMLElement} */ (this.root.querySelector(selector));
  }

  /** @param {import('./hall.js').Hall} hall */
  update(hall) {
    const before = this.hall ?? hall;
    if (hall.html !== this.hall?.html) fragment(this.part('[data-board]'), hall.html);
    const changes = this.part('[data-board]').querySelector('[data-amendment]');
    this.page.fill('[data-changes]', () => (changes ? [changes.cloneNode(true)] : []));
    this.part('[data-changes]').hidden = !changes;
    this.hall = hall;
    if (this.voting && this.voting.item !== hall.open) this.interrupt();
    this.retractIfStopped();
    if (this.shared && before.open !== hall.open) this.forget(); // whoever scanned the card may have gone
    if (hall.status === 'closed' && !this.shared) keepCards([]);
    if (before.status === 'open' && hall.status !== 'open' && this.page.step() === 'done') this.wait();
    if (before.status !== hall.status) this.recheck(soon);
    else if (before.present !== hall.present || before.roll !== hall.roll) this.recheck(this.pauseAfter(before, hall));
    this.advance();
  }

  /**
   * pauseAfter returns the pause before the cards are looked up after a change of attendance. If every waiting phone
   * asked at every arrival, a large hall would keep the node busy.
   * @param {import('./hall.js').Hall} before
   * @param {import('./hall.js').Hall} hall
   */
  pauseAfter(before, hall) {
    const [was, now] = [before, hall].map(({ arrivals }) => atob(arrivals ?? ''));
    const ours = this.cards.map(({ keys }) => parseInt(keys.card.slice(0, 2), 16)).some((i) => was[i] !== now[i]);
    return ours ? later : Math.max(later, perAbsent * (hall.absent ?? 0));
  }

  /** interrupt ends the vote in progress, because its item has closed. */
  interrupt() {
    const { card, item, title } = /** @type {NonNullable<Attendee['voting']>} */ (this.voting);
    this.voting = undefined;
    if (!this.page.abandon()) return;
    this.missed(title, item, card.keys.card);
    this.wait();
  }

  /**
   * missed says that an item closed during a vote. The card may have voted on another device, so only the node knows
   * whether it has a vote. The message stays until the next vote is sent.
   * @param {string} title of the item
   * @param {string} item
   * @param {string} key the card's public key
   */
  async missed(title, item, key) {
    if (this.hall?.stopped?.includes(item)) {
      this.alert(() => say('discarded', { title }));
      this.wait();
      return;
    }

    this.alert(() => say('item-closed', { title }));
    const paper = await this.box.paper(item, key).catch(() => undefined);
    if (newestOf(paper)?.action === 'cast') {
      this.alert(() => [...say('item-closed', { title }), ' ', ...say('earlier-counts')]);
      this.received = { item, title };
      this.retractIfStopped();
    } else if (paper) {
      this.notCounted(title);
    }
  }

  /** retractIfStopped replaces the receipt of the last vote with a warning if the chair has stopped its item. */
  retractIfStopped() {
    if (!this.received || !this.hall?.stopped?.includes(this.received.item)) return;

    const { title } = this.received;
    this.received = undefined;
    this.alert(() => say('discarded', { title }));
    if (this.page.step() === 'done') this.wait();
  }

  /**
   * notCounted says that a vote was not counted.
   * @param {string} title of the item
   */
  notCounted(title) {
    this.alert(() => say('missed', { title }));
  }

  /** @param {() => (Node | string)[]} message */
  alert(message) {
    this.page.fill('[data-missed] p', message);
    this.part('[data-missed]').hidden = false;
  }

  /**
   * advance looks the cards up in a newly opened item, and shows what comes next. Calls run one after the other.
   * @param {boolean} [again] whether to look up again the cards that are absent or not on the item's roll
   */
  advance(again = false) {
    this.queue = this.queue.then(async () => {
      if (!this.hall) return;
      try {
        for (const card of this.cards) await this.lookUp(card, again);
      } catch {
        this.recheck(2 * soon); // the node is offline or busy
      }
      this.render();
      if (this.page.step() === 'loading') this.wait();
      // After a vote, the member reads the receipt before going on to their next card.
      const first = !this.cards.some((card) => card.offered && card.item === this.hall?.open);
      const next = this.unvoted().find((card) => !card.offered);
      if (next && (this.page.step() === 'hall' || (first && ['done', 'failed'].includes(this.page.step())))) await this.offer(next);
    });
    return this.queue;
  }

  /**
   * @param {Card} card
   * @param {boolean} again
   */
  async lookUp(card, again) {
    const { open, status } = /** @type {import('./hall.js').Hall} */ (this.hall);
    const fresh = open !== undefined && card.item !== open;
    const offRoll = () => open !== undefined && !card.paper;
    if (fresh || (again && offRoll())) {
      const paper = await this.box.paper(String(open), card.keys.card).catch((error) => {
        if (error instanceof Refused && error.message === 'not-registered') return undefined;
        throw error;
      });
      const newest = newestOf(paper);
      Object.assign(card, { item: open, paper, offered: false, voted: newest?.action === 'cast', tracker: newest?.tracker });
      if (card.voted) this.received = { item: String(open), title: paper.definition.title };
    }
    const { membership } = card;
    const doubtful = !membership.present || card.wanted !== undefined || offRoll() || Boolean(card.paper?.ended);
    if ((fresh || again) && (doubtful || membership.open !== (status === 'open'))) {
      card.membership = await this.box.paper(card.printed, card.keys.card);
      if (card.wanted === Boolean(card.membership.present)) card.wanted = undefined;
    }
    if (this.shared && card.delivered && card.wanted === undefined && open === undefined) this.forget(); // nothing to vote on
    if (card.wanted !== undefined || (offRoll() && card.membership.present && !card.membership.ended)) this.recheck(soon);
  }

  /**
   * recheck looks the unsettled cards up again after a pause. Phones share one address and its request limit, so they
   * do not ask at every change.
   * @param {number} pause ms, on average
   */
  recheck(pause) {
    const due = Date.now() + pause * (0.5 + Math.random());
    if (due >= this.due) return;
    clearTimeout(this.timer);
    this.due = due;
    this.timer = window.setTimeout(() => {
      this.due = Infinity;
      this.advance(true);
    }, due - Date.now());
  }

  /**
   * canVote reports whether a card is on the roll of the open item.
   * @param {Card} card
   */
  canVote({ item, paper }) {
    return item === this.hall?.open && Boolean(paper?.open) && !paper.ended;
  }

  unvoted() {
    return this.cards.filter((card) => this.canVote(card) && !card.voted);
  }

  /**
   * offer shows the open item for a card.
   * @param {Card} card
   * @param {HTMLButtonElement} [button] that was pressed for it
   */
  offer(card, button) {
    return this.page.attempt(button, async () => {
      const { printed, keys, membership: { definition_entry, former } } = card;
      const item = String(card.item);
      if (card.offered) card.paper = await this.box.paper(item, keys.card); // it has signed statements since
      card.offered = true;
      this.voting = { card, item, title: card.paper.definition.title };
      this.page.fill('[data-which-card]', () => (this.cards.length > 1 || card.membership.proxy ? nameOf(card) : []));
      await this.page.showItem({ printed, keys, paper: { ...card.paper, meeting: { definition_entry, former } } });
      if (this.hall?.open === item) return;
      this.voting = undefined; // it closed meanwhile
      this.wait();
    });
  }

  /**
   * sent notes that the node has accepted a statement in an item.
   * @param {string} key the card's public key
   * @param {{ballot: string, action: string}} statement
   * @param {string | undefined} tracker
   * @param {string} title of the item
   */
  sent(key, { ballot, action }, tracker, title) {
    const card = this.cards.find(({ keys, item }) => keys.card === key && item === ballot);
    if (card && action !== 'challenge') Object.assign(card, { voted: action === 'cast', tracker });
    this.voting = undefined;
    this.part('[data-missed]').hidden = true;
    if (this.shared) this.forget();

    if (action === 'cast') this.received = { item: ballot, title };
    this.retractIfStopped(); // the news of a stop can overtake the receipt
    this.render();
  }

  /** resume returns to the meeting after a refusal, and looks the cards up again. */
  resume() {
    this.voting = undefined;
    for (const card of this.cards) card.item = undefined;
    this.wait();
    return this.advance(true);
  }

  /**
   * attend signs a check-in or a departure for the member's own cards. Proxies follow their holder.
   * @param {boolean} present
   */
  async attend(present) {
    for (const card of this.cards.filter(({ membership }) => !membership.proxy && !membership.ended)) {
      const { printed, keys, membership } = card;
      const { id } = await readBallot(printed, membership);
      card.last = Math.max(nextNumber(membership.known, keys.card), card.last + 1);
      // A blank vote checks in too. It tells the chair that this member has to come to a shared device to vote.
      const choices = present && !this.shared ? { attendance: ['present'] } : {};
      const statement = { network: this.box.network, ballot: id, reg: membership.reg, n: card.last, action: present ? 'cast' : 'uncast', choices };
      await this.box.send(signed(statement, keys.seed), keys.card, 'recorded');
      card.delivered = true;
      card.wanted = present;
    }
    if (!present) this.wait();
    await this.advance(true);
  }

  /** forget drops the card on a shared device. */
  forget() {
    if (this.cards.length > 0) this.forgottenPresent = Boolean(this.cards[0].membership.present);
    this.cards = [];
    this.page.forget();
  }

  /** wait shows the meeting's own step. */
  wait() {
    this.render();
    this.page.showStep('hall');
  }

  /** @returns {string} the name of the member's state, for the attribute data-presence */
  presence() {
    const [card] = this.cards;
    if (this.hall?.status === 'defined') return 'early';
    if (this.hall?.status !== 'open') return 'ended';
    if (!card) return this.forgottenPresent ? 'forgotten' : 'unknown';
    if (card.membership.ended) return 'unusable';
    if (card.wanted !== undefined) return 'pending';
    if (card.membership.present) return 'present';
    return card.membership.proxy ? 'proxy' : this.hall.door ? 'door' : 'absent';
  }

  render() {
    const state = this.presence();
    const changed = state !== this.state;
    this.state = state;
    const selfService = state === 'present' && !this.hall?.door && this.cards.some(({ membership }) => !membership.proxy);
    const needsCard = this.cards.length === 0 && this.hall?.open && this.hall.open !== this.received?.item;
    this.page.only('data-presence', state, selfService && 'may-leave', needsCard && 'needs-card',
      this.shared ? 'shared' : 'own', this.unvoted().length > 0 ? 'unvoted' : 'voted');
    const several = this.cards.length > 1;
    const rows = this.cards.filter((card) => several || this.canVote(card) || card.membership.ended === 'card-replaced');
    this.page.fill('[data-cards]', () => rows.map((card) => this.rowOf(card)));
    this.part('[data-cards]').hidden = rows.length === 0;
    if (changed && this.page.step() === 'hall') this.page.showStep('hall'); // it has another heading
  }

  /** @param {Card} card */
  rowOf(card) {
    const row = element('li', { class: 'tight' }, element('b', {}, nameOf(card)));
    if (card.membership.ended === 'card-replaced') row.append(element('p', {}, say('card-replaced')));
    if (card.voted && card.item === this.hall?.open) row.append(element('p', {}, say('has-voted'), card.tracker ? [' · ', showTracker(card.tracker)] : ''));
    if (!this.canVote(card)) return row;
    const button = element('button', { type: 'button', class: card === this.unvoted()[0] ? 'go' : undefined }, say(card.voted ? 'vote-again' : 'vote-with'));
    button.addEventListener('click', () => this.offer(card, button));
    row.append(button);
    return row;
  }
}

/**
 * nameOf names a card by the end of its code, because the phone does not know whose it is.
 * @param {Card} card
 * @returns {Node[]}
 */
const nameOf = ({ code, membership }) => say(membership.proxy ? 'proxy-card' : 'own-card', { end: code.slice(-5) });

/**
 * newestOf returns the last statement in a card's paper that casts a vote or takes it back.
 * @param {{known: {action: string, tracker?: string}[]} | undefined} paper
 */
const newestOf = (paper) => paper?.known.find(({ action }) => action !== 'challenge');
