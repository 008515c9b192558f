// Keeps the projector page up to date.
import { followHall } from './hall.js';
import { fragment } from './page.js';

const pause = 250; // ms between requests while votes pour in

const board = /** @type {HTMLElement} */ (document.querySelector('[data-hall]'));
const offline = /** @type {HTMLElement} */ (document.querySelector('[data-offline]'));

const minScale = 40; // per cent

// fit shrinks the text until the page needs no scrolling, which nobody in the hall could do.
function fit() {
  const page = document.documentElement;
  const text = /** @type {HTMLElement} */ (board.querySelector('.stack'));
  for (let scale = 100; scale >= minScale; scale -= 4) {
    text.style.fontSize = `${scale}%`;
    if (page.scrollHeight <= page.clientHeight) return;
  }
}

/** @param {{html: string}} update */
function show({ html }) {
  fragment(board, html);
  fit();
}

fit();
addEventListener('resize', fit);

// The page's pass can end before the visitor's cookie does.
const renew = async () => location.reload();

followHall(() => ({ address: String(board.dataset.hall), pause }), show, (connected) => (offline.hidden = connected), renew);
