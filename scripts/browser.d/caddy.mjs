// A real reverse proxy with HTTPS, and a way for phones to reach it from another IP address. All of it is on loopback.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { connect } from "node:net";
import path from "node:path";
import { createInterface } from "node:readline";
import { freePort } from "./ports.mjs";

/**
 * startCaddy serves url, and forwards it to target. roots is the PEM file of its certificate authority. A browser that
 * uses the HTTP proxy mobile arrives from 127.0.0.2.
 * @param {string} dir for its files
 * @param {string} target a host and port
 * @param {string} [name] of the host in url
 * @returns {Promise<{url: string, roots: string, mobile: string, stop: () => Promise<void>}>}
 */
export async function startCaddy(dir, target, name = "vote.localhost") {
  const port = await freePort();
  const url = `https://${name}:${port}`;
  const config = path.join(dir, "Caddyfile");
  await writeFile(config, `{
    admin off
    auto_https disable_redirects
    skip_install_trust
  }
  ${url} {
    bind 127.0.0.1
    tls internal
    reverse_proxy ${target}
  }\n`);

  const env = { ...process.env, XDG_DATA_HOME: dir, XDG_CONFIG_HOME: dir };
  const caddy = spawn("caddy", ["run", "--adapter", "caddyfile", "--config", config], { env, stdio: ["ignore", "ignore", "pipe"] });
  const ended = once(caddy, "close");
  await new Promise((resolve, reject) => {
    let last = "";
    createInterface({ input: caddy.stderr }).on("line", (line) => {
      last = line;
      if (line.includes("certificate obtained successfully")) resolve(undefined);
    });
    ended.then(() => reject(new Error(`Caddy ended: ${last}`)), reject);
  });

  return {
    url,
    roots: path.join(dir, "caddy/pki/authorities/local/root.crt"),
    mobile: await mobileNetwork(port),
    async stop() {
      caddy.kill("SIGKILL"); // it would wait for long polls
      await ended;
    },
  };
}

/**
 * mobileNetwork starts an HTTP proxy that connects everybody to one port, and returns its URL.
 * @param {number} port
 * @returns {Promise<string>}
 */
async function mobileNetwork(port) {
  const server = createServer().on("connect", (_, phone) => {
    const site = connect({ host: "127.0.0.1", port, localAddress: "127.0.0.2" });
    phone.write("HTTP/1.1 200 OK\r\n\r\n");
    phone.on("error", () => site.destroy()).pipe(site);
    site.on("error", () => phone.destroy()).pipe(phone);
  });
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  return `http://127.0.0.1:${/** @type {import("node:net").AddressInfo} */ (server.address()).port}`;
}
