// Downloads the entry file from beside the page, and resumes it if the connection breaks.
import { Refusal, checkSize, sleep } from './inputs.js';

/** @typedef {import('./inputs.js').Progress} Progress */

const retryPause = 2000; // ms
const silenceLimit = 60_000; // ms without a byte, after which a request is given up
const maxFailures = 8; // requests in a row that get no further
const maxWaits = 900; // requests that find the node busy; other visitors' downloads can take many minutes

/** RecordsDownload keeps the bytes that have arrived, so that another try continues from there. */
export class RecordsDownload {
  constructor() {
    /** @type {BlobPart[]} */
    this.parts = [];
    this.received = 0; // bytes
    this.size = 0; // bytes; 0 if unknown
    this.tag = ''; // the file's ETag, if the download can be resumed
  }

  /**
   * fetchRest returns the whole file. It throws a Refusal if the download gets no further.
   * @param {Progress} progress
   * @param {AbortSignal} signal
   * @returns {Promise<File>}
   */
  async fetchRest(progress, signal) {
    let furthest = this.received;
    let failures = 0;
    let waits = 0;
    progress('downloading');

    while (failures < maxFailures && waits < maxWaits && !signal.aborted) {
      const outcome = await this.attempt(progress, signal);
      if (outcome === 'complete') return new File(this.parts, 'chain.entries', { type: 'application/octet-stream' });
      if (signal.aborted) break;

      if (outcome === 'busy') waits++;
      else failures = this.received > furthest ? 0 : failures + 1;
      furthest = Math.max(furthest, this.received);
      progress(outcome === 'busy' ? 'queued' : 'resuming', this.percent());
      await sleep(retryPause);
    }
    throw new Refusal(furthest > 0 ? 'records-incomplete' : 'no-download');
  }

  percent() {
    return this.size > 0 ? (100 * this.received) / this.size : undefined;
  }

  /**
   * attempt makes one request. It throws a Refusal if another would be pointless.
   * @param {Progress} progress
   * @param {AbortSignal} signal
   * @returns {Promise<'complete' | 'busy' | 'broken'>}
   */
  async attempt(progress, signal) {
    const request = new AbortController();
    const abort = () => request.abort();
    signal.addEventListener('abort', abort);
    let watchdog = setTimeout(abort, silenceLimit);

    try {
      const response = await this.request(request.signal);
      if ([429, 503].includes(response.status)) return 'busy';
      if (response.status >= 500) return 'broken';
      this.accept(response);

      const reader = /** @type {ReadableStream} */ (response.body).getReader();
      for (let part = await reader.read(); !part.done; part = await reader.read()) {
        clearTimeout(watchdog);
        watchdog = setTimeout(abort, silenceLimit);
        this.parts.push(part.value);
        this.received += part.value.length;
        checkSize(this.received);
        progress('downloading', this.percent());
      }
      return this.received < this.size ? 'broken' : 'complete';
    } catch (error) {
      if (error instanceof Refusal) throw error;
      return this.size > 0 && this.received === this.size ? 'complete' : 'broken';
    } finally {
      clearTimeout(watchdog);
      signal.removeEventListener('abort', abort);
    }
  }

  /**
   * request asks for the rest of the file if the download can be resumed, and otherwise for a whole,
   * up-to-date file.
   * @param {AbortSignal} signal
   */
  request(signal) {
    if (!this.tag) return fetch('chain.entries?current', { cache: 'no-store', signal });
    return fetch('chain.entries', { cache: 'no-store', signal, headers: { Range: `bytes=${this.received}-`, 'If-Range': this.tag } });
  }

  /**
   * accept prepares for the body of a response. A host that no longer has the same file sends all of the new one.
   * @param {Response} response
   */
  accept({ ok, status, headers }) {
    if (status === 206 && headers.get('ETag') === this.tag) return;
    this.tag = '';
    if (!ok) throw new Refusal(status === 403 ? 'members-only' : 'no-download');
    if (status === 206) throw new Error('the host sent a part of another file');

    const exact = !headers.has('Content-Encoding'); // otherwise lengths and ranges count compressed bytes
    this.parts = [];
    this.received = 0;
    this.size = exact ? Number(headers.get('Content-Length')) : 0;
    this.tag = (exact && headers.get('ETag')) || '';
    checkSize(this.size);
  }
}
