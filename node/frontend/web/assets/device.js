// Checks a vote that another device opened, and sends nothing.
import { fact, fold, note } from './components.js';
import { code, element, seen } from './elements.js';
import { matchesTracker, showTracker } from './tracker.js';
import { say } from './words.js';
import { Sealer } from './worker.js';

const root = document.querySelector('[data-device]');
const find = (selector) => root.querySelector(selector);
const longest = 9 << 20; // bytes of an opened vote
const sealer = new Sealer();

const answer = (mood, key, values) => note(mood, say(key, values), say(`${key}-help`));

// judge says what the tracker and the key tell of a vote that is what its opening says.
function judge({ ballot, hash, tracker }, noted) {
  const known = [...root.querySelectorAll('[data-ballot]')].find(({ dataset }) => dataset.ballot === ballot);
  if (known && known.dataset.election !== hash) return [answer('bad', 'other-key')];
  const values = { tracker: showTracker(tracker) };
  const matches = matchesTracker(noted, tracker);
  if (noted && matches === undefined) return [note('warn', say('short'))];
  const said = noted ? (matches ? answer('good', 'right') : answer('bad', 'other-tracker', values)) : answer('warn', 'whole', values);
  return [said, known ? '' : note('warn', say('unknown'))];
}

const facts = ({ title, ballot, tracker, questions }) => [
  element('section', { class: 'card pad tight' }, element('h2', {}, seen(title)), element('dl', { class: 'tight' },
    questions.map(({ text, chosen }) => fact(seen(text || title), (chosen.length > 0 ? chosen.map(seen) : [say('blank')]).map((label) => element('div', {}, element('b', {}, label))))))),
  fold(say('technical'), element('dl', { class: 'facts tight' }, fact(say('tracker'), code(tracker)), fact(say('ballot'), code(ballot)))),
];

// openedIn returns the opened vote in a text: all of it, or what stands after the # of a link.
const openedIn = (text) => (/^https?:/.test(text) ? decodeURIComponent(text.slice(text.indexOf('#') + 1)) : text);

async function check() {
  const noted = find('#noted').value.trim();
  try {
    const vote = await sealer.do('check', openedIn(find('#opened').value.trim()));
    return [...judge(vote, noted), ...facts(vote)];
  } catch (error) {
    return [answer(error.message === 'device' ? 'bad' : 'warn', error.message === 'device' ? 'device' : 'opening')];
  }
}

async function look() {
  const found = find('[data-found]');
  found.replaceChildren(...say('working'));
  found.replaceChildren(...(await check()));
  found.focus();
}

find('form').addEventListener('submit', (event) => {
  event.preventDefault();
  look();
});
find('#file').addEventListener('change', async ({ target }) => {
  if (target.files[0]) find('#opened').value = await target.files[0].slice(0, longest).text();
});

root.hidden = false;
document.querySelector('[data-no-script]').hidden = true;
addEventListener('hashchange', () => location.hash !== '#main' && location.reload()); // another vote was opened into this page
if (location.hash.length > 1 && location.hash !== '#main') { // browsers send it to nobody
  find('#opened').value = location.href;
  history.replaceState(null, '', location.pathname);
  look();
}
