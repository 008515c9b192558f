// Finds a voter's vote, without telling the node which one it is.
import { CardError, cardKey, isForNetwork, parseCard, slipHash } from './card.js';
import { fact, fold, note } from './components.js';
import { bdi, code, element, when } from './elements.js';
import { looksFor, rowsOf } from './find.js';
import { parseTrackingCode, showTracker, trackingCode } from './tracker.js';
import { mayBeSubstitute } from './witness.js';
import { knows, say } from './words.js';

const root = document.querySelector('[data-my-vote]');
const find = (selector) => root.querySelector(selector);
const { network, bits, voters } = root.dataset;
const ballots = root.dataset.ballots.split(' '); // this one, and those of which it took the place: cards for them are good here

// idsOf returns what a text can be: a tracking code, the code of a card or slip, or an ID.
function idsOf(text) {
  const tracked = [parseTrackingCode(text)?.toLowerCase()].filter(Boolean); // one in 32 also passes as a card's code
  try {
    const card = parseCard(text);
    const printedFor = ballots.filter((id) => !card.ballot || card.ballot === id);
    if (printedFor.length === 0 || !isForNetwork(card, network)) return [];
    return [...printedFor.map((id) => cardKey(card.code, network, id).card), slipHash(card.code), ...tracked];
  } catch (error) {
    if (!(error instanceof CardError)) throw error;
    return [...tracked, text.trim().toLowerCase()];
  }
}

async function storyOf(ids) {
  for (const id of ids) {
    const [found] = await rowsOf(voters, bits, id);
    if (found) return found;
  }
  return undefined;
}

// chosen tells what was chosen, in each question if there are several.
const choice = (labels) => (labels.length > 0 ? labels.flatMap((label, i) => [i > 0 ? ' + ' : '', bdi(label)]) : say('blank'));
const chosen = (all = []) => element('span', {}, all.flatMap(({ question, labels }, i) => [i > 0 ? ' · ' : '', ...(all.length > 1 ? [bdi(question), ' '] : []), ...choice(labels)]));

// answer sums up a voter's story. If they asked for a vote that is not the one that counts, it says so first: a
// later vote with their card may not be theirs.
async function answer({ events, safe, left_out: leftOut }, asked) {
  if (knows('discarded')) return note('bad', say('discarded')); // only the page of a void item has that text
  if (leftOut) return note('bad', say('left-out'));
  // A withdrawal keeps its verdict after its card has been replaced, but no longer decides.
  const counts = events.find((event) => ['counted', 'uncast'].includes(event.class)) ?? events.find((event) => event.class === 'withdrawn');
  if (!counts) return note('warn', say('none'));
  if (counts.class !== 'counted') return note('none', say(counts.class));
  const { standing, time, tracker } = counts;
  if (await mayBeSubstitute(root.dataset.ballot, counts.at.hash)) {
    return note('warn', say('substitute'), tracker ? showTracker(tracker) : chosen(counts.chosen), say('received', { when: when(time) }));
  }
  const named = (event) => event.tracker && (event.tracker === asked.trim() || trackingCode(event.tracker) === parseTrackingCode(asked));
  const replaced = events.some(named) && !named(counts);
  const pending = standing && !safe;
  return note(replaced || pending ? 'warn' : 'good', say(replaced ? 'replaced' : pending ? 'so-far' : 'counts'),
    tracker ? say('tracker', { tracker: showTracker(tracker) }) : counts.chosen ? say('for', { chosen: chosen(counts.chosen) }) : '',
    [...say('received', { when: when(time) }), ' ', ...(standing ? say('confirmed', { backers: String(standing.backers), cosigners: String(standing.cosigners) }) : [])]);
}

function history({ voter, events }) {
  const items = events.map(({ action, chosen: choices, tracker, text, time, class: kind, reason }) => element('li', {},
    tracker ? say('did-cast-secret', { tracker: showTracker(tracker) }) : say(`did-${action || 'cast'}`, { chosen: chosen(choices), text: text ?? '' }),
    element('small', {}, when(time), ' · ', say(`${kind}-${reason}`))));
  const trackers = events.filter(({ tracker }) => tracker).map(({ tracker }) => fact(say('full-tracker'), code(tracker)));
  return element('div', {}, fold(say('story'), element('ol', { class: 'card list' }, items)),
    fold(say('technical'), element('dl', { class: 'facts tight' }, fact(say('voter'), code(voter)), trackers)));
}

// offerReceipt shows where there is a receipt of the vote that counts, unless it awaits cosigners.
function offerReceipt(story) {
  const vote = story?.events.find((event) => event.class === 'counted' && (story.safe || !event.standing));
  const offer = find('[data-receipt]');
  offer.hidden = !vote;
  if (vote && offer.dataset.receipt) offer.querySelector('a').href = `${offer.dataset.receipt}${vote.at.origin}/${vote.at.seq}@${vote.at.hash}`;
}

async function look(text) {
  const ids = idsOf(text);
  const said = find('[data-found]');
  try {
    const story = ids.length > 0 ? await storyOf(ids) : undefined;
    if (story) said.replaceChildren(await answer(story, text), history(story));
    else said.replaceChildren(note('warn', say(ids.length > 0 ? 'nothing' : 'other'), say('nothing-hint')));
    find('[data-after]').hidden = !story;
    offerReceipt(story);
  } catch {
    said.replaceChildren(note('bad', say('offline')));
  }
}

looksFor(root, look);
