// Every page loads this module, and also works without it.

// fragment makes HTML that this node rendered part of a page. Browsers take it from this policy only.
const policy = globalThis.trustedTypes?.createPolicy('node', { createHTML: (html) => html });
export function fragment(into, html) {
  into.innerHTML = policy ? policy.createHTML(html) : html;
  nameAuthor(into);
}

/**
 * nameAuthor adds the field that the node writes into each form of a page: the user to whom it was shown. Updates lack
 * it, because users share them. With it, a form that has not changed equals the one on the page.
 * @param {Element} part
 */
function nameAuthor(part) {
  const user = document.querySelector('main')?.dataset.user;
  if (!user) return;

  for (const form of part.querySelectorAll('form[method=post]')) {
    form.prepend(Object.assign(document.createElement('input'), { type: 'hidden', name: 'login-author', value: user }));
  }
}

// A login link has its code after a "#", which browsers send to nobody.
const code = document.querySelector('input[data-from-link]');
if (code && location.hash.length > 1) {
  code.value = decodeURIComponent(location.hash.slice(1));
  history.replaceState(null, '', location.pathname);
}
const typed = code?.closest('[data-hide-when-filled]');
if (typed && code.value) typed.hidden = true; // nobody has to see it

// A page with unsent typing stays when the login ends. Its form then asks for the password.
const edited = new Set();
document.addEventListener('input', ({ target }) => target.form && edited.add(target));
const hasTyping = () => [...edited].some((field) => field.isConnected);

// An element with data-live is updated live; the attribute is the address of the events. Each element in
// it with data-topic shows one topic: new rows are added at the top, and new states replace the old one.
// Without such an element, the update replaces elements by the name in their data-of. A button with
// data-pause pauses the updates.
const rowsShown = 100; // of a topic
const rows = ['records', 'log', 'replicator'];
const patience = 5000; // ms, before the node is asked again
const maxSilence = 20_000; // ms, after which a connection hangs: the node sends an event at least every 15 seconds

const staleNote = document.querySelector('template[data-stale]')?.content.firstElementChild;
let staleTimer;

/**
 * setStale shows or removes the warning that the page has stopped updating. A short interruption shows nothing.
 * @param {boolean} stale
 */
function setStale(stale) {
  if (!staleNote) return;
  if (stale) {
    staleTimer ??= setTimeout(() => document.querySelector('main').prepend(staleNote), patience);
    return;
  }

  clearTimeout(staleTimer);
  staleTimer = undefined;
  staleNote.remove();
}

/**
 * ask fetches an address. It returns null if the connection fails or hangs.
 * @param {string | URL} url
 * @param {HeadersInit} [headers]
 * @returns {Promise<{answer: Response, text: string} | null>}
 */
async function ask(url, headers) {
  const request = new AbortController();
  const timer = setTimeout(() => request.abort(), maxSilence);
  try {
    const answer = await fetch(url, { headers, signal: request.signal });
    return { answer, text: await answer.text() };
  } catch {
    return null;
  } finally {
    clearTimeout(timer);
  }
}

