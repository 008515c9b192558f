// Checking a member in loads the page again. This keeps the list where it was on the screen, and the focus on its row.
const key = 'attendance-position';
const list = /** @type {HTMLElement} */ (document.querySelector('[data-attendance]'));
const buttons = () => [...list.querySelectorAll('button')]; // live updates replace them

list.addEventListener('click', ({ target }) => {
  const index = buttons().findIndex((button) => button.contains(/** @type {Node} */ (target)));
  if (index >= 0) sessionStorage.setItem(key, JSON.stringify({ index, top: list.getBoundingClientRect().top }));
});

const saved = sessionStorage.getItem(key);
sessionStorage.removeItem(key);

// An error must be seen, and after a search the next name is typed.
if (saved && document.querySelector('[data-changed]') && !document.querySelector('[autofocus]')) {
  const { index, top } = JSON.parse(saved);
  scrollBy(0, list.getBoundingClientRect().top - top);
  buttons()[index]?.focus({ preventScroll: true });
}

export {};
