// Encrypts votes, and checks opened ones. It runs beside the page, which asks through worker.js, so that the
// page does not freeze.
import { base64 } from './bytes.js';
import { unbase64 } from './form.js';
import { readSecretBallot } from './secretballot.js';
import { SealedError, checkOpening, encrypt, readElection, rehearse } from './sealed.js';

let election, document, vote;

const tasks = {
  // ballot checks a secret ballot, and returns its definition.
  async ballot(network, id, said) {
    const read = await readSecretBallot(network, id, said);
    [election, document, vote] = [read.election, said.election];
    if (election) setTimeout(rehearse, 0, election);
    return read.definition;
  },

  // encrypt returns the vote without its opening.
  encrypt(seed, n, chosen) {
    vote = encrypt(election, seed, n, chosen);
    return { sealed: base64(vote.sealed), tracker: vote.tracker };
  },

  // open returns the newest vote with its opening, in the form that docs/design/formats.md describes. It must never be
  // sent afterwards.
  open() {
    const { card, sealed, opening } = vote;
    vote = undefined;
    return JSON.stringify({ election: document, card, sealed: base64(sealed), opening });
  },

  // forget forgets the opening of a vote before it is sent.
  forget() {
    vote = undefined;
  },

  // check checks an opened vote, and returns what was in it.
  check(text) {
    const opened = readOpened(text);
    const asked = readElection(opened.election);
    const tracker = checkOpening(asked, opened);
    const questions = asked.questions.map(({ text, options }, i) => ({ text, chosen: options.filter((_, at) => opened.opening.plain[i][at + 1] === 1) }));
    return { title: asked.title, ballot: asked.ballot, hash: asked.hash, tracker, questions };
  },
};

// readOpened reads an opened vote. Whoever pasted it may have wrapped its lines.
function readOpened(text) {
  try {
    const opened = JSON.parse(text);
    return { ...opened, sealed: unbase64(opened.sealed) };
  } catch {
    throw new SealedError('opening', 'no opened vote');
  }
}

// answer does a task, and says what came of it, or in one word what is wrong.
export async function answer([name, ...given]) {
  try {
    return { result: await tasks[name](...given) };
  } catch (error) {
    return { fault: error.fault ?? 'election' };
  }
}

if (globalThis.WorkerGlobalScope) {
  globalThis.onmessage = async ({ data }) => postMessage(await answer(data));
  postMessage('ready');
}
