// Shows what happened to a gift, without telling the node which one it is.
import { fact, fold, note } from './components.js';
import { amount as written, bdi, code, day, element } from './elements.js';
import { looksFor, rowsOf } from './find.js';
import { giftLevel } from './lookupstatus.js';
import { say } from './words.js';

const root = document.querySelector('[data-my-gift]');
const find = (selector) => root.querySelector(selector);
const { bits, gifts, receipts, votes } = root.dataset;

const money = ({ asset, balance, amount = balance }) => `${written(amount)} ${asset.split('/')[0]}`;
const all = (amounts) => bdi(amounts.map(money).join(' + '));
const plain = (key) => say(key).map(({ textContent }) => textContent).join('');

// sentence sums it up in one sentence.
function sentence({ given, date, happened = date, replaces, payout = {}, refunded = [], reversed, used = [], left = [], spent, unused, standing }) {
  if (reversed) return note('warn', say('reversed', { amount: all(given) }));
  const level = giftLevel({ standing });
  const what = [...new Set(used.filter(({ moved, type }) => !moved && type !== 'refund').map(({ purpose, category }) => purpose || category))];
  const named = what.length <= 3 && !what.includes(undefined);
  const funds = [...new Set(left.map(({ fund }) => fund))];
  return note(level === 'so-far' || payout.overdue ? 'warn' : 'good', say('recorded', { amount: all(given), day: day(happened) }),
    replaces ? say('corrected') : '',
    [spent.length > 0 ? [say(named ? 'went-to' : 'spent', { amount: all(spent), what: bdi(what.join(', ')) }), ' '] : '',
      unused.length > 0 ? [say(funds.length === 1 ? 'in-fund' : 'there', { amount: all(unused), fund: bdi(funds[0]) }), ' '] : '',
      refunded.length > 0 ? say('back', { amount: all(refunded) }) : ''],
    payout.spent ? say('took', { day: day(payout.spent), days: String(payout.days) }) : '',
    payout.due ? say(payout.overdue ? 'overdue' : 'due', { day: day(payout.due) }) : '',
    level ? say(level, { backers: String(standing.backers), cosigners: String(standing.cosigners) }) : '');
}

// picture draws a stream to each part, as wide as that is large. Amounts of several assets have no common measure.
const high = 30, widest = 24, most = 12;
function picture(parts) {
  const sizes = parts.map(({ amount }) => Number(amount));
  const sum = sizes.reduce((a, b) => a + b, 0);
  if (parts.length > most || new Set(parts.map(({ asset }) => asset)).size !== 1) return [];
  const draw = (name, attributes, ...content) => {
    const made = document.createElementNS('http://www.w3.org/2000/svg', name);
    for (const [key, value] of Object.entries(attributes)) made.setAttribute(key, value);
    made.append(...content);
    return made;
  };
  const mirrored = document.dir === 'rtl';
  const x = (at) => (mirrored ? 340 - at : at);
  const svg = draw('svg', { viewBox: `0 0 340 ${high * parts.length}`, 'aria-hidden': true });
  let top = (high * parts.length - widest) / 2;
  parts.forEach(({ ref, purpose, category, type, ...part }, i) => {
    const wide = Math.max(1, (widest * sizes[i]) / sum);
    const to = high * i + high / 2 - wide / 2;
    const stream = `M${x(6)} ${top}C${x(68)} ${top} ${x(68)} ${to} ${x(130)} ${to}v${wide}C${x(68)} ${to + wide} ${x(68)} ${top + wide} ${x(6)} ${top + wide}z`;
    const what = ref ? purpose || category || plain(type) : plain('unused');
    svg.append(draw('path', { d: stream, ...(ref ? {} : { class: 'left' }) }),
      draw('text', { x: x(138), y: high * i + 19 }, what.length > 17 ? `${what.slice(0, 16)}…` : what),
      draw('text', { x: x(340), y: high * i + 19, 'text-anchor': 'end' }, `\u2066${money(part)}\u2069`));
    top += wide;
  });
  return element('figure', { class: 'flow' }, svg);
}

// parts lists what was paid with a gift, and what is left.
function parts({ used = [], left = [], more, authorities = [] }) {
  /** @type {(part: {ref?: string}) => HTMLElement[]} */
  const authority = ({ ref }) => authorities.filter((one) => one.ref === ref)
    .map(({ ballot, text }) => element('small', {}, element('a', { href: `${votes}${ballot}` }, say('authorised', { motion: text }))));
  const whatOf = ({ ref: by, type, purpose, category }) => (by ? [bdi(purpose || category || ''), ' ', element('small', {}, say(type), ' ', bdi(by))] : say('unused'));
  return element('div', { class: 'card' }, element('table', { class: 'wrap' },
    element('thead', {}, element('tr', {}, ['trace', 'date', 'fund', 'amount'].map((key) => element('th', { scope: 'col', class: key === 'amount' ? 'n' : undefined }, say(key))))),
    element('tbody', {},
      [...used, ...left].map((part) => element('tr', {}, element('th', { scope: 'row' }, whatOf(part), authority(part)), element('td', { class: 'day' }, part.date ? day(part.date, 'long') : ''),
        element('td', { 'data-label': plain('fund') }, bdi(part.fund)), element('td', { class: 'n' }, bdi(money(part))))),
      more ? element('tr', {}, element('td', { colspan: 4 }, say('more', { more: String(more) }))) : [])));
}

// facts says what the gift is called, and offers its receipt unless it awaits cosigners.
const facts = ({ number, ref, id, donor, place, standing }) => [
  giftLevel({ standing }) !== 'so-far' ? element('p', {}, element('a', { href: receipts + place.hash }, say('save')), ' ', element('small', {}, say('receipt-help'))) : [],
  fold(say('technical'), element('dl', { class: 'facts tight' }, fact(say('number'), String(number)), fact(say('ref'), bdi(ref)), donor ? fact(say('donor'), bdi(donor)) : [], fact(say('id'), code(id)))),
];

async function look(text) {
  const said = find('[data-found]');
  try {
    const found = await rowsOf(gifts, bits, text.trim().toLowerCase());
    if (found.length === 0) said.replaceChildren(note('warn', say('nothing'), say('nothing-hint')));
    else said.replaceChildren(...(found.length > 1 ? [element('p', {}, say('several'))] : []),
      ...found.flatMap((gift) => [sentence(gift), gift.reversed ? [] : [picture([...(gift.used ?? []).filter(({ moved }) => !moved), ...(gift.left ?? [])]), parts(gift)], facts(gift)]).flat(2));
    find('[data-after]').hidden = found.length === 0;
  } catch {
    said.replaceChildren(note('bad', say('offline')));
  }
}

looksFor(root, look);
