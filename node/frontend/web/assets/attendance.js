// Checking a member in loads the page again. This keeps the list where it was on the screen, and the focus on its row.
const key = 'attendance-position';
const list = /** @type {HTMLElement} */ (document.querySelector('[data-attendance]'));
const rows = () => [...list.querySelectorAll('li')]; // live updates replace them

list.addEventListener('click', ({ target }) => {
  const button = /** @type {Element} */ (target).closest('button');
  const index = rows().findIndex((row) => row.contains(button));
  if (index >= 0) sessionStorage.setItem(key, JSON.stringify({ index, top: list.getBoundingClientRect().top }));
});

const saved = sessionStorage.getItem(key);
sessionStorage.removeItem(key);

// An error must be seen, and after a search the next name is typed.
if (saved && document.querySelector('[data-changed]') && !document.querySelector('[autofocus]')) {
  const { index, top } = JSON.parse(saved);
  scrollBy(0, list.getBoundingClientRect().top - top);
  const inOrOut = /** @type {HTMLElement | null} */ (rows()[index]?.querySelector('button:last-of-type'));
  inOrOut?.focus({ preventScroll: true });
}

export {};