function follow(live) {
  const url = new URL(live.dataset.live, location);
  let source, watchdog;
  let over = false;
  const end = () => {
    over = true;
    clearTimeout(watchdog);
    source.close();
  };
  const take = ({ data }) => {
    const news = JSON.parse(data);
    if (over) return;
    if (news.resync) {
      end();
      return renew(live);
    }
    if (news.id) url.searchParams.set('after', news.id);
    for (const [topic, html] of Object.entries(news.html ?? {})) show(live, topic, html);
  };
  const poll = async () => {
    if (over) return;
    const { answer, text } = await ask(url, { Accept: 'application/json' }) ?? {};
    if (answer?.status === 401 && !hasTyping()) return location.reload(); // logged out
    setStale(!answer || answer.status === 401 || answer.status >= 500);
    if (answer?.ok) take({ data: text });
    setTimeout(poll, patience);
  };
  const expectEvent = () => {
    clearTimeout(watchdog);
    watchdog = setTimeout(() => {
      setStale(true);
      source.close();
      connect();
    }, maxSilence);
  };
  const connect = () => {
    source = new EventSource(url);
    expectEvent();
    for (const event of ['open', 'alive', 'message']) source.addEventListener(event, expectEvent);
    source.onopen = () => setStale(false);
    source.onmessage = take;
    source.addEventListener('resync', take);
    source.onerror = () => {
      setStale(true);
      if (source.readyState !== EventSource.CLOSED) return;
      clearTimeout(watchdog);
      poll(); // the node has no more streams, or is away
    };
  };
  connect();
  const button = live.querySelector('[data-pause]');
  button?.addEventListener('click', () => {
    const paused = button.getAttribute('aria-pressed') !== 'true';
    button.setAttribute('aria-pressed', paused);
    if (paused) end();
    else renew(live);
  });
}

// renew loads a live part again after it has missed updates, and continues.
async function renew(live) {
  const { answer, text } = await ask(location.href) ?? {};
  const loggedOut = answer?.redirected && new URL(answer.url).pathname.endsWith('/login');
  if (answer?.redirected && !(loggedOut && hasTyping())) return location.replace(answer.url); // the page is over
  const page = document.createElement('template');
  if (answer?.ok) fragment(page, text);
  const now = page.content.querySelector('[data-live]');
  setStale(!now);
  if (!now) return setTimeout(renew, patience, live);
  const focused = live.contains(document.activeElement);
  live.replaceWith(now);
  if (focused) now.querySelector('[data-pause]')?.focus();
  follow(now);
}

/**
 * isFilledIn reports whether a form holds the user's input. The node marks a refused form with data-filled.
 * @param {HTMLFormElement} form
 */
const isFilledIn = (form) => form.hasAttribute('data-filled') || [...edited].some((field) => field.form === form);

/**
 * formKey identifies what a form does: its address, buttons and fields, but not what the user can enter. Hidden
 * fields name its subject, so the figures of one agenda item are never kept for another.
 * @param {HTMLFormElement} form
 */
function formKey(form) {
  const controls = [...form.querySelectorAll('input:not([name=form-page]), select, textarea, button')].map(({ type, name, value, textContent }) => {
    if (type === 'submit') return [name, value, textContent];
    return ['hidden', 'checkbox', 'radio'].includes(type) ? [name, value] : [name];
  });
  return JSON.stringify([form.getAttribute('action'), controls]);
}

/**
 * showState replaces the content of a live part. A form that is filled in stays, if the new content has it too.
 * An element with data-scrolls stays scrolled sideways.
 * @param {Element} part
 * @param {string} html
 */
function showState(part, html) {
  const opened = [...part.querySelectorAll('details')].map((details) => details.open);
  const now = part.cloneNode(false);
  fragment(now, html);
  now.querySelectorAll('details').forEach((details, i) => (details.open = opened[i] ?? details.open));

  // Copies stand in for the kept forms, so that the page is not touched unless something else has changed.
  const blanks = new Map([...now.querySelectorAll('form')].map((form) => [formKey(form), form]));
  const kept = [];
  for (const form of [...part.querySelectorAll('form')].filter(isFilledIn)) {
    const blank = blanks.get(formKey(form));
    if (!blank) continue;
    const copy = form.cloneNode(true);
    blank.replaceWith(copy);
    copy.closest('details')?.toggleAttribute('open', Boolean(form.closest('details[open]')));
    kept.push({ form, copy });
  }
  if (now.isEqualNode(part)) return;

  const focused = document.activeElement;
  const scrolled = [...part.querySelectorAll('[data-scrolls]')].map((element) => element.scrollLeft);
  for (const { form, copy } of kept) copy.replaceWith(form);
  part.replaceChildren(...now.childNodes);
  part.querySelectorAll('[data-scrolls]').forEach((element, i) => (element.scrollLeft = scrolled[i] ?? 0));
  const successor = focused?.isConnected ? focused : document.getElementById(focused?.id);
  if (part.contains(successor)) successor.focus({ preventScroll: true });
}

