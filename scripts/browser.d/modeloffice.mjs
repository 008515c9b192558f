// The organiser's side of the model: a real node with one ballot or meeting. It uses the node's local socket, because a
// process for each of a hundred thousand questions would take hours.
import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { request } from "node:http";
import { tmpdir } from "node:os";
import path from "node:path";
import { text } from "node:stream/consumers";
import { Node, until } from "./nodes.mjs";

const passphrase = "correct horse battery";

/** exchange makes an HTTP request, at a fraction of the processor time of fetch. */
export async function exchange(url, options, body) {
  const response = await new Promise((answered, failed) => request(url, options, answered).on("error", failed).end(body));
  return { status: response.statusCode, body: await text(response) };
}

export class Office {
  /** @param {{secret: boolean, meeting: boolean, membersOnly: boolean, overwrite: number}} kind */
  constructor(kind) {
    this.kind = kind;
    /** @type {{id: string, closed?: boolean, stopped?: boolean}[]} the ballot, or the meeting's items */
    this.ballots = [];
  }

  get current() {
    return this.ballots.at(-1);
  }

  /** call runs an operation of the node. */
  async call(operation, input) {
    const options = { method: "POST", socketPath: path.join(this.node.data, "api.sock") };
    const { body } = await exchange(`http://localhost/v1/${operation}`, options, JSON.stringify(input));
    const lines = body.trim().split("\n").map((line) => JSON.parse(line));
    if (!lines.at(-1).end || lines.at(-1).error) throw new Error(`${operation}: ${body}`);
    return lines.find(({ item }) => item).item;
  }

  act(action, more) {
    return this.call("elections/act", { action, ballot: this.printed, ...more });
  }

  chair(action, more) {
    return this.call("meetings/chair", { action, meeting: this.printed, ...more });
  }

  /** start runs the node. It trusts the test as a proxy, so that each device has its own limit on requests. */
  async start() {
    const address = this.site ? new URL(this.site).host : "127.0.0.1:0";
    await this.node.start("--web-cast-listen", address, "--web-trusted-proxies", "127.0.0.1/32", "--web-listen", "off");
    this.site = this.node.ready.web_cast;
  }

  async define() {
    const { secret, meeting, membersOnly, overwrite } = this.kind;
    this.node = new Node(await mkdtemp(path.join(tmpdir(), "pyvnode-model-")), "Club", "node");
    const access = membersOnly ? [] : ["--public"];
    this.network = (await this.node.json("network", "create", "--name", "Club", "--party", "Club", "--strength", "0", ...access)).network;
    await this.start();

    this.motion = { title: "Roof", questions: [{ text: "Roof", motion: true }], recorded: !secret };
    const draft = meeting ? { title: "AGM", meeting: {} } : { ...this.motion, overwrite };
    this.printed = (await this.act("define", { draft })).ballot.ballot;
  }

  /** issue gives a voter a card, and returns its code. */
  async issue(voter, replacing) {
    const commit = Buffer.from(voter).toString("hex").padEnd(64, "0");
    const register = replacing ? { replaces: voter, new_card: true } : { nuuid: voter, commit, new_card: true };
    return (await this.act("register", { register })).code;
  }

  async open(voters) {
    await until("the ballot can open", () => this.act("open"));
    if (!this.kind.meeting) return this.ballots.push({ id: this.printed });
    await this.call("meetings/attend", { meeting: this.printed, in: voters });
    return this.openItem();
  }

  async openItem() {
    await this.chair("add", { drafts: [this.motion] });
    const { item } = await this.chair("open");
    this.ballots.push({ id: item.ballot });
  }

  async stopItem() {
    await this.chair("stop");
    Object.assign(this.current, { closed: true, stopped: true });
  }

  async close() {
    if (this.kind.meeting) {
      await this.chair("close");
    } else {
      await this.act("closing");
      await this.act("close");
    }
    this.current.closed = true;

    await until("the votes are counted", async () => {
      if (this.kind.secret) await this.act("count-sum", { ballot: this.current.id }).catch(() => {}); // unless it needs no approval
      return !this.kind.secret || (await this.call("elections/status", { ballot: this.current.id })).decryption;
    });
  }

  backUp() {
    return this.node.run(["backup", path.join(this.node.home, "disk"), "--passphrase-file", "-"], passphrase);
  }

  async restore() {
    await this.node.stop();
    await rm(this.node.data, { recursive: true });
    await this.node.run(["restore", path.join(this.node.home, "disk"), "--alone", "--passphrase-file", "-"], passphrase);
    await this.start();
    await until("the restore is announced", async () => (await this.call("elections/list", {}))[0].gaps);
    if (!this.kind.meeting || !this.kind.secret) return;

    // Backups leave out the keys of items. This office has saved no copy, so its chair stops the open item.
    await this.stopItem();
    await this.openItem();
  }

  /** story returns the count's verdicts on a voter: their cards, their stored statements and the one that decides. */
  async story(ballot, voter) {
    const { registrations, events } = await this.call("elections/explain", { ballot, what: voter, no_proofs: true });
    const deciding = events.filter((event) => ["counted", "uncast", "withdrawn"].includes(event.class))
      .map(({ action, event, n, reg }) => ({ action, event, n, card: registrations.findIndex((one) => one.reg === reg) }))
      .filter(({ card }) => registrations[card].decides);
    assert.ok(deciding.length <= 1);
    return { cards: registrations.map(({ card }) => card), stored: events.map(({ event }) => event), deciding: deciding[0] };
  }

  /** totals returns the votes for each answer of a closed ballot. */
  async totals(ballot) {
    const { figures } = await this.node.json("election", "tally", ballot);
    return figures[0].options.map(({ votes }) => votes);
  }

  async end() {
    await this.node.stop();
    await rm(this.node.home, { recursive: true });
  }
}
