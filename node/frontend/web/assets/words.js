// Texts for the scripts of public pages. The templates have them as elements with data-text, in the language
// of the page, with values as %name%.
const texts = new Map([...document.querySelectorAll('[data-text]')].map((element) => [element.dataset.text, element]));

// say returns a text as nodes, with values in it: texts of others, or nodes.
export function say(key, values = {}) {
  const said = document.importNode(texts.get(key), true);
  for (const hole of said.querySelectorAll('bdi')) {
    const name = /^%(\w+)%$/.exec(hole.textContent)?.[1];
    if (name) hole.replaceChildren(values[name] ?? '');
  }
  return [...said.childNodes];
}

// carries has links to the page in other languages take along what the page was given: after a #, which browsers send to
// nobody.
export function carries(given) {
  for (const link of document.querySelectorAll('a[hreflang]')) link.addEventListener('click', () => (link.hash = encodeURIComponent(given())));
}

export const knows = (key) => texts.has(key);
