// The recount page. Opened by "Count it again", it downloads the entry file and starts at once.
// Otherwise it waits for files.
import { code, element } from '../assets/elements.js';
import { awaitPage, checkBrowser, count } from './count.js';
import { RecordsDownload } from './download.js';
import { Refusal, checkSize, isEntryFile, maxMegabytes, readReceipt, savedReceipts, shownResult, takeProofs } from './inputs.js';
import { find, say, setLanguage } from './language.js';
import { answer, command, detailsOf, inEnglish, leadOf } from './report.js';

/**
 * A view holds functions, so that it can be drawn again in another language.
 * @typedef {{state: string, lead: () => Node, details?: () => Node[], busy?: boolean}} View
 */

const link = new URLSearchParams(location.hash.slice(1));
const hosted = location.protocol.startsWith('http');
const downloads = hosted && link.has('download');
const receipts = savedReceipts(takeProofs(link));

let download = new RecordsDownload();
/** @type {File | undefined} */
let downloaded;
/** @type {File[]} the chosen entry files, latest first */
let copies = [];
/** @type {View} */
let view;
let running = new AbortController();
let lastRun = Promise.resolve();

/** @param {View} next */
function show(next) {
  view = next;
  find('#lead').dataset.state = view.state;
  find('#lead').replaceChildren(view.lead());
  find('#details').replaceChildren(...(view.details?.() ?? []));
  find('progress').hidden = !view.busy;
}

/** @type {import('./inputs.js').Progress} */
function showProgress(stage, percent) {
  const lead = () => (stage === 'page-stalled' ? answer('warn', say(stage)) : element('p', {}, say(stage)));
  if (view?.state !== stage) show({ state: stage, busy: true, lead });
  if (percent === undefined) find('progress').removeAttribute('value');
  else find('progress').setAttribute('value', String(percent));
}

/** @param {unknown} error */
function showError(error) {
  const state = error instanceof Refusal ? error.message : 'failed';
  show({
    state,
    lead: () => answer('warn', say(state, { Size: maxMegabytes }), adviceAfter(state)),
    details: () => (error instanceof Refusal ? [] : [element('p', {}, inEnglish(String(error)))]),
  });
}

/** @param {string} state the reason why there is no recount */
function adviceAfter(state) {
  if (state === 'page-incomplete') return [];
  if (!['no-download', 'records-incomplete', 'members-only'].includes(state)) return say('use-command', { Command: command() });

  const button = element('button', { type: 'button' }, say('try-again'));
  button.addEventListener('click', () => restart([]));
  return [button];
}

/** @param {...string} wishes languages */
function translate(...wishes) {
  setLanguage(...wishes);
  for (const place of document.querySelectorAll('[data-say]')) {
    const values = {
      Size: maxMegabytes,
      File: code('chain.entries'),
      Command: command(),
      Write: code('pyvnode receipt page --recount --output recount.html'),
      Version: code('pyvnode version'),
    };
    place.replaceChildren(...say(place.getAttribute('data-say') ?? '', values));
  }
  if (view) show(view);
}

/**
 * restart cancels the current recount, and starts a new one with more files. The new run waits for
 * the cancelled one to end, which could otherwise replace its answer or add files too late.
 * @param {File[]} files
 */
function restart(files) {
  running.abort();
  const run = new AbortController();
  running = run;

  lastRun = lastRun.then(() => recount(files, run.signal)).finally(() => run.abort());
}

/**
 * recount adds files to the inputs, counts, and shows the answer.
 * @param {File[]} files
 * @param {AbortSignal} signal
 */
async function recount(files, signal) {
  try {
    checkBrowser();
    await addFiles(files);
    await awaitPage(showProgress, signal);
    if (downloads && !downloaded && copies.length === 0) {
      downloaded = await download.fetchRest(showProgress, signal);
      download = new RecordsDownload(); // if this copy turns out to be damaged, the next try starts afresh
      find('#save-records').setAttribute('href', URL.createObjectURL(downloaded)); // the very copy that is counted
    }
    const all = entryFiles();
    if (all.length === 0) return showWaiting();

    const report = await count(all, { ...shownResult(link), receipts }, showProgress, signal);
    if (report.outcome === 'damaged') forget(all[0]);
    show({ state: report.outcome, lead: () => leadOf(report), details: () => detailsOf(report, all[0].name) });
  } catch (error) {
    if (!signal.aborted) showError(error);
  }
}

/** entryFiles returns the file to count, followed by those to compare it with. */
const entryFiles = () => (downloaded ? [downloaded, ...copies] : [...copies]);

/** @param {File} file an entry file that must not get in the way of a better copy */
function forget(file) {
  if (file === downloaded) downloaded = undefined;
  copies = copies.filter((copy) => copy !== file);
}

/**
 * addFiles sorts files into receipts and entry files. The largest entry file comes first, because a
 * ledger only grows.
 * @param {File[]} files
 */
async function addFiles(files) {
  for (const file of files.sort((a, b) => a.size - b.size)) {
    if (await isEntryFile(file)) {
      checkSize(entryFiles().reduce((sum, { size }) => sum + size, file.size));
      copies.unshift(new File([await file.arrayBuffer()], file.name)); // a new download may replace it on disk
    } else {
      const receipt = await readReceipt(file);
      if (!receipts.some(({ text }) => text === receipt.text)) receipts.push(receipt);
    }
  }
}

function showWaiting() {
  if (receipts.every(({ saved }) => saved)) show({ state: 'waiting', lead: () => element('p', {}, say('why')) });
  else show({ state: 'needs-records', lead: () => answer('warn', say('needs-records', { File: code('chain.entries') })) });
}

/** @param {FileList | null | undefined} files */
function acceptFiles(files) {
  if (!files?.length) return;
  restart([...files]);
  scrollTo(0, 0);
}

const chooser = /** @type {HTMLInputElement} */ (find('#files'));
chooser.addEventListener('change', () => {
  acceptFiles(chooser.files);
  chooser.value = ''; // so that choosing the same file again has an effect
});
document.addEventListener('dragover', (event) => event.preventDefault());
document.addEventListener('drop', (event) => {
  event.preventDefault();
  acceptFiles(event.dataTransfer?.files);
});
for (const button of find('nav').querySelectorAll('button')) button.addEventListener('click', () => translate(button.lang));
addEventListener('hashchange', () => location.reload());

translate(link.get('lang') ?? '', ...navigator.languages);
find('#save').hidden = !hosted;
find('#save-records').hidden = !downloads;
find('#fallback').hidden = true;
find('#page').hidden = false;
restart([]);
