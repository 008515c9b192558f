// Runs the Go count in a worker.
import { Refusal, sleep } from './inputs.js';
import { find } from './language.js';

const arrivalPoll = 100; // ms
const arrivalPatience = 30_000; // ms without a new part of the module before the page reports a stall

const moduleParts = () => [...document.querySelectorAll('script.module')];

/**
 * awaitPage returns once the whole page has arrived. The script starts before the module, which is at the end of the
 * file. Chromium gives a page no sign that its connection has broken, so silence is reported too.
 * @param {import('./inputs.js').Progress} progress
 * @param {AbortSignal} signal
 */
export async function awaitPage(progress, signal) {
  let parts = 0;
  let grownAt = Date.now();
  while (!document.querySelector('#end')) {
    if (signal.aborted) throw new Error('cancelled');
    if (document.readyState !== 'loading') throw new Refusal('page-incomplete');

    if (moduleParts().length > parts) grownAt = Date.now();
    parts = moduleParts().length;
    progress(Date.now() - grownAt < arrivalPatience ? 'starting' : 'page-stalled', (100 * parts) / Number(find('#page').dataset.parts));
    await sleep(arrivalPoll);
  }
}

export function checkBrowser() {
  if (!['WebAssembly', 'Worker', 'DecompressionStream'].every((feature) => feature in globalThis)) throw new Refusal('unsupported');
}

/**
 * count audits and recounts an entry file. The caller must abort the signal to end the worker.
 * @param {File[]} files the entry file, followed by any other copies to compare it with
 * @param {object} request an inspect.Request
 * @param {import('./inputs.js').Progress} progress
 * @param {AbortSignal} signal
 * @returns {Promise<import('./report.js').Report>}
 */
export async function count(files, request, progress, signal) {
  progress('starting');

  // In WebKit, the worker of a page from disk cannot read a File, so it gets the bytes.
  const contents = await Promise.all(files.map(async (file) => ({ name: file.name, bytes: new Uint8Array(await file.arrayBuffer()) })));
  const module = moduleParts().map((part) => part.textContent).join('');
  if (signal.aborted) throw new Error('cancelled');

  const source = URL.createObjectURL(new Blob([find('#worker').textContent ?? ''], { type: 'text/javascript' }));
  const worker = new Worker(source);

  return new Promise((resolve, reject) => {
    signal.addEventListener('abort', () => {
      worker.terminate();
      URL.revokeObjectURL(source);
      reject(new Error('cancelled'));
    });
    worker.onerror = () => reject(new Refusal('unsupported'));
    worker.onmessage = ({ data }) => {
      if (data.stage) progress(data.stage, data.percent);
      else if (data.report) resolve(JSON.parse(data.report));
      else reject(new Error(data.error));
    };
    worker.postMessage({ module, files: contents, request: JSON.stringify(request) }, contents.map(({ bytes }) => bytes.buffer));
  });
}
