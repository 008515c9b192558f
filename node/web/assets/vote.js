// Finds a voter's vote, without telling the node which one it is.
import { CardError, cardKey, parseCard, slipHash } from './card.js';
import { bdi, code, element, when } from './elements.js';
import { looksFor, rowsOf } from './find.js';
import { say } from './words.js';

const root = document.querySelector('[data-my-vote]');
const find = (selector) => root.querySelector(selector);
const { network, bits, voters } = root.dataset;
const ballots = root.dataset.ballots.split(' '); // this one, and those of which it took the place: cards for them are good here

// idsOf returns what a text can be: the code of a card or slip, or an ID.
function idsOf(text) {
  try {
    const card = parseCard(text);
    const printedFor = ballots.filter((id) => !card.ballot || card.ballot === id);
    if (printedFor.length === 0 || (card.network ?? network) !== network) return [];
    return [...printedFor.map((id) => cardKey(card.code, network, id).card), slipHash(card.code)];
  } catch (error) {
    if (!(error instanceof CardError)) throw error;
    return [text.trim().toLowerCase()];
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

const answer = (mood, ...content) => element('div', { class: `answer ${mood}` }, ...content);

// sentence sums it up in one sentence.
function sentence({ events, safe, left_out: leftOut }) {
  if (leftOut) return answer('bad', element('b', {}, say('left-out')));
  const counts = events.find((event) => ['counted', 'uncast', 'withdrawn'].includes(event.class));
  if (!counts) return answer('warn', element('b', {}, say('none')));
  if (counts.class !== 'counted') return answer('none', element('b', {}, say(counts.class)));
  const { standing } = counts;
  const key = safe ? 'safe' : standing ? 'counts' : 'counts-alone';
  const said = say(key, { when: when(counts.time), backers: String(standing?.backers), cosigners: String(standing?.cosigners) });
  const what = counts.tracker ? say('tracker', { tracker: code(counts.tracker) }) : counts.chosen ? say('for', { chosen: chosen(counts.chosen) }) : '';
  return answer(key === 'counts' ? 'warn' : 'good', element('b', {}, said), what);
}

function table({ voter, events }) {
  const label = (key) => say(key).map(({ textContent }) => textContent).join('');
  const cell = (key, ...content) => element('td', { 'data-label': label(key) }, ...content);
  const head = ['what', 'time', 'verdict'].map((key) => element('th', { scope: 'col' }, say(key)));
  const rows = events.map(({ action, chosen: choices, tracker, text, time, class: kind, reason }) => element('tr', {},
    cell('what', tracker ? say('did-cast-secret', { tracker: code(tracker) }) : say(`did-${action || 'cast'}`, { chosen: chosen(choices), text: text ?? '' })), cell('time', when(time)), cell('verdict', say(`${kind}-${reason}`))));
  return [
    element('table', { class: 'wide' }, element('caption', {}, say('story')), element('thead', {}, element('tr', {}, head)), element('tbody', {}, rows)),
    element('p', { class: 'soft' }, say('voter'), ' ', code(voter)),
  ];
}

// offerReceipt shows where there is a receipt of the vote that counts, if it is safe.
function offerReceipt(story) {
  const vote = story?.safe && story.events.find((event) => event.class === 'counted');
  const offer = find('[data-receipt]');
  offer.hidden = !vote;
  if (vote) offer.querySelector('a').href = `${offer.dataset.receipt}${vote.at.origin}/${vote.at.seq}`;
}

async function look(text) {
  const ids = idsOf(text);
  const said = find('[data-found]');
  try {
    const story = ids.length > 0 ? await storyOf(ids) : undefined;
    if (story) said.replaceChildren(sentence(story), ...table(story));
    else said.replaceChildren(answer('warn', element('b', {}, say(ids.length > 0 ? 'nothing' : 'other')), say('nothing-hint')));
    find('[data-after]').hidden = !story;
    offerReceipt(story);
  } catch {
    said.replaceChildren(answer('bad', element('b', {}, say('away'))));
  }
}

looksFor(root, look);
