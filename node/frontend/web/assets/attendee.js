// A member at a meeting: their cards, checking in, and following the current item. The voting page (cast.js) takes
// each vote. On a shared device there is one card, and it is forgotten after its vote.
import { nextNumber, signed } from './card.js';
import { CardVote } from './cardvote.js';
import { note } from './components.js';
import { readBallot } from './definition.js';
import { bdi, element, seen } from './elements.js';
import { followHall } from './hall.js';
import { replaceChanged, sentences } from './mycard.js';
import { fragment } from './page.js';
import { SignedStore, browserStorage } from './signedstore.js';
import { showTracker } from './tracker.js';
import { canObject, isAlarming, placeInMeeting } from './votestatus.js';
import { dropCards, keptCards } from './wallet.js';
import { check as checkProofs } from './witness.js';
import { say } from './words.js';

/** @typedef {import('./ballotbox.js').Found} Found */

/**
 * @typedef {object} Card
 * @property {string} code
 * @property {string} [name] the member's name, if a link brought it
 * @property {string} printed the ID of the meeting on the card, from which its keys derive
 * @property {Found['keys']} keys
 * @property {any} membership its paper in the meeting
 * @property {number} last the number of its newest check-in or departure
 * @property {boolean} [delivered] whether the node has accepted a check-in or departure from this page
 * @property {boolean} [wanted] the presence that it has signed, until the organiser records it
 * @property {boolean} [stale] whether the proxies have changed since it was looked up
 * @property {SignedStore} store
 * @property {CardVote} [vote] its vote in the item in which it was last looked up
 * @property {boolean} [offered] whether that item was shown for it
 * @property {string} [shownElsewhere] the item that was open when another tab brought the card, and showed that item
 * @property {boolean} justOpened whether its link or code opened this page, and no item was shown, opened or closed since
 */

/** @typedef {Pick<Card, 'code' | 'name' | 'membership'>} NamedCard */

/**
 * Another card that the same person votes with; see RelatedCard in package ballots.
 * @typedef {{card: string, proxy?: boolean, voted?: boolean}} RelatedCard
 */

/**
 * A warning about an item, with the name of the card that it concerns.
 * @typedef {[{ballot: string, title: string, status: import('./mycard.js').Message}, HTMLElement]} Notice
 */

/**
 * The parts of the voting page that an attendee uses.
 * @typedef {object} VotingPage
 * @property {() => string} step
 * @property {(step: string) => void} showStep
 * @property {(attribute: string, ...names: unknown[]) => void} only
 * @property {(selector: string, content: () => (Node | string)[]) => void} fill
 * @property {(button: HTMLButtonElement | undefined, what: () => Promise<unknown>) => Promise<void>} attempt
 * @property {(found: Found, vote: CardVote) => Promise<void>} showItem shows an item's questions
 * @property {() => CardVote | undefined} shown returns the vote whose status is the page's heading
 * @property {() => boolean} hasDraft reports whether the member has chosen something that is not sent yet
 * @property {() => void} onChange redraws the status of all votes
 * @property {() => void} forget drops the keys of the last vote
 */

const soon = 1000; // ms before a card is looked up again, if a change is on its way
const absentPause = 1000; // ms between the long polls of a phone that follows every arrival
const later = 5000; // ms, if somebody else's check-in may have been the change
const perAbsent = 30; // ms for each absent member, if the change was almost certainly somebody else's

