// A slow link that all visitors share, like the uplink of a home. It is a TCP forwarder on loopback.
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { pipeline } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";

const packetSize = 4096; // bytes

/**
 * slowLink forwards connections to a port, and returns its own port. The responses take turns.
 * @param {number} port
 * @param {number} bitsPerSecond of all responses together
 * @returns {Promise<number>}
 */
export async function slowLink(port, bitsPerSecond) {
  let freeAt = 0; // when the link will have sent all that is queued

  /** @param {AsyncIterable<Buffer>} response */
  async function* throttle(response) {
    for await (const chunk of response) {
      for (let start = 0; start < chunk.length; start += packetSize) {
        const packet = chunk.subarray(start, start + packetSize);
        freeAt = Math.max(freeAt, performance.now()) + (8000 * packet.length) / bitsPerSecond;
        await sleep(Math.max(0, freeAt - performance.now()));
        yield packet;
      }
    }
  }

  const server = createServer((visitor) => {
    const site = connect(port, "127.0.0.1");
    visitor.on("close", () => site.destroy()).pipe(site);
    pipeline(site, throttle, visitor).catch(() => visitor.destroy());
  });
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  return /** @type {import("node:net").AddressInfo} */ (server.address()).port;
}