function show(live, topic, html) {
  const into = live.querySelector(`[data-topic="${topic}"]`);
  if (into && !rows.includes(topic)) return showState(into, html);
  const news = (into ?? live).cloneNode(false);
  fragment(news, html);
  if (!into) {
    for (const part of [...news.children]) {
      const old = live.querySelector(`[data-of="${part.dataset.of}"]`);
      if (old && old.textContent !== part.textContent) old.replaceWith(part);
    }
    return;
  }
  into.prepend(...news.childNodes);
  while (into.children.length > rowsShown) into.lastElementChild.remove();
}

document.querySelectorAll('[data-live]').forEach(follow);

// copy puts a text on the clipboard. Browsers give a page that came by plain HTTP no other way to it than
// copying what is selected.
async function copy(text) {
  if (await navigator.clipboard?.writeText(text).then(() => true, () => false)) return true;
  const focused = document.activeElement;
  const field = document.createElement('textarea');
  field.className = 'unseen';
  field.readOnly = true;
  field.value = text;
  document.body.append(field);
  field.select();
  const copied = document.execCommand('copy');
  field.remove();
  focused?.focus();
  return copied;
}

// A button with data-copy copies that text, also in a live part.
document.addEventListener('click', async ({ target }) => {
  const button = target.closest?.('[data-copy]');
  if (!button || !(await copy(button.dataset.copy))) return;
  button.classList.add('copied');
  setTimeout(() => button.classList.remove('copied'), 1500);
});

// A file field with data-max-size refuses a larger file before it is sent, with the message in data-too-large.
document.addEventListener('change', ({ target }) => {
  if (!(target instanceof HTMLInputElement) || !target.dataset.maxSize) return;
  const isTooLarge = (target.files?.[0]?.size ?? 0) > Number(target.dataset.maxSize);
  target.setCustomValidity(isTooLarge ? target.dataset.tooLarge ?? '' : '');
  target.reportValidity();
});

// A field with data-filter hides rows of live parts that do not contain its text.
const filter = document.querySelector('[data-filter]');
if (filter) {
  const sift = () => {
    const wanted = filter.value.toLowerCase();
    for (const row of document.querySelectorAll('tbody[data-topic] > *, ul[data-topic] > *')) {
      row.hidden = !row.textContent.toLowerCase().includes(wanted);
    }
  };
  filter.addEventListener('input', sift);
  new MutationObserver(sift).observe(document.querySelector('main'), { childList: true, subtree: true });
}

// A button with data-print prints the page.
document.querySelector('[data-print]')?.addEventListener('click', () => print());

// A field with data-zone begins with the time zone of the browser.
const zone = document.querySelector('input[data-zone]');
if (zone) zone.value = new Intl.DateTimeFormat().resolvedOptions().timeZone ?? zone.value;

// A changed form with data-unsaved asks before the user leaves the page.
for (const form of document.querySelectorAll('form[data-unsaved]')) {
  let changed = false;
  form.addEventListener('input', () => (changed = true));
  form.addEventListener('submit', () => (changed = false));
  addEventListener('beforeunload', (event) => changed && event.preventDefault());
}

// A button with data-tick-all ticks every line of its form, or clears them if all are ticked.
for (const button of document.querySelectorAll('button[data-tick-all]')) {
  if (!(button instanceof HTMLButtonElement)) continue;
  button.hidden = false;
  button.addEventListener('click', () => {
    const boxes = [...(button.form?.querySelectorAll('input') ?? [])].filter((box) => box.name === 'tick');
    const allTicked = boxes.every((box) => box.checked);
    for (const box of boxes) box.checked = !allTicked;
  });
}
