// Seeded sequences of what members, their connections and the organiser can do. After each step, what a device says must be
// true of the count. Each sequence is one voter with two devices. To save time, many share a node, and go through its
// backup, restore, stopped item and close together.
//
// MODEL_SEQUENCES is the number of sequences without a browser, and MODEL_SEED the seed of the first node.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { open, visitor } from "./browser.mjs";
import { expectFailures, expectOutages } from "./failures.mjs";
import { checkClaims } from "./modelclaims.mjs";
import { BrowserDevice, LossyBox, ScriptDevice, assets } from "./modeldevices.mjs";
import { Office } from "./modeloffice.mjs";
import { until } from "./nodes.mjs";

const sequences = Number(process.env.MODEL_SEQUENCES ?? 60);
const firstSeed = Number(process.env.MODEL_SEED ?? 0);
const perNode = Math.min(100, Math.ceil(sequences / 4));

const faults = ["none", "none", "lost request", "lost answer"];
const moves = ["cast", "cast", "cast", "cast", "uncast", "uncast", "withdraw", "resend", "delayed", "reload", "poll", "stolen link", "reissue", "reissue"];

/** kindOf cycles through all kinds of ballot. */
const kindOf = (seed) => ({
  secret: seed % 2 === 1,
  meeting: seed % 4 >= 2,
  membersOnly: seed % 3 === 1,
  overwrite: [5, 2, 0, 3, 1][seed % 5],
});

class Sequence {
  trace = [];
  issued = []; // the voter's cards, oldest first
  delayed = []; // requests that were lost, and may yet arrive
  answers = new Map(); // of the votes, by event ID
  pastStories = new Map();
  draws = 0;

  constructor(office, voter, seen) {
    this.office = office;
    this.voter = voter;
    this.seen = seen;
  }

  /** pick makes a choice that depends only on the voter's name, which has the seed. */
  pick(choices) {
    return choices[createHash("sha256").update(`${this.voter} ${this.draws++}`).digest().readUInt32BE() % choices.length];
  }

  /** story returns the count's verdicts on the voter. Those of an earlier item no longer change. */
  story(ballot = this.office.current.id) {
    if (ballot === this.office.current.id) return this.office.story(ballot, this.voter);
    if (!this.pastStories.has(ballot)) this.pastStories.set(ballot, this.office.story(ballot, this.voter));
    return this.pastStories.get(ballot);
  }

  async issue() {
    const code = assets.parseCode(await this.office.issue(this.voter, this.issued.length > 0));
    this.issued.push({ code, keys: assets.cardKey(code, this.office.network, this.office.printed), sealed: {} });
  }

  async start(newDevice) {
    this.phones = [];
    for (const hasStorage of [true, this.pick([true, false])]) {
      const phone = { device: await newDevice(this.office, hasStorage), hasStorage, signed: new Map() };
      this.phones.push(phone);
      await this.reload(phone);
    }
  }

  async step() {
    const phone = this.phones[this.pick([0, 0, 1])];
    const move = this.pick(moves);
    const fault = this.pick(faults);
    const answer = this.pick([0, 1]);
    this.trace.push(`${move} on phone ${this.phones.indexOf(phone)} (fault: ${fault})`);
    this.seen.steps++;

    if (move === "reissue") return this.reissue(phone);
    if (move === "reload") return this.reload(phone);
    if (move === "delayed") await this.deliverDelayed();
    else if (move === "stolen link") await this.steal(phone, answer);
    else if (move !== "poll") await this.send(phone, move, answer, fault);
    return this.poll(phone);
  }

  async reload(phone, card = this.issued.at(-1)) {
    phone.card = card;
    if (!phone.hasStorage) phone.signed.clear();
    await phone.device.load(card);
    await this.check(phone, this.office.ballots, true);
  }

  async poll(phone) {
    await phone.device.poll();
    await this.check(phone, this.office.ballots, true);
  }

  /** steal lets a stranger's device, which has sent nothing, open a phone's card and act with it. */
  async steal({ card }, answer) {
    const thief = { device: new ScriptDevice(this.office, true), hasStorage: true, signed: new Map() };
    await this.reload(thief, card);
    await this.send(thief, this.pick(["cast", "cast", "uncast"]), answer, "none");
  }

  /** checkBoard fails if a phone puts a message about an earlier item above the result of the last. */
  checkBoard(hall) {
    for (const { ballot, status } of this.phones.flatMap(({ device }) => [...device.votes.values()])) {
      assert.equal(assets.placeInMeeting(status, ballot, hall) === "above", ballot === this.office.current.id);
    }
  }

  /** reissue replaces the card. The other phone keeps the old one. */
  async reissue(phone) {
    if (this.office.current.closed) return;
    const before = await this.story();
    try {
      await this.issue();
    } catch (error) {
      assert.equal(before.deciding?.action, "withdraw", error);
      return;
    }

    const after = await until("the card is on the roll", async () => {
      const story = await this.story();
      return story.cards.includes(this.issued.at(-1).keys.card) && story;
    });
    const voteIn = ({ deciding }) => deciding?.action === "cast" && deciding.event;
    assert.equal(voteIn(after), voteIn(before), "a new card has changed the count");
    await this.reload(phone);
  }

