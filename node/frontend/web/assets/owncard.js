// A card that a voter makes at home: the code stays in the browser, and only its public key goes to the election office.
import { cardKey, newCode } from './card.js';
import { element, grouped } from './elements.js';

const root = document.querySelector('[data-own-card]');
const find = (selector) => root.querySelector(selector);

find('form').addEventListener('submit', (event) => {
  event.preventDefault();
  const code = newCode();
  const { card } = cardKey(code, root.dataset.network, find('[name=ballot]').value);
  find('[data-code]').replaceChildren(element('code', {}, code.match(/.{5}/g).join('-')));
  find('[data-key]').replaceChildren(grouped(card));
  find('[data-copy]').dataset.copy = card;
  find('[data-step=choose]').hidden = true; // a second card would be another one
  find('[data-step=made]').hidden = false;
  find('[data-step=made] h2').focus();
});

root.hidden = false;
document.querySelector('[data-no-script]').hidden = true;
