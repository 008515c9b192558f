// Keeps the projector page up to date.
import { followHall } from './hall.js';
import { fragment } from './page.js';

const pause = 250; // ms between requests while votes pour in

const board = /** @type {HTMLElement} */ (document.querySelector('[data-hall]'));
const offline = /** @type {HTMLElement} */ (document.querySelector('[data-offline]'));

// The page's pass can end before the visitor's cookie does.
const renew = async () => location.reload();

followHall(() => ({ address: String(board.dataset.hall), pause }), ({ html }) => fragment(board, html), (connected) => (offline.hidden = connected), renew);