  async send(phone, move, answer, fault) {
    const { device } = phone;
    if (device.isLive && move !== "resend") await this.reload(phone, phone.card); // or it might move on during a click
    const statement = await (move === "resend" ? device.resend(fault) : device.act(move, answer, fault));
    if (!statement) return;

    const { ballot, action, n } = statement;
    const event = assets.eventID(statement);
    phone.signed.set(phone.card.code + ballot, { action, n, event });
    if (fault === "lost request") this.delayed.push([statement, phone.card.keys.card]);
    if (!this.answers.has(event)) {
      this.answers.set(event, answer);
      const { stored, deciding } = await this.story(ballot);
      const hasEffect = action === "cast" ? deciding?.event === event : deciding?.action !== "cast";
      assert.ok(hasEffect || !stored.includes(event), `the node accepted a statement (${action}) without its effect`);
    }
    await this.check(phone, this.office.ballots.filter(({ id }) => id === ballot), false);
  }

  async deliverDelayed() {
    if (this.delayed.length === 0) return;
    await new LossyBox(this.office).send(...this.delayed.pop(), "recorded").catch((error) => assert.ok(error instanceof assets.Refused, error));
  }

  async check({ device, card, signed }, ballots, informed) {
    for (const { id, closed = false, stopped = false } of ballots) {
      const { cards, stored, deciding } = await this.story(id);
      const last = signed.get(card.code + id);
      const facts = {
        deciding,
        card: cards.indexOf(card.keys.card),
        replaced: card !== this.issued.at(-1),
        last: last && { ...last, stored: stored.includes(last.event) },
        closed,
        stopped,
      };

      const compare = async () => {
        const says = (await device.says(id)) ?? [];
        checkClaims(says, facts, informed);
        for (const key of says) this.seen.texts.add(key);
        return true;
      };
      await (device.isLive ? until("the page is right", compare) : compare());
    }
  }

  /** afterRestore drops the cards that the backup did not have. */
  async afterRestore() {
    const { cards } = await this.story(this.office.printed);
    this.issued = this.issued.filter(({ keys }) => cards.includes(keys.card));
  }
}

/** countedHall returns the state of a meeting as phones get it, once its current item has a result. */
async function countedHall(office) {
  const box = new LossyBox(office);
  const { keys } = await box.lookUp(assets.parseCode(await office.issue("onlooker")), office.printed);
  const pass = box.login ? `?pass=${box.passOf(keys.card)}` : "";
  return until("the item has a result", async () => {
    const hall = await box.request(`meetings/${office.printed}${pass}`);
    return hall.counted && hall;
  });
}

/** run takes sequences through the life of one ballot or meeting. */
async function run(t, seed, size, newDevice) {
  const office = new Office(kindOf(seed));
  t.after(() => office.end());
  await office.define();

  const seen = { steps: 0, texts: new Set() };
  const all = Array.from({ length: size }, (_, i) => new Sequence(office, `voter-${seed}-${i}`, seen));
  const each = async (act) => {
    for (const sequence of all) {
      await act(sequence).catch((error) => {
        t.diagnostic(`${sequence.voter}: ${sequence.trace.join("; ")}`);
        throw error;
      });
    }
  };
  const steps = (number) => each(async (sequence) => {
    for (let i = 0; i < number; i++) await sequence.step();
  });
  const organiser = async (event) => {
    await office[event]();
    for (const { trace } of all) trace.push(event);
  };

  await each((sequence) => sequence.issue());
  await office.open(all.map(({ voter }) => voter));
  await each((sequence) => sequence.start(newDevice));
  await steps(3);
  await organiser("backUp");
  await steps(2);
  await organiser("restore");
  await each((sequence) => sequence.afterRestore());
  await steps(3);
  if (office.kind.meeting) {
    await organiser(seed % 8 < 4 ? "stopItem" : "close");
    await organiser("openItem");
  }
  await steps(3);
  await organiser("close");
  await steps(1);

  const hall = office.kind.meeting && await countedHall(office);
  const totals = [0, 0, 0];
  await each(async (sequence) => {
    for (const phone of sequence.phones) await sequence.poll(phone);
    if (hall) sequence.checkBoard(hall);
    const { deciding } = await sequence.story();
    if (deciding?.action === "cast") totals[sequence.answers.get(deciding.event)]++;
  });
  assert.deepEqual(await office.totals(office.current.id), totals);
  t.diagnostic(`${seen.steps} steps showed: ${[...seen.texts].sort().join(" ")}`);
}

for (let seed = firstSeed; seed < firstSeed + sequences / perNode; seed++) {
  test(`${perNode} sequences of seed ${seed}: ${JSON.stringify(kindOf(seed))}`, (t) =>
    run(t, seed, perNode, (office, hasStorage) => new ScriptDevice(office, hasStorage)));
}

for (const seed of [0, 1]) {
  test(`a sequence of seed ${seed} in Chromium`, async (t) => {
    expectOutages();
    expectFailures(/^403 \w+ \/api\/v1\/(cards|passes|votes)/);
    const browser = await open();
    t.after(() => browser.close());
    await run(t, seed, 1, async (office, hasStorage) => BrowserDevice.open(await visitor(browser), office, hasStorage));
  });
}
