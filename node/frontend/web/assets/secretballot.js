// Checks what a node says of a secret ballot before anything is encrypted. Neither the node's word nor the
// registrar's is enough: with a key of their own they could read the vote. Package casting does the same in Go.
import { plain, readBallot } from './definition.js';
import { readEntry } from './entry.js';
import { must, originOf, unbase64 } from './form.js';
import { readElection } from './sealed.js';

const ballotKind = 'ballot';

// readSecretBallot returns the title, the questions and the trustees of a ballot, as the record says that the
// ID on the card names, or that took the place of that one: its registrar says so, who is the same. If the ballot is open, it has the election to which votes are encrypted too: every
// trustee has signed that it is the one of this network, ballot and questions.
export async function readSecretBallot(network, named, { definition_entry: defined, former, meeting, election: document, ready }) {
  const { id: ballot, title, questions, sealed } = await readBallot(named, { definition_entry: defined, former, meeting });
  const definition = { title, questions, sealed };
  if (!document) return { definition };
  const election = readElection(document);
  const asked = questions.map(({ text, options, min, max }) => ({ text, options: options.map(({ label }) => label), min: Math.max(1, min), max }));
  must(election.network === network && election.ballot === ballot && election.title === title);
  must(JSON.stringify(election.questions) === JSON.stringify(asked));
  must(sealed.trustees.length > 0 && ready.length === sealed.trustees.length);
  for (const [i, trustee] of sealed.trustees.entries()) {
    const { header, dict: said } = await readEntry(unbase64(ready[i]));
    const confirmed = plain(said.get('PayLoad'));
    must(header.network === network && header.kind === ballotKind && header.origin === originOf(trustee));
    must(confirmed.Action === 'key-ready' && confirmed.ballot === ballot && confirmed.election === election.hash);
  }
  return { definition, election };
}
