// The devices of the model. One runs the voting page's modules without a browser, and the other is the page in Chromium.
import { cp, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { exchange } from "./modeloffice.mjs";
import { choose } from "./voting.mjs";

/** @typedef {"none" | "lost request" | "lost answer"} Fault */

/** importAssets returns the exports of the page's modules. Node.js needs a package.json beside them, hence the copy. */
async function importAssets(...names) {
  const copy = await mkdtemp(path.join(tmpdir(), "pyvnode-assets-"));
  await cp(path.join(process.env.PAGES, "assets"), copy, { recursive: true });
  await writeFile(path.join(copy, "package.json"), '{"type":"module"}');
  const modules = await Promise.all(names.map((name) => import(pathToFileURL(path.join(copy, `${name}.js`)))));
  await rm(copy, { recursive: true });
  return Object.assign({}, ...modules);
}

export const assets = await importAssets("ballotbox", "bytes", "card", "cardvote", "refused", "sealed", "signedstore", "votestatus");
globalThis.document = { documentElement: { lang: "en" } }; // the language in which BallotBox asks for a result

class MemoryStorage {
  getItem(key) {
    return this[key] ?? null;
  }

  setItem(key, value) {
    this[key] = value;
  }

  removeItem(key) {
    delete this[key];
  }
}

let addresses = 0;

/** LossyBox is a ballot box whose connection loses what its property fault says. */
export class LossyBox extends assets.BallotBox {
  /** @type {Fault} */
  fault = "none";
  address = `10.${++addresses >> 16}.${(addresses >> 8) & 255}.${addresses & 255}`;

  constructor(office) {
    super(`${office.site}/api/v1/`, office.network, office.kind.membersOnly ? { remember: false, challenge: "" } : undefined);
  }

  async request(route, { method, headers, body } = {}) {
    if (this.fault === "lost request") throw new Error(this.fault);
    const response = await exchange(this.api + route, { method, headers: { ...headers, "X-Forwarded-For": this.address } }, body);
    if (this.fault === "lost answer") throw new Error(this.fault);

    const answer = JSON.parse(response.body);
    if (response.status === 200) return answer;
    throw Object.assign(new assets.Refused(answer.error.reason), { objection: answer.objection, status: response.status });
  }
}

const elections = new Map();

/** seal encrypts a vote. That is the slowest step, so each card encrypts each answer once in a ballot. */
function seal(card, paper, answer) {
  if (!elections.has(paper.ballot)) elections.set(paper.ballot, assets.readElection(paper.election));
  const chosen = paper.definition.questions[0].options.map((_, i) => i === answer);
  card.sealed[paper.ballot + answer] ??= assets.base64(assets.encrypt(elections.get(paper.ballot), card.keys.seed, 1, [chosen]).sealed);
  return card.sealed[paper.ballot + answer];
}

export class ScriptDevice {
  constructor(office, hasStorage) {
    this.office = office;
    this.storage = hasStorage ? new MemoryStorage() : undefined;
    this.box = new LossyBox(office);
  }

  /** load opens a card's link in a new page. */
  async load(card) {
    this.card = card;
    this.store = new assets.SignedStore(this.storage, card.keys.seed);
    this.votes = new Map();
    if (!this.box.holders.has(card.keys.card)) this.box.holders.set(card.keys.card, { printed: this.office.printed, keys: card.keys });
    for (const ballot of this.store.ballots()) this.voteIn(ballot);
    await this.poll();
  }

  voteIn(ballot) {
    const of = { printed: this.office.printed, card: this.card.keys.card, item: this.office.kind.meeting ? ballot : undefined };
    if (!this.votes.has(ballot)) this.votes.set(ballot, new assets.CardVote(this.box, of, this.store, () => {}));
    return this.votes.get(ballot);
  }

  async poll() {
    this.shown = this.voteIn(this.office.current.id);
    for (const vote of this.votes.values()) {
      if (vote === this.shown || !vote.isFinal) await vote.refresh();
    }
  }

  /** says returns what the device says about a ballot, if anything. */
  says(ballot) {
    return this.votes.get(ballot)?.status.says;
  }

  /** act signs and sends a statement, and returns it. The device may be out of date, but heeds what it knows. */
  async act(action, answer, fault) {
    const { paper } = this.shown;
    if (!paper?.obstacles || paper.obstacles[action]) return undefined;

    const statement = { network: this.office.network, ballot: paper.ballot, reg: paper.reg, action, n: this.shown.nextNumber() };
    const [question] = paper.definition.questions;
    if (action === "cast" && paper.election) statement.sealed = seal(this.card, paper, answer);
    else if (action === "cast") statement.choices = { [question.id]: [question.options[answer].id] };
    return this.send(assets.signed(statement, this.card.keys.seed), fault);
  }

  /** resend presses "Send my vote again", if the page offers that. */
  async resend(fault) {
    const { delivery, status } = this.shown;
    return delivery && status.fate === "unsure" ? this.send(delivery.statement, fault) : undefined;
  }

  async send(statement, fault) {
    this.box.fault = fault;
    await this.shown.send(statement);
    this.box.fault = "none";
    return statement;
  }
}

/** BrowserDevice has the methods of ScriptDevice, for a ballot outside a meeting. */
export class BrowserDevice {
  isLive = true; // it asks the node by itself, and so needs time to catch up

  /** @param {import("playwright-core").Page} page */
  static async open(page, office, hasStorage) {
    if (!hasStorage) await page.addInitScript(() => Object.defineProperty(globalThis, "localStorage", { get: () => undefined }));
    return Object.assign(new BrowserDevice(), { page, office });
  }

  async load(card) {
    await this.page.goto("about:blank");
    await this.page.goto(`${this.office.site}/en#pyvnode:card/1?code=${card.code}&ballot=${this.office.printed}`);
    await this.page.locator(".secrecy:visible, [data-ended]:visible, [data-says]:visible, [data-card-error]:visible").first().waitFor();
  }

  poll() {
    return this.page.evaluate(() => dispatchEvent(new Event("online")));
  }

  async says() {
    const [says] = await this.page.locator("[data-says]:visible").evaluateAll((all) => all.map(({ dataset }) => dataset.says));
    return says?.split(" ");
  }

  /** press presses a button if the page offers it, and reports whether that led to a step. */
  async press(selector, step) {
    const button = this.page.locator(selector);
    if (!(await button.isVisible())) return false;
    await button.click();
    await this.page.locator(`${selector}:disabled`).waitFor({ state: "detached" });
    return this.page.locator(`form[data-step=${step}]`).isVisible();
  }

  async act(action, answer, fault) {
    if (action === "cast") {
      if (!(await this.page.locator("[data-step=choose]").isVisible()) && !(await this.press("[data-change]", "choose"))) return undefined;
      await choose(this.page, ["Yes", "No"][answer]);
    } else {
      await this.page.locator("details:has([data-action])").evaluate((fold) => (fold.open = true));
      if (!(await this.press(`[data-action=${action}]`, "review"))) return undefined;
    }
    return this.send("[data-step=review] .go", fault);
  }

  async resend(fault) {
    const button = "[data-step=failed] .go";
    return (await this.page.locator(button).isVisible()) ? this.send(button, fault) : undefined;
  }

  async send(button, fault) {
    let statement;
    await this.page.route("**/api/v1/votes", async (route) => {
      ({ statement } = route.request().postDataJSON());
      if (fault === "lost answer") await route.fetch();
      await (fault === "none" ? route.continue() : route.abort("connectionreset"));
    }, { times: 1 });
    await this.press(button, "failed");
    return statement;
  }
}
