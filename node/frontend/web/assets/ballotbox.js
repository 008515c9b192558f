// The voting page's requests. They carry a card's public key and signed statements, never its code.
import { hex, utf8 } from './bytes.js';
import { cardKey, isForNetwork } from './card.js';
import { sign } from './noble.js';
import { paperWithPass } from './pass.js';
import { Refused } from './refused.js';

/** @typedef {{ballot: string, amends?: string[], status: string, counted?: boolean, extendable?: boolean}} ListedBallot */
/** @typedef {{verdict: string, html: string, tied?: boolean}} Outcome */
/** @typedef {{printed: string, keys: {seed: Uint8Array, card: string}, paper: any}} Found */

const timeout = 60_000; // ms; a node answers within 40 seconds
const maxEnded = 8; // ended ballots in which a typed code is looked up

export class BallotBox {
  /**
   * @param {string} api the path of the API, ending in a slash
   * @param {string} network
   * @param {{remember: boolean, challenge: string}} [login] set in a private network; see logIn
   */
  constructor(api, network, login) {
    this.login = login;
    /** @type {Map<string, {printed: string, keys?: Found['keys'], pass?: string, tag?: string}>} by the card's public key */
    this.holders = new Map();
    /** @type {Map<string, string>} the signature with which each card asks for its receipts */
    this.receiptRequests = new Map();
    this.api = api;
    this.network = network;
  }

  /**
   * request returns the node's answer. It throws Refused if the node refuses, and the error "offline" if there is no answer.
   * @param {string} path
   * @param {RequestInit} [options]
   * @returns {Promise<any>}
   */
  async request(path, options) {
    const controller = new AbortController();
    const timer = setTimeout(() => controller.abort(), timeout);
    try {
      const response = await fetch(this.api + path, { credentials: 'omit', ...options, signal: controller.signal });
      const body = await response.json();
      if (!response.ok) throw Object.assign(new Refused(body.error.reason), { objection: body.objection, status: response.status });
      return body;
    } catch (error) {
      throw error instanceof Refused ? error : new Error('offline');
    } finally {
      clearTimeout(timer);
    }
  }

  /** @returns {Promise<{rows: ListedBallot[], paused: boolean}>} the ballots, and whether a restored node waits */
  async list() {
    const { rows, paused } = await this.request('ballots');
    return { rows: rows ?? [], paused: Boolean(paused) };
  }

  /** @returns {Promise<ListedBallot[]>} the ballots, newest first */
  async ballots() {
    return (await this.list()).rows;
  }

  /**
   * earlierNetwork returns the full ID of a card's network, if that has ended with a change of parties.
   * @param {{network?: string}} card
   * @returns {Promise<string | undefined>}
   */
  async earlierNetwork(card) {
    /** @type {{earlier?: string[]}} */
    const { earlier = [] } = await this.request('ballots');
    return earlier.find((network) => isForNetwork(card, network));
  }

  /**
   * lookUp fetches a card's paper.
   * @param {string} code
   * @param {string} printed the ID of the ballot that the card was printed for
   * @returns {Promise<Found>}
   */
  async lookUp(code, printed) {
    const keys = cardKey(code, this.network, printed);
    if (this.login) this.holders.set(keys.card, { printed, keys });
    const paper = await this.paper(printed, keys.card);
    this.receiptRequests.set(keys.card, hex(sign(utf8('pyvnode/own-receipts/1\n'), keys.seed)));
    return { printed, keys, paper };
  }

  /**
   * paper fetches the paper of a card's public key in a ballot.
   * @param {string} ballot
   * @param {string} card
   * @returns {Promise<any>}
   */
  async paper(ballot, card) {
    const path = `cards/${ballot}/${card}`;
    return this.login ? paperWithPass(this, path, card) : this.request(path);
  }

  /**
   * paperIfKnown is like paper, but returns undefined if the node does not know the card or the ballot.
   * @param {string} ballot
   * @param {string} card
   * @returns {Promise<any>}
   */
  async paperIfKnown(ballot, card) {
    try {
      return await this.paper(ballot, card);
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      // A private network does not admit that it lacks a ballot, even to a card that has just logged in.
      const hidden = error.message === 'members-only' && this.holders.get(card)?.keys;
      if (hidden || ['not-registered', 'no-such-ballot'].includes(error.message)) return undefined;
      throw error;
    }
  }

  /**
   * outcome fetches the verdict on a card that was just looked up, and the result.
   * @param {string} printed
   * @param {string} card
   * @returns {Promise<Outcome>}
   */
  async outcome(printed, card) {
    const pass = this.login ? `&pass=${this.passOf(card)}` : '';
    try {
      return await this.request(`cards/${printed}/${card}/outcome?language=${document.documentElement.lang}${pass}`);
    } catch (error) {
      if (error instanceof Refused && error.message === 'counting') return { verdict: 'counting', html: '' };
      throw error;
    }
  }

  /**
   * receipt fetches the ledger receipt of a statement, for a card that was just looked up.
   * @param {string} ballot
   * @param {string} card
   * @param {string} statement its signature
   * @returns {Promise<{receipt: string, genesis: string}>} with the genesis document that verifies it
   */
  receipt(ballot, card, statement) {
    const pass = this.login ? `&pass=${this.passOf(card)}` : '';
    return this.request(`cards/${ballot}/${card}/receipts/${statement}?sig=${this.receiptRequests.get(card)}${pass}`);
  }

  /** logOut deletes the cookies that open a private network's pages. */
  async logOut() {
    if (!this.login) return;
    this.login.remember = false; // a look-up in flight must not renew them
    await this.request('logout', { method: 'POST', credentials: 'same-origin', headers: { 'Content-Type': 'application/json' }, body: '{}' });
  }

  /**
   * @param {string} card
   * @returns {string} the card's pass in a private network, or ''
   */
  passOf(card) {
    return this.holders.get(card)?.pass ?? '';
  }

  /**
   * find returns the ballots in which a card is registered: those that have not ended, if there are any.
   * @param {{code: string, network?: string, ballot?: string}} card
   * @returns {Promise<Found[]>}
   */
  async find({ code, network, ballot }) {
    if (!isForNetwork({ network }, this.network)) throw new Refused('other-network');
    if (ballot) return [await this.lookUp(code, ballot)];
    const all = await this.ballots();
    const current = all.filter(({ status }) => status === 'defined' || status === 'open');
    const ended = all.filter((listed) => !current.includes(listed));
    for (const group of [current, ended.slice(0, maxEnded)]) {
      const found = (await Promise.all(group.map((listed) => this.findIn(listed, code)))).flat();
      if (found.length > 0) return found;
    }
    throw new Refused('not-registered');
  }

  /**
   * findIn tries a code in a ballot and in its earlier versions, whose cards stay valid.
   * @param {ListedBallot} listed
   * @param {string} code
   * @returns {Promise<Found[]>} at most one
   */
  async findIn({ ballot, amends = [] }, code) {
    for (const printed of [ballot, ...amends]) {
      try {
        return [await this.lookUp(code, printed)];
      } catch (error) {
        if (!(error instanceof Refused) || !['not-registered', 'no-such-ballot'].includes(error.message)) throw error;
      }
    }
    return [];
  }

  /**
   * send submits a signed statement. Sending it again stores nothing new.
   * @param {{ballot: string}} statement
   * @param {string} card
   * @param {'recorded' | 'safe'} wait the level to wait for
   * @returns {Promise<any>} the receipt
   */
  send(statement, card, wait) {
    return this.request('votes', {
      method: 'POST',
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify({ ballot: statement.ballot, card, statement, wait }),
    });
  }
}