/** @type {Record<string, string | undefined>} the text in a card's row, by the card's presence */
const presenceTexts = { absent: 'card-absent', door: 'card-absent', proxy: 'proxy-help', pending: 'pending' };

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
    /** @type {Map<CardVote, HTMLElement>} the votes of all cards in all items, with the card's name */
    this.votes = new Map();
    /** @type {CardVote | undefined} the vote whose questions were shown, until the node has it */
    this.voting = undefined;
    /** @type {NamedCard | undefined} the cancelled card that opened this page, which is not among the cards */
    this.cancelled = undefined;
    this.cancelledJustOpened = false; // like justOpened of a Card
    this.meeting = '';
    this.isKept = false; // whether the browser's storage has had one of the cards, while the meeting lasts
    this.forgottenPresent = false; // whether the card that a shared device forgot was checked in
    this.state = '';
    this.queue = Promise.resolve();
    this.timer = 0;
    this.due = Infinity;
  }

  /**
   * add adds a card, whose paper the caller has checked.
   * @param {{code: string, name?: string, found: Found, justOpened?: boolean, shownElsewhere?: string}} entered see Card
   */
  add({ code, name, found: { printed, keys, paper }, justOpened = false, shownElsewhere }) {
    this.cards = this.cards.filter((card) => card.code !== code && !card.membership.ended);
    const store = new SignedStore(this.shared ? undefined : browserStorage(), keys.seed);
    const card = { code, name, printed, keys, membership: paper, last: 0, store, justOpened, shownElsewhere };
    this.cards.push(card);
    this.clearButtons();
    for (const item of store.unreadBallots()) this.voteOf(card, item).poll();
    this.cards.sort((a, b) => Number(a.membership.proxy ?? false) - Number(b.membership.proxy ?? false));
    if (!this.shared && keptCards().some((kept) => kept.code === code)) this.isKept = true;
    if (this.meeting) return this.advance();
    this.meeting = paper.ballot;
    this.page.fill('[data-meeting-title]', () => [bdi(paper.definition.title)]);
    for (const link of this.root.querySelectorAll('a[data-results]')) link.setAttribute('href', `${link.getAttribute('data-results')}/elections/${this.meeting}`);
    // In a private network all phones share a pass, which ends when any card is replaced. A card's own pass gets the next.
    let shared = '';
    let refused = false;
    let wasConnected = true;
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
      if (connected && !wasConnected) {
        this.poll(true);
        if (!this.shared) checkProofs(); // the node may have been restored meanwhile
      }
      wasConnected = connected || refused;
      refused = false;
    }, renew);
    return undefined;
  }

  /**
   * showCancelled lists the cancelled card that opened this page.
   * @param {NamedCard} card
   */
  showCancelled(card) {
    this.cancelled = card;
    this.cancelledJustOpened = true;
  }

  /** @param {string} selector */
  part(selector) {
    return /** @type {HTMLElement} */ (this.root.querySelector(selector));
  }

  /** clearButtons removes the cards' buttons, which would otherwise keep a dropped card in use. */
  clearButtons() {
    this.part('[data-cards]').replaceChildren();
    this.part('[data-departures]').replaceChildren();
  }

  /** @param {import('./hall.js').Hall} hall */
  update(hall) {
    const before = this.hall ?? hall;
    if (hall.html !== this.hall?.html) fragment(this.part('[data-board]'), hall.html);
    const changes = this.part('[data-board]').querySelector('[data-amendment]');
    this.page.fill('[data-changes]', () => (changes ? [changes.cloneNode(true)] : []));
    this.part('[data-changes]').hidden = !changes;
    this.hall = hall;
    for (const vote of this.votes.keys()) vote.answer.stopped = hall.stopped?.includes(vote.ballot);
    if (this.voting && !this.isOpen(this.voting)) this.interrupt();
    this.poll(false);
    this.pollLeftOut();
    this.page.onChange();
    if (before.open !== hall.open) this.forgetOpener();
    if (this.shared && before.open !== hall.open) this.forget(); // whoever scanned the card may have gone
    if (hall.status === 'closed') this.forgetNames();
    if (before.status === 'open' && hall.status !== 'open' && this.page.step() === 'done') this.wait();
    if (before.proxies !== hall.proxies) this.recheckProxies();
    if (before.status !== hall.status) this.recheck(soon);
    else if (before.present !== hall.present || before.roll !== hall.roll) this.recheck(this.pauseAfter(before, hall));
    this.advance();
  }

  /** recheckProxies looks all cards up again, because any of them may have gained or lost a proxy. */
  recheckProxies() {
    for (const card of this.cards) card.stale = true;
    this.recheck(later);
  }

  /** forgetNames removes the cards from the browser's storage, and their names from the page, once the meeting has ended. */
  forgetNames() {
    this.isKept = false;
    this.cancelled = undefined;
    if (!this.shared) dropCards(({ printed }) => this.cards.some((card) => card.printed === printed));

    for (const card of this.cards) {
      card.name = undefined;
      for (const [vote, label] of this.votes) {
        if (vote.card === card.keys.card) label.replaceChildren(...nameOf(card));
      }
    }
    this.page.fill('[data-which-card], [data-status]', () => []);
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

  /**
   * voteOf returns a card's vote in an item.
   * @param {Card} card
   * @param {string} item
   */
  voteOf(card, item) {
    const { printed, keys, store } = card;
    let vote = [...this.votes.keys()].find((other) => other.card === keys.card && other.ballot === item);
    if (!vote) {
      vote = new CardVote(this.box, { printed, card: keys.card, item }, store, this.page.onChange);
      this.votes.set(vote, element('span', {}, nameOf(card)));
    }
    return vote;
  }

  /**
   * isOpen reports whether a vote belongs to the item that is taking votes.
   * @param {CardVote | undefined} vote
   */
  isOpen(vote) {
    return vote !== undefined && vote.ballot === this.hall?.open;
  }

  /**
   * placeOf returns where to show a message about a vote; see placeInMeeting.
   * @param {Notice[0]} vote
   */
  placeOf({ status, ballot }) {
    return placeInMeeting(status, ballot, this.hall);
  }

  /**
   * poll asks the node about the votes that can still change. Cards that are not on an item's roll are left to advance.
   * @param {boolean} atOnce whether to include the votes that are not due
   */
  poll(atOnce) {
    for (const vote of this.votes.keys()) {
      if ((vote.signed || vote.paper) && (atOnce ? !vote.isFinal : vote.isDue)) vote.poll();
    }
  }

  /** pollLeftOut asks at once whether a card that had not voted when its item closed did so on another device. */
  pollLeftOut() {
    const votes = this.lastVotedItem();
    if (this.leftOut(votes).length === 0) return;
    for (const vote of votes) {
      if (!vote.isFinal) vote.poll();
    }
  }

  /** interrupt ends the vote in progress, because its item has closed. */
  interrupt() {
    const vote = /** @type {CardVote} */ (this.voting);
    this.voting = undefined;
    if (this.page.hasDraft()) vote.abandon();
    if (['choose', 'review', 'opened', 'wait'].includes(this.page.step())) this.wait();
    vote.poll();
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
      this.page.onChange();
      if (this.page.step() === 'loading') this.wait();
      // After a vote, the member reads the receipt before going on to their next card.
      const first = !this.cards.some((card) => card.offered && this.isOpen(card.vote));
      const next = this.unvoted().find((card) => !card.offered && this.opensByItself(card));
      if (next && (this.page.step() === 'hall' || (first && ['done', 'failed'].includes(this.page.step())))) await this.offer(next);
    });
    return this.queue;
  }

  /**
   * opensByItself reports whether the page may show a card's ballot without being asked. A phone with
   * the cards of several members knows who is holding it only just after one of them opened their card.
   * @param {Card} card
   */
  opensByItself(card) {
    if (this.cancelledJustOpened) return false; // the ballot would be taken for that of the cancelled card
    if (card.shownElsewhere && card.shownElsewhere === this.hall?.open) return false;
    if (this.cards.some(({ justOpened }) => justOpened)) return card.justOpened;
    return !this.hasSeveralMembers();
  }

  /** forgetOpener stops assuming that the member who opened the page is still holding the phone. */
  forgetOpener() {
    for (const card of this.cards) card.justOpened = false;
    this.cancelledJustOpened = false;
  }

  /** hasSeveralMembers reports whether more than one usable card is not a proxy's. */
  hasSeveralMembers() {
    return this.cards.filter(({ membership }) => !membership.proxy && !membership.ended).length > 1;
  }

  /**
   * @param {Card} card
   * @param {boolean} again
   */
  async lookUp(card, again) {
    const { open, status } = /** @type {import('./hall.js').Hall} */ (this.hall);
    const fresh = open !== undefined && !this.isOpen(card.vote);
    const offRoll = () => open !== undefined && !card.vote?.paper;
    if (fresh || (again && offRoll())) {
      const vote = this.voteOf(card, String(open));
      await vote.refresh();
      card.vote = vote;
      card.offered = false;
    }
    const { membership } = card;
    const doubtful = !membership.present || card.wanted !== undefined || offRoll() || Boolean(card.vote?.paper?.ended);
    if ((fresh || again) && (doubtful || card.stale || membership.open !== (status === 'open'))) {
      card.membership = await this.box.paper(card.printed, card.keys.card);
      if (card.stale && !fresh && this.isOpen(card.vote)) await card.vote?.refresh(); // its paper lists related cards too
      card.stale = false;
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
  canVote({ vote }) {
    return this.isOpen(vote) && Boolean(vote?.paper?.open) && !vote?.paper.ended;
  }

  unvoted() {
    return this.cards.filter((card) => this.canVote(card) && !card.vote?.status.voted);
  }

  /**
   * missingCards returns the cards that the member has to vote with, but that are not on this device. While an item is
   * open, it leaves out those that have voted elsewhere.
   * @returns {RelatedCard[]}
   */
  missingCards() {
    if (this.hall?.status !== 'defined' && this.hall?.status !== 'open') return [];

    // A shared device has forgotten its card by the time of the receipt, but not the vote.
    const votes = [...this.votes.keys()].filter((vote) => this.isOpen(vote) && vote.paper);
    const usable = this.cards.filter(({ membership }) => !membership.ended);
    const papers = votes.length > 0 ? votes.map(({ paper }) => paper) : usable.map(({ membership }) => membership);

    /** @type {Map<string, RelatedCard>} */
    const missing = new Map(papers.flatMap(({ related = [] }) => related).map((other) => [other.card, other]));
    for (const { keys } of this.cards) missing.delete(keys.card);
    return [...missing.values()].filter(({ voted }) => !voted || votes.length === 0);
  }

  /** isUnfinished reports whether a member with several cards has not voted with all of them in the open item. */
  isUnfinished() {
    if (![...this.votes.keys()].some((vote) => this.isOpen(vote) && vote.paper?.open)) return false;
    const canStillVote = this.unvoted().some(({ vote }) => !vote?.isExhausted);
    return this.missingCards().length > 0 || (canStillVote && this.cards.length > 1);
  }

  /**
   * lastVotedItem returns the votes of all cards in the last item in which one of them voted. It returns none while
   * that item is open, or if it was stopped.
   * @returns {CardVote[]}
   */
  lastVotedItem() {
    const all = [...this.votes.keys()].filter(({ paper }) => paper);
    const last = all.filter(({ signed, status }) => signed || status.voted).pop();
    const votes = all.filter((vote) => vote.ballot === last?.ballot && !this.isOpen(vote));
    return votes.some(({ status }) => status.voted) ? votes : [];
  }

  /**
   * leftOut names the cards that have no vote in an item, including related cards that are not on this device. It skips
   * failed votes, which have their own notices.
   * @param {CardVote[]} votes of one item
   * @returns {HTMLElement[]}
   */
  leftOut(votes) {
    const unvoted = votes.filter(({ paper, status }) => paper.vote?.action !== 'cast' && !status.voted && !isAlarming(status));

    /** @type {Map<string, RelatedCard>} */
    const elsewhere = new Map(votes.flatMap(({ paper }) => paper.related ?? []).map((other) => [other.card, other]));
    for (const { card } of votes) elsewhere.delete(card);
    const missing = [...elsewhere.values()].filter(({ voted }) => !voted);

    return [
      ...unvoted.map((vote) => /** @type {HTMLElement} */ (this.votes.get(vote))),
      ...missing.map(({ proxy }) => element('span', {}, say(proxy ? 'missing-proxy' : 'missing-own'))),
    ];
  }

  /**
   * leftOutNotices warns a member who voted with only some of their cards, until they vote in another item.
   * @returns {Notice[]}
   */
  leftOutNotices() {
    const votes = this.lastVotedItem();
    if (votes.length === 0 || !votes.every(({ isFinal }) => isFinal)) return [];

    const [{ ballot, title }] = votes;
    return this.leftOut(votes).map((name) => [{ ballot, title, status: { says: ['uncounted'], mood: 'bad' } }, name]);
  }

  /**
   * offer shows the open item for a card.
   * @param {Card} card
   * @param {HTMLButtonElement} [button] that was pressed for it
   */
  offer(card, button) {
    return this.page.attempt(button, async () => {
      const { printed, keys, membership: { definition_entry, former } } = card;
      const vote = /** @type {CardVote} */ (card.vote);
      if (card.offered) await vote.refresh(); // it may have voted on another device since
      card.offered = true;
      this.forgetOpener();
      const obstacle = vote.paper ? vote.paper.obstacles?.cast : 'not-registered';
      if (obstacle) throw new Error(obstacle);

      this.voting = vote;
      const needsName = card.name || this.cards.length > 1 || card.membership.proxy || vote.paper.related;
      this.page.fill('[data-which-card]', () => (needsName ? nameOf(card) : []));
      await this.page.showItem({ printed, keys, paper: { ...vote.paper, meeting: { definition_entry, former } } }, vote);
      if (!this.isOpen(vote)) this.endVote(); // it closed meanwhile
    });
  }

  /**
   * sent notes that the node has a statement. The member has by then read the verdicts on the card's earlier items.
   * @param {CardVote} vote
   */
  sent(vote) {
    this.voting = undefined;
    for (const old of this.votes.keys()) {
      if (old === vote || old.card !== vote.card || this.isOpen(old)) continue;
      if (!isAlarming(old.status) || (old.status.fate === 'unsure' && !old.answer.missing)) continue;
      old.store.markRead(old.ballot);
      this.votes.delete(old);
    }
    if (this.shared) this.forget();
    this.render();
  }

  /** endVote returns from a vote to the meeting's own step. */
  endVote() {
    this.voting = undefined;
    this.wait();
  }

  /** resume returns to the meeting after a refusal, and looks the cards up again. */
  resume() {
    for (const card of this.cards) card.vote = undefined;
    this.endVote();
    return this.advance(true);
  }

  /**
   * attend signs a check-in or a departure for one member's card. Proxies follow their holder.
   * @param {Card} card
   * @param {boolean} present
   */
  async attend(card, present) {
    if (!present) {
      // A card can take back only its own check-in, not that of staff or of a card that it replaced.
      card.membership = await this.box.paper(card.printed, card.keys.card);
      const { action, source } = card.membership.vote ?? {};
      if (action !== 'cast' || source !== 'this') await this.signPresence(card, true);
    }

    await this.signPresence(card, present);
    card.delivered = true;
    card.wanted = present;

    if (!present) this.wait();
    await this.advance(true);
  }

  /**
   * @param {Card} card
   * @param {boolean} present
   */
  async signPresence(card, present) {
    const { printed, keys, membership } = card;
    if (membership.withheld) throw new Error(membership.ended);
    const { id } = await readBallot(printed, membership);
    card.last = Math.max(nextNumber(membership.known, keys.card), card.last + 1);

    // A blank vote checks in too. It tells the chair that this member has to come to a shared device to vote.
    const choices = present && !this.shared ? { attendance: ['present'] } : {};
    const statement = { network: this.box.network, ballot: id, reg: membership.reg, n: card.last, action: present ? 'cast' : 'uncast', choices };
    await this.box.send(signed(statement, keys.seed), keys.card, 'recorded');
  }

  /** forget drops the card on a shared device. */
  forget() {
    if (this.cards.length > 0) this.forgottenPresent = Boolean(this.cards[0].membership.present);
    this.cards = [];
    this.clearButtons();
    this.page.forget();
  }

  /** dropLogin drops the key with which a shared device logs in, once it has no vote left to ask about. */
  dropLogin() {
    const awaited = [...this.votes.keys()].some(({ status }) => status.fate === 'unsure' || status.mood === 'waiting');
    if (this.cards.length > 0 || awaited) return;
    for (const holder of this.box.holders.values()) holder.keys = undefined;
  }

  /** wait shows the meeting's own step. */
  wait() {
    this.render();
    this.page.showStep('hall');
    this.renderCards(); // the heading no longer gives a vote's status
  }

  /**
   * presenceOf returns the name of a card's state, as in the attribute data-presence.
   * @param {Card | undefined} card
   * @returns {string}
   */
  presenceOf(card) {
    if (this.hall?.status === 'defined') return 'early';
    if (this.hall?.status !== 'open') return 'ended';
    if (!card) return this.forgottenPresent ? 'forgotten' : 'unknown';
    if (card.membership.ended) return 'unusable';
    if (card.wanted !== undefined) return 'pending';
    if (card.membership.present) return 'present';
    return card.membership.proxy ? 'proxy' : this.hall.door ? 'door' : 'absent';
  }

  render() {
    const [first] = this.cards; // the heading is about this card
    const unfinished = this.isUnfinished();
    const presence = this.presenceOf(first);
    const state = unfinished && ['present', 'forgotten'].includes(presence) ? 'unfinished' : presence;
    const changed = state !== this.state;
    this.state = state;
    const severalMembers = this.hasSeveralMembers();
    const mayArrive = state === 'absent' && !severalMembers; // otherwise each card's row has the button
    const mayLeave = this.cards.filter((card) => this.presenceOf(card) === 'present' && !card.membership.proxy && !this.hall?.door);
    const hasVoted = [...this.votes.keys()].some((vote) => this.isOpen(vote) && vote.status.voted);
    const needsCard = this.cards.length === 0 && this.hall?.open && (!hasVoted || unfinished);
    this.page.only('data-presence', state, mayArrive && 'may-arrive', mayLeave.length > 0 && 'may-leave', needsCard && 'needs-card',
      severalMembers && 'several-members', this.shared ? 'shared' : 'own', !unfinished && 'finished', unfinished && this.shared && 'more-cards');
    const namesHeading = state !== 'unfinished' && (severalMembers || (first?.name && !this.hasRow(first)));
    replaceChanged(this.part('[data-first-card]'), namesHeading ? nameOf(first) : []);
    this.part('[data-first-card]').hidden = !namesHeading;
    replaceChanged(this.part('[data-departures]'), mayLeave.flatMap((card) => this.departureOf(card)));

    this.renderCards();
    this.renderNotices();
    this.dropLogin();
    if (changed && this.page.step() === 'hall') this.page.showStep('hall'); // it has another heading
  }

  /**
   * hasRow reports whether the list of cards has anything to say about a card.
   * @param {Card} card
   */
  hasRow(card) {
    if (this.hall?.status === 'closed') return false;
    return this.cards.length > 1 || this.canVote(card) || card.membership.ended === 'card-replaced';
  }

  /** renderCards lists the cards, with those that still have to vote first. */
  renderCards() {
    const unvoted = this.unvoted();
    const others = this.cards.filter((card) => !unvoted.includes(card) && this.hasRow(card));
    const missing = this.shared ? [] : this.missingRows();
    const own = (/** @type {Card[]} */ cards) => cards.map((card) => this.rowOf(card)).filter((row) => row.hasChildNodes());
    const rows = this.hall?.open ? [...own(unvoted), ...missing, ...own(others)] : [...own(others), ...missing];
    if (this.cancelled) rows.push(element('li', { class: 'tight' }, element('b', {}, nameOf(this.cancelled)), this.cancellationOf(this.cancelled)));

    replaceChanged(this.part('[data-cards]'), rows);
    this.part('[data-cards]').hidden = rows.length === 0;
  }

  /** renderNotices warns of every vote that has failed, may have, was replaced or was left out, at any step. */
  renderNotices() {
    const showsBoard = ['hall', 'done'].includes(this.page.step());
    const failed = [...this.votes].filter(([vote]) => isAlarming(vote.status) && vote !== this.page.shown());
    const alarming = [...failed, ...this.leftOutNotices()];
    const below = alarming.filter(([vote]) => showsBoard && this.placeOf(vote) === 'below');

    drawNotices(this.part('[data-notices]'), alarming.filter((one) => !below.includes(one)));
    drawNotices(this.part('[data-earlier-notices]'), below);
  }

  /** @param {Card} card */
  rowOf(card) {
    const inHeading = card.vote !== undefined && card.vote === this.page.shown();
    const row = element('li', { class: 'tight' });
    if (!inHeading || this.cards.length > 1 || this.missingCards().length > 0) row.append(element('b', {}, nameOf(card)));
    if (card.membership.ended === 'card-replaced') row.append(...this.cancellationOf(card));
    else if (card.vote && this.isOpen(card.vote) && !inHeading) row.append(...summaryOf(card.vote));
    row.append(...this.attendanceOf(card));
    if (!this.canVote(card) || card.vote?.isExhausted) return row;

    const isNext = card === this.unvoted()[0] && (!this.hasSeveralMembers() || card.justOpened);
    const button = element('button', { type: 'button', class: isNext ? 'go' : undefined }, say(card.vote?.status.voted ? 'vote-again' : 'vote-with'));
    button.addEventListener('click', () => this.offer(card, button));
    row.append(button);
    return row;
  }

  /**
   * cancellationOf returns the lines in a cancelled card's row. An objection opens in another tab, so that this one keeps
   * following the meeting.
   * @param {NamedCard} card
   * @returns {HTMLElement[]}
   */
  cancellationOf({ code, membership }) {
    const reason = element('p', {}, say(membership.ended));
    if (this.shared || !canObject(membership)) return [reason];

    const link = element('a', { href: `?object#${code}`, target: '_blank', rel: 'noopener' }, say('do-challenge'));
    return [reason, element('p', {}, link)];
  }

  /**
   * missingRows returns one row for all cards that are not on this phone, with a button that leads to the field for a
   * code. It returns no row if none is missing.
   * @returns {HTMLElement[]}
   */
  missingRows() {
    const missing = this.missingCards();
    if (missing.length === 0) return [];

    const isNext = this.isUnfinished() && this.unvoted().length === 0;
    const button = element('button', { type: 'button', class: isNext ? 'go' : undefined }, say('enter-code'));
    button.addEventListener('click', () => {
      for (const fold of ['[data-more]', '[data-add-fold]']) this.part(fold).setAttribute('open', '');
      this.part('[name=other]').focus();
    });

    const proxies = missing.filter(({ proxy }) => proxy).length;
    const row = element('li', { class: 'tight' });
    if (proxies < missing.length) row.append(element('b', {}, say('missing-own')));
    if (proxies > 0) row.append(element('b', {}, say('missing-proxy'), proxies > 1 ? ` (×${proxies})` : ''));
    row.append(element('p', {}, say('missing-help')), button);
    return [row];
  }

  /**
   * attendanceOf returns the lines in a card's row that say that the card is not checked in, and what to do about it.
   * @param {Card} card
   * @returns {HTMLElement[]}
   */
  attendanceOf(card) {
    const state = this.presenceOf(card);
    const text = presenceTexts[state];
    const saidInHeading = card === this.cards[0] && !this.hasSeveralMembers();
    if (!text || saidInHeading) return [];

    const lines = [element('p', {}, say(text))];
    if (state === 'door') lines.push(element('p', {}, say('door-help')));
    if (state === 'absent') lines.push(this.attendButton(card, true));
    return lines;
  }

  /**
   * departureOf returns the button that checks a card out, below the card's name if several members use the phone.
   * @param {Card} card
   * @returns {HTMLElement[]}
   */
  departureOf(card) {
    const button = this.attendButton(card, false);
    return this.hasSeveralMembers() ? [element('b', {}, nameOf(card)), button] : [button];
  }

  /**
   * attendButton returns a button that checks one card in or out.
   * @param {Card} card
   * @param {boolean} present
   */
  attendButton(card, present) {
    const isNext = present && card === this.cards[0];
    const button = element('button', { type: 'button', class: isNext ? 'go' : undefined }, say(present ? 'here' : 'leave'));
    button.addEventListener('click', () => this.page.attempt(button, () => this.attend(card, present)));
    return button;
  }
}

/**
 * @param {HTMLElement} place
 * @param {Notice[]} votes
 */
function drawNotices(place, votes) {
  replaceChanged(place, votes.map(([{ status, title }, name]) => {
    const [heading, ...details] = status.says.map((key) => say(key, { title }));
    const item = title ? [bdi(title), ' · '] : []; // a private network withholds the title from a cancelled card
    return note(status.mood, heading, element('small', {}, item, name.cloneNode(true)), ...details);
  }));
  place.hidden = votes.length === 0;
}

/**
 * nameOf names a card by its member or, if no link has brought their name, by the end of its code.
 * @param {NamedCard} card
 * @returns {Node[]}
 */
function nameOf({ code, name, membership }) {
  if (!name) return say(membership.proxy ? 'proxy-card' : 'own-card', { end: code.slice(-5) });
  return membership.proxy ? say('proxy-for', { name: seen(name) }) : [seen(name)];
}

/**
 * summaryOf returns a vote's status in one line. Failures have their own notices.
 * @param {CardVote} vote
 * @returns {HTMLElement[]}
 */
function summaryOf({ status, answer, title }) {
  if (isAlarming(status) || (!status.voted && !answer.paper?.vote?.action)) return [];
  const [line] = sentences(status.says, title);
  const tracker = answer.paper?.known.find(({ decides }) => decides)?.tracker;
  if (tracker) line.append(' · ', showTracker(tracker));
  return [line];
}
