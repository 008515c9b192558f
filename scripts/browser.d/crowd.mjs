// Voters who are not worth a browser each. They use the voting page's own modules and its HTTP routes.
import { cp, writeFile } from "node:fs/promises";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { until } from "./nodes.mjs";

const atOnce = 8; // members who are waiting for the node

/**
 * crowd returns what those members can do at a voting page.
 * @param {string} home a directory for a copy of the modules
 * @param {string} site the address of the voting page
 */
export async function crowd(home, site) {
  const assets = path.join(home, "assets");
  await cp(path.join(process.env.PAGES, "assets"), assets, { recursive: true });
  await writeFile(path.join(assets, "package.json"), '{"type":"module"}');
  const [{ BallotBox }, { base64 }, { nextNumber, parseCard, signed }, { encrypt, readElection }] =
    await Promise.all(["ballotbox", "bytes", "card", "sealed"].map((name) => import(pathToFileURL(path.join(assets, `${name}.js`)))));
  const html = await (await fetch(`${site}/en`)).text();
  const [, network, quorum] = /data-network="(\w+)" data-quorum="(\d+)"/.exec(html);
  const [, challenge] = /data-challenge="([^"]+)"/.exec(html);
  const box = new BallotBox(`${site}/api/v1/`, network, { remember: false, challenge });
  const keys = new Map(), elections = new Map();

  /**
   * cast signs and sends a card's vote in the only question of a ballot.
   * @param {string} link
   * @param {string | undefined} item its ID, or nothing for the meeting itself
   * @param {(option: {label: string}) => boolean} chosen
   */
  async function cast(link, item, chosen) {
    const { code, ballot: meeting } = parseCard(link);
    if (!keys.has(link)) keys.set(link, (await until("the card is known", () => box.lookUp(code, meeting))).keys);
    const { seed, card } = keys.get(link);
    const paper = await until("the card has a paper", () => box.paper(item ?? meeting, card));
    const [question] = paper.definition.questions;
    const statement = { network, ballot: paper.ballot, reg: paper.reg, action: "cast", n: nextNumber(paper.known, card) };
    if (paper.election) {
      if (!elections.has(item)) elections.set(item, readElection(paper.election));
      statement.sealed = base64(encrypt(elections.get(item), seed, statement.n, [question.options.map(chosen)]).sealed);
    } else {
      statement.choices = { [question.id]: question.options.filter(chosen).map(({ id }) => id) };
    }
    const sent = signed(statement, seed);
    await until("the vote is recorded", () => box.send(sent, card, "recorded"));
    if (quorum === "0") return undefined; // there is nobody to confirm it
    return () => until("the vote is confirmed", () => box.send(sent, card, "safe"));
  }

  /** everyone lets members act, a few at a time, and waits until the last of them is confirmed. */
  async function everyone(members, act) {
    const queue = [...members];
    await Promise.all(Array.from({ length: atOnce }, async () => {
      let confirmed;
      while (queue.length > 0) confirmed = await act(queue.shift());
      await confirmed?.();
    }));
  }

  return {
    /** @param {{link: string}[]} members */
    checkIn: (members) => everyone(members, ({ link }) => cast(link, undefined, () => true)),
    /** @param {string} meeting @returns {Promise<string>} the ID of the item that is taking votes, once there is one */
    openItem: (meeting) => until("an item is open", async () => {
      const [{ card }] = keys.values();
      await box.paper(meeting, card); // renews the card's pass
      return (await box.request(`meetings/${meeting}?pass=${box.passOf(card)}`)).open;
    }),
    /** @param {{link: string}[]} members @param {string} item @param {(member: any) => string} answer a label */
    vote: (members, item, answer) => everyone(members, (member) => cast(member.link, item, ({ label }) => label === answer(member))),
  };
}
