// Follows a meeting by long polling. Members' phones and the projector both use it.

/**
 * The state of a meeting, which is the same for everyone. It comes from the node and is not verified,
 * so the page uses it only to decide when to look at an item, and never to decide whether to trust
 * the item.
 * @typedef {object} Hall
 * @property {string} tag identifies this state
 * @property {'defined' | 'open' | 'closing' | 'closed'} status
 * @property {string} [open] the ID of the item that is taking votes
 * @property {string} [item] the ID of the item that html describes
 * @property {boolean} [counted] html has that item's result
 * @property {string[]} [stopped] the IDs of the items that were stopped without a count
 * @property {string} [pass] for the next poll in a private network
 * @property {number} present
 * @property {number} [absent]
 * @property {string} [arrivals] in base64, a count of the members present for each first byte of a card's key
 * @property {boolean} [door] only staff check members in
 * @property {number} roll how many members can vote on that item
 * @property {string} [proxies] changes when a proxy is appointed, moved or ended
 * @property {string} html the current item and its result, rendered by the node
 */

const timeout = 32_000; // ms; the node answers within 25 seconds, also if nothing has changed
const retryPause = 1500; // ms, on average

/**
 * followHall reports the state of a meeting, whenever it changes, for as long as the page is open. It pauses while the page is hidden,
 * and asks at once when the page or the network comes back, because a request does not survive sleep.
 * @param {() => {address: string, pause: number}} next the next long poll, and the time to let pass after its answer
 * @param {(hall: Hall) => void} update
 * @param {(connected: boolean) => void} connection
 * @param {() => Promise<void>} [renew] replaces an expired pass in a private network
 * @returns {Promise<never>}
 */
export async function followHall(next, update, connection, renew) {
  let request = new AbortController();
  /** @type {boolean} */
  let interrupted;
  let wake = () => {};
  const interrupt = () => {
    interrupted = true;
    request.abort();
    wake();
  };
  for (const event of ['online', 'offline', 'pageshow']) addEventListener(event, interrupt);
  document.addEventListener('visibilitychange', interrupt);
  const sleep = (/** @type {number} */ time) => new Promise((resolve) => {
    wake = () => resolve(undefined);
    if (time < Infinity) setTimeout(wake, time);
  });

  for (let tag = ''; ; ) {
    while (document.hidden) await sleep(Infinity);
    [request, interrupted] = [new AbortController(), false];
    const { address, pause } = next();
    const timer = setTimeout(() => request.abort(), timeout);
    /** @type {Hall | undefined} */
    const hall = await fetch(`${address}&after=${encodeURIComponent(tag)}`, { credentials: 'omit', signal: request.signal })
      .then((response) => (response.ok ? response.json() : response.status === 403 ? renew?.() : undefined)).catch(() => undefined);
    clearTimeout(timer);
    if (hall) {
      connection(true);
      update(hall);
      await sleep(pause);
    } else if (!interrupted) {
      connection(false);
      await sleep(retryPause * (0.5 + Math.random())); // so that a whole hall does not come back at once
    }
    tag = hall?.tag ?? ''; // without a tag the node answers at once
  }
}
