// Runs sealer.js in a worker. If the browser has no module workers, or the worker cannot be loaded,
// the page does the work itself and freezes for a moment.
import { answer as inPage } from './sealer.js';

const address = new URL('./sealer.js', import.meta.url).href;
const policy = globalThis.trustedTypes?.createPolicy('worker', { createScriptURL: (url) => url });

export class Sealer {
  constructor() {
    this.before = new Promise((started) => { // what has to end first: one task is done at a time
      try {
        this.worker = new Worker(policy ? policy.createScriptURL(address) : address, { type: 'module' });
        this.worker.onmessage = started;
        this.worker.onerror = () => started((this.worker = undefined));
      } catch {
        started();
      }
    });
  }

  // do has a task done. It fails with what is wrong, in one word.
  async do(...task) {
    const answer = this.before.then(() => (this.worker ? this.ask(task) : inPage(task)));
    this.before = answer.catch(() => {});
    const { result, fault } = await answer;
    if (fault) throw new Error(fault);
    return result;
  }

  ask(task) {
    return new Promise((answered, failed) => {
      this.worker.onmessage = ({ data }) => answered(data);
      this.worker.onerror = failed;
      this.worker.postMessage(task);
    });
  }

  // end forgets all that was encrypted.
  end() {
    if (this.worker) this.worker.terminate();
    else inPage(['forget']);
  }
}
