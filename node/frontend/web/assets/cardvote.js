// One card in one ballot. It sends the card's statements, and keeps the two inputs of voteStatus up to date. It does not
// touch the page, so the model in scripts/browser.d runs it without a browser.
import { nextNumber } from './card.js';
import { Refused } from './refused.js';
import { hasClosed, identify, isAlarming, voteStatus } from './votestatus.js';

/** @typedef {import('./signedstore.js').SignedRecord} SignedRecord */
/** @typedef {{ballot: string, action: string, n: number, sig: string}} Statement */

const transient = ['busy', 'too-many', 'cannot-store']; // refusals after which the same statement can be accepted
const unsettledPause = 2000; // ms at least between the look-ups of a statement whose fate is unknown
const settledPause = 9000; // ms at least between other look-ups
const pausePerVoter = 250; // ms, so that all phones at one address use at most a quarter of its request limit

export class CardVote {
  /**
   * @param {import('./ballotbox.js').BallotBox} box
   * @param {{printed: string, card: string, item?: string}} of the ballot on the card, its public key, and a meeting's item
   * @param {import('./signedstore.js').SignedStore} store
   * @param {() => void} onChange is called whenever the status may have changed
   */
  constructor(box, { printed, card, item }, store, onChange) {
    this.box = box;
    this.card = card;
    this.ballot = item ?? printed;
    this.isItem = item !== undefined;
    this.store = store;
    this.onChange = onChange;

    /** @type {SignedRecord | undefined | null} */
    this.signed = store.read(this.ballot);
    /** @type {import('./votestatus.js').Answer} */
    this.answer = {};

    /** @type {any} the latest paper, which outlasts the answer that it came in */
    this.paper = undefined;
    /** @type {{statement: Statement, busy: boolean, receipt?: any, failure?: string} | undefined} this page's last request */
    this.delivery = undefined;
    this.number = 0; // the highest that was handed out
    this.askedAt = 0;
    this.requests = 0; // counts the look-ups, so that a slow answer cannot replace a newer one
    this.answered = 0;
  }

  get status() {
    return voteStatus(this.signed, this.answer);
  }

  /** @returns {string} */
  get title() {
    return this.paper?.definition.title || this.signed?.title || '';
  }

  /** isFinal reports whether asking again is pointless. */
  get isFinal() {
    const { paper, outcome, stopped } = this.answer;
    return Boolean(stopped || (paper?.vote?.final && outcome?.verdict !== 'counting' && !this.isTied));
  }

  /** isTied reports whether a decision on a tie can still change the result. */
  get isTied() {
    return Boolean(this.answer.outcome?.tied);
  }

  /**
   * isExhausted reports whether the card has no changes left. The number in the node's answer does
   * not yet include a statement that awaits its cosigners, so that statement is counted here.
   */
  get isExhausted() {
    const pending = this.status.fate === 'received' ? 1 : 0;
    const left = this.paper?.vote?.left;
    return left === 0 || left === pending;
  }

  /** isDue reports whether it is time to look the card up again. */
  get isDue() {
    const { paper, missing } = this.answer;
    if (this.isFinal || paper?.withheld) return false; // only a restore, and so a reconnection, brings a card back
    const unsettled = !missing && (!paper || this.status.fate === 'unsure');
    const pause = unsettled ? unsettledPause : Math.max(settledPause, pausePerVoter * (this.paper?.voters ?? 0));
    return Math.abs(Date.now() - this.askedAt) >= pause;
  }

  /** nextNumber returns the number for a new statement. Each is used once, also if its statement is not sent. */
  nextNumber() {
    const used = Math.max(this.number, this.signed?.n ?? 0, this.store.read(this.ballot)?.n ?? 0);
    this.number = Math.max(nextNumber(this.paper?.known ?? [], this.card), used + 1);
    return this.number;
  }

  /**
   * refresh asks the node what counts. It throws if there is no answer.
   * @param {any} [fetched] the card's paper, if the caller has just fetched it
   */
  async refresh(fetched) {
    if (this.delivery?.busy) return;
    const request = ++this.requests;
    const stored = this.store.read(this.ballot); // another tab may have signed since
    this.askedAt = Date.now();
    const answer = await this.ask(fetched);
    if (request <= this.answered) return;

    this.answered = request;
    this.answer = { ...answer, stopped: this.answer.stopped };
    this.paper = answer.paper;
    if (stored && stored.n > (this.signed?.n ?? 0)) this.signed = stored;
    this.update(this.status.fate === 'stands' ? 'received' : undefined);
  }

