// Loopback ports for servers that start later, or that come back after a restart.
import { once } from "node:events";
import { createServer } from "node:net";

// The ports are below the ephemeral range, so the system does not give one to another socket in the meantime.
const firstPort = 12000;
const portCount = 20000;

// Tests that run side by side start far apart.
let lastTried = process.pid * 997;

/**
 * freePort returns a port that nothing listens on.
 * @returns {Promise<number>}
 */
export async function freePort() {
  for (let tries = 0; tries < portCount; tries++) {
    const port = firstPort + (++lastTried % portCount);
    const server = createServer().listen(port, "127.0.0.1");
    try {
      await once(server, "listening");
    } catch {
      continue;
    }

    await once(server.close(), "close");
    return port;
  }
  throw new Error("no free port");
}

/**
 * freeAddress is like freePort, and returns host:port.
 * @returns {Promise<string>}
 */
export async function freeAddress() {
  return `127.0.0.1:${await freePort()}`;
}
