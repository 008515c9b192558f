// What each text on the voting page claims, as a condition on the count. The model checks every text that a device shows.
import assert from "node:assert/strict";

/**
 * The facts come from the count's verdicts and from the model's own notes, never from the answers that the page gets.
 * @typedef {object} Facts
 * @property {{action: string, event: string, n: number, card: number} | undefined} deciding the voter's deciding statement
 * @property {number} card the index of the device's card among the voter's cards; -1 if a restore has lost it
 * @property {boolean} replaced the device's card is not the voter's newest
 * @property {{action: string, event: string, n: number, stored: boolean} | undefined} last that the device can know it signed
 * @property {boolean} closed
 * @property {boolean} stopped
 */

const counts = ({ deciding, stopped }) => deciding?.action === "cast" && !stopped;
const ownCounts = (facts) => counts(facts) && facts.deciding.card === facts.card;
const lastDecides = ({ last, deciding }) => last.event === deciding?.event;
const lastFailed = (facts) => !facts.last || !lastDecides(facts);
const isOvertaken = ({ last, deciding }) => !last || deciding.n >= last.n;
const isIn = (facts) => ownCounts(facts) && Boolean(facts.last) && lastDecides(facts);
const wasReplaced = ({ last, deciding, card }) => Boolean(last && deciding) && last.event !== deciding.event &&
  (deciding.card > card || (deciding.card === card && (deciding.n > last.n || deciding.action === "withdraw")));
const earlierCounts = (facts) => ownCounts(facts) && (!facts.last || facts.deciding.n < facts.last.n);
const inheritedCounts = (facts) => counts(facts) && facts.deciding.card < facts.card;
const laterCounts = (facts) => counts(facts) && (facts.deciding.card > facts.card || wasReplaced(facts));
const noVote = (facts) => !counts(facts);
const afterClose = (claim) => (facts) => facts.closed && claim(facts);
const advice = () => true;

/** @type {Record<string, (facts: Facts) => boolean>} */
const claims = {
  in: isIn,
  counted: afterClose(isIn),
  overtaken: (facts) => wasReplaced(facts) || (facts.replaced && lastFailed(facts)),
  "card-counted": afterClose(ownCounts),
  "card-refused": lastFailed,
  "card-counts": ownCounts,
  replaced: (facts) => ownCounts(facts) && isOvertaken(facts),
  "earlier-counts": earlierCounts,
  "earlier-counted": afterClose(earlierCounts),
  "inherited-counts": inheritedCounts,
  "inherited-counted": afterClose(inheritedCounts),
  "other-counts": laterCounts,
  "other-counted": afterClose(laterCounts),
  "no-vote": noVote,
  uncounted: afterClose(noVote),
  "taken-back": (facts) => facts.deciding?.action === "uncast" && facts.last.action === "uncast",
  "card-taken-back": ({ deciding }) => deciding?.action === "uncast",
  withdrawn: ({ deciding }) => deciding?.action === "withdraw",
  discarded: ({ stopped }) => stopped,
  sent: ({ last }) => last.stored && last.action === "cast",
  "request-sent": ({ last }) => last.stored && last.action !== "cast",
  unsure: ({ last }) => last.action === "cast",
  "request-unsure": ({ last }) => last.action !== "cast",
  refused: lastFailed,
  missed: afterClose(lastFailed),
  lost: ({ last }) => !last.stored,
  "card-replaced": ({ replaced }) => replaced,
  "card-missing": ({ card }) => card < 0,
  unusable: ({ replaced }) => replaced,
  "check-time": advice,
  "inherited-help": advice,
  "not-you": advice,
  "was-it-you": advice,
  "overtaken-help": advice,
  "replaced-help": advice,
};

const doubts = ["unsure", "request-unsure"];
const warnings = [...doubts, "refused", "missed", "lost", "discarded"];

/**
 * checkClaims fails if a device says something untrue, or is silent about a statement that has not arrived or was replaced.
 * @param {string[]} says
 * @param {Facts} facts
 * @param {boolean} informed whether the node has just answered the device
 */
export function checkClaims(says, facts, informed) {
  const context = `in [${says}], given ${JSON.stringify(facts)}`;
  const saysAny = (keys) => keys.some((key) => says.includes(key));
  for (const key of says) assert.ok(claims[key]?.(facts), `"${key}" is untrue ${context}`);

  if (informed && facts.last?.stored && wasReplaced(facts) && !facts.replaced && !facts.stopped) {
    assert.deepEqual(says.slice(0, 2), ["overtaken", "was-it-you"], `no leading warning ${context}`);
  }

  if (!facts.last || facts.replaced || saysAny(["withdrawn"])) return; // the node may tell it nothing more
  if (!facts.last.stored) assert.ok(saysAny(warnings), `no warning ${context}`);
  if (informed && (facts.last.stored || facts.closed)) assert.ok(!saysAny(doubts), `needless doubt ${context}`);
}
