// Runs the Go count in a worker.
import { Refusal } from './inputs.js';
import { find } from './language.js';

// The script starts while the module, which is at the end of the file, is still arriving.
const loaded = new Promise((done) => {
  if (document.readyState === 'loading') document.addEventListener('DOMContentLoaded', done);
  else done(undefined);
});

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
  await loaded;
  if (signal.aborted) throw new Error('cancelled');

  const source = URL.createObjectURL(new Blob([find('#worker').textContent ?? ''], { type: 'text/javascript' }));
  const worker = new Worker(source);
  signal.addEventListener('abort', () => {
    worker.terminate();
    URL.revokeObjectURL(source);
  });

  return new Promise((resolve, reject) => {
    worker.onerror = () => reject(new Refusal('unsupported'));
    worker.onmessage = ({ data }) => {
      if (data.stage) progress(data.stage, data.percent);
      else if (data.report) resolve(JSON.parse(data.report));
      else reject(new Error(data.error));
    };
    worker.postMessage({ module: find('#module').textContent, files, request: JSON.stringify(request) });
  });
}
