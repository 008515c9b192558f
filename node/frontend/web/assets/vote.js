// Finds a voter's vote, without telling the node which one it is.
import { CardError, cardKey, isForNetwork, parseCard, slipHash } from './card.js';
import { fact, fold, note } from './components.js';
import { bdi, code, element, when } from './elements.js';
import { looksFor, rowsOf } from './find.js';
import { passingCard, statusOf, wasSentHere } from './lookup.js';
import { needsReading } from './lookupstatus.js';
import { parseTrackingCode, showTracker, trackingCode } from './tracker.js';
import { knows, say } from './words.js';

const root = document.querySelector('[data-my-vote]');
const find = (selector) => root.querySelector(selector);
const { network, bits, voters, result } = root.dataset;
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

// statusFor decides what to say about a story. asked is the text that the visitor looked for.
const statusFor = (story, asked) => statusOf(story, root.dataset, {
  doubt: ['discarded', 'in-doubt'].find(knows), // the page has these texts only if they apply
  named: ({ tracker }) => tracker && (tracker === asked.trim() || trackingCode(tracker) === parseTrackingCode(asked)),
});

const answer = ({ mood, says, vote }) => note(mood, ...says.map((key) => say(key)), ...(vote ? describeVote(vote, wasSentHere(vote)) : []));

// describeVote returns the paragraphs about a vote that counts: its tracking code or choice, and its time.
function describeVote({ standing, time, tracker, chosen: choices }, own) {
  const received = say('received', { when: when(time) });
  if (standing) received.push(' ', ...say('confirmed', { backers: String(standing.backers), cosigners: String(standing.cosigners) }));

  if (tracker) return [say('tracker', { tracker: showTracker(tracker) }), received];
  return choices ? [say(own ? 'for' : 'card-for', { chosen: chosen(choices) }), received] : [received];
}

// describeEvent says what happened. It attributes a vote or its removal to the visitor only if this browser sent it.
function describeEvent(event) {
  const { chosen: choices, tracker, text } = event;
  const action = event.action || 'cast';
  const neutral = { cast: 'card-cast', uncast: 'card-uncast', withdraw: 'card-withdrawn' }[action];
  if (neutral && !wasSentHere(event)) return say(neutral, { vote: tracker ? showTracker(tracker) : chosen(choices) });
  if (tracker) return say('did-cast-secret', { tracker: showTracker(tracker) });
  return say(`did-${action}`, { chosen: chosen(choices), text: text ?? '' });
}

function historyItem(event) {
  const verdict = say(`${event.class}-${event.reason}`);
  // The organiser's objection is recorded as a withdrawal, but withdraws nobody.
  if (event.reason === 'contested') return element('li', {}, verdict, element('small', {}, when(event.time)));
  return element('li', {}, describeEvent(event), element('small', {}, when(event.time), ' · ', verdict));
}

function history({ voter, events }) {
  const items = events.map(historyItem);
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

if (passingCard) window.history.replaceState(null, '', `#${passingCard}`);

async function look(text) {
  const ids = idsOf(text);
  const said = find('[data-found]');
  try {
    const story = ids.length > 0 ? await storyOf(ids) : undefined;
    const status = story && await statusFor(story, text);
    if (text === passingCard && !(story && needsReading(story, status))) {
      location.replace(result);
      return;
    }

    if (story) said.replaceChildren(answer(status), history(story));
    else said.replaceChildren(note('warn', say(ids.length > 0 ? 'nothing' : 'other'), say('nothing-hint')));
    find('[data-after]').hidden = !story;
    offerReceipt(story);
  } catch {
    said.replaceChildren(note('bad', say('offline')));
  }
}

looksFor(root, look);