  /** poll is refresh for callers that will try again. */
  poll() {
    return this.refresh().catch(() => {});
  }

  /**
   * @param {any} fetched
   * @returns {Promise<import('./votestatus.js').Answer>}
   */
  async ask(fetched) {
    const paper = fetched ?? await this.box.paperIfKnown(this.ballot, this.card);
    if (!paper && (this.paper || this.signed) && await this.box.earlierNetwork({ network: this.box.network })) {
      // The network has ended with a change of parties, so the unknown card does not mean that the
      // vote is lost.
      throw new Refused('earlier-network');
    }
    if (!paper) return { missing: true };
    if (this.isItem || !hasClosed(paper) || paper.extendable) return { paper };
    return { paper, outcome: await this.box.outcome(this.ballot, this.card) };
  }

  /**
   * send records a signed statement, and then submits it. The caller asks afterwards what counts.
   * @param {Statement} statement
   */
  async send(statement) {
    this.signed = { id: identify(statement), n: statement.n, action: statement.action, title: this.title, unsure: true };
    this.store.write(this.ballot, this.signed);
    this.answer = { stopped: this.answer.stopped };
    this.answered = this.requests;

    /** @type {NonNullable<CardVote['delivery']>} */
    const delivery = { statement, busy: true };
    this.delivery = delivery;
    /** @type {SignedRecord['reply']} */
    let reply;
    try {
      delivery.receipt = await this.box.send(statement, this.card, 'recorded');
      this.signed.entry = delivery.receipt.place.hash;
      reply = 'received';
    } catch (error) {
      delivery.failure = error instanceof Refused ? error.message : 'offline';
      if (isRejection(error)) reply = hasClosed({ known: [], ended: delivery.failure }) ? 'late' : 'refused';
    }

    delivery.busy = false;
    this.askedAt = Date.now();
    this.update(reply);
  }

  /** awaitCosigners returns once the statement that the node has received is safe, rejected or no longer the last. */
  async awaitCosigners() {
    const { delivery } = this;
    let pause = 0;
    while (delivery?.receipt && delivery.receipt.level !== 'safe') {
      await new Promise((wake) => (pause > 0 ? setTimeout(wake, pause) : wake(undefined)));
      if (delivery !== this.delivery) return;
      pause = Math.min(2 * pause + 1000, 30_000);

      try {
        delivery.receipt = await this.box.send(delivery.statement, this.card, 'safe');
        this.onChange();
      } catch (error) {
        if (isRejection(error)) return;
      }
    }
  }

  /** abandon notes that the item closed before the member pressed Send. An earlier failure matters more, and stays. */
  abandon() {
    if (isAlarming(this.status)) return;
    this.signed = { id: '', n: this.nextNumber(), action: 'cast', reply: 'unsent', title: this.title, unsure: false };
    this.answer = { stopped: this.answer.stopped }; // the card may have voted on another device
    this.answered = this.requests;
  }

  /**
   * update stores what is known of the last statement, and reports the change. It leaves the store alone if another
   * tab has signed or signed out since.
   * @param {SignedRecord['reply']} reply
   */
  update(reply) {
    const { signed } = this;
    if (signed) {
      signed.reply = reply ?? signed.reply;
      const { status } = this;
      signed.unsure = status.fate === 'unsure';
      // A finished item's statement is removed from the store, so that a reload need not look up
      // every item again.
      const finished = this.isItem && this.isFinal && !isAlarming(status);
      if (this.store.read(this.ballot)?.id === signed.id) this.store.write(this.ballot, finished ? undefined : signed);
    }
    this.onChange();
  }
}

/**
 * isRejection reports whether the node has refused a statement for good. After a server error it may have been stored.
 * @param {unknown} error
 */
function isRejection(error) {
  if (!(error instanceof Refused) || transient.includes(error.message)) return false;
  const { status } = /** @type {Refused & {status: number}} */ (error);
  return status < 500 && ![408, 429].includes(status);
}
