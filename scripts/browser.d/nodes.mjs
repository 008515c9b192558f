// Real nodes for the tests of pages: processes on loopback, each with a data directory of its own.
import { execFile, spawn } from "node:child_process";
import { createHmac } from "node:crypto";
import { cp, mkdtemp, readFile, readdir, rm, stat, writeFile } from "node:fs/promises";
import { createWriteStream } from "node:fs";
import { createServer, request as ask } from "node:http";
import { tmpdir } from "node:os";
import path from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";

const pyvnode = process.env.PYVNODE;
const patience = 60_000; // milliseconds until something that should happen has not

const bugMessage = "a request hit a bug"; // problem.BugMessage

// bugs holds the nodes' log lines about handlers that have panicked, and pages that could not be rendered.
export const bugs = [];

let probes = 0; // in progress

// isRetrying reports whether until is making an attempt, which is allowed to fail.
export const isRetrying = () => probes > 0;

// until calls a function again and again until it returns something true, and returns that.
export async function until(what, probe) {
  const end = Date.now() + patience;
  for (let last; ; ) {
    probes++;
    try {
      const got = await probe();
      if (got) return got;
    } catch (error) {
      last = error;
    } finally {
      probes--;
    }
    if (Date.now() > end) throw new Error(`waited in vain: ${what}`, { cause: last });
    await new Promise((wake) => setTimeout(wake, 100));
  }
}

// settings of whoever runs the tests are not for these nodes
const environment = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("PYVNODE")));

export class Node {
  constructor(home, name, directory) {
    this.name = name; // of the party that runs it
    this.home = home; // of all nodes
    this.data = path.join(home, directory);
  }

  // run runs a command of this node and returns what it prints. Input is for its standard input.
  async run(args, input = "") {
    const running = promisify(execFile)(pyvnode, ["--quiet", "--data", this.data, ...args], { env: { ...environment, ...this.environment }, maxBuffer: 1 << 26 });
    running.child.stdin.on("error", () => {}); // it ended before it had read all, and says why
    running.child.stdin.end(input);
    return (await running).stdout;
  }

  // json runs a command and returns its answer.
  async json(...args) {
    return JSON.parse(await this.run(["--format", "json", ...args]));
  }

  // start runs the node and waits until it listens.
  async start(...options) {
    this.options = options.length ? options : (this.options ?? []);
    const args = ["--quiet", "--format", "json", "--data", this.data, "run"];
    args.push("--listen", "/ip4/127.0.0.1/tcp/0", "--legacy-listen", "off", "--web-listen", "127.0.0.1:0", ...this.options);
    this.process = spawn(pyvnode, args, { env: { ...environment, ...this.environment }, stdio: ["ignore", "pipe", "pipe"] });
    this.log = `${this.data}.log`;
    this.process.stderr.pipe(createWriteStream(this.log, { flags: "a" }));
    createInterface({ input: this.process.stderr }).on("line", (line) => line.includes(bugMessage) && bugs.push(line));
    this.ended = new Promise((done) => this.process.once("exit", (code, signal) => done(code ?? signal)));
    const first = createInterface({ input: this.process.stdout })[Symbol.asyncIterator]().next();
    const line = await first;
    if (line.done) throw new Error(`${this.name} ended, ${await this.ended}: ${(await readFile(this.log, "utf8")).slice(-1000)}`);
    this.ready = JSON.parse(line.value);
    return this;
  }

  async stop(signal = "SIGTERM") {
    if (!this.process) return;
    this.process.kill(signal);
    await this.ended;
    this.process = undefined;
  }

  // copy copies the data directory of a node that does not run: what a thief has, or a backup.
  async copy(name) {
    const other = new Node(this.home, this.name, name);
    await cp(this.data, other.data, { recursive: true });
    await rm(path.join(other.data, "peers.json"), { force: true });
    return other;
  }

  // damage flips a bit in the largest table of the ledger.
  async damage() {
    const ledger = path.join(this.data, "ledger");
    const tables = (await readdir(ledger)).filter((name) => name.endsWith(".sst")).map((name) => path.join(ledger, name));
    const sizes = await Promise.all(tables.map(async (table) => (await stat(table)).size));
    const table = tables[sizes.indexOf(Math.max(...sizes))];
    const bytes = await readFile(table);
    bytes[bytes.length >> 1] ^= 1;
    await writeFile(table, bytes);
  }

  // peers makes others the node's peers.
  async peers(...others) {
    await writeFile(path.join(this.data, "bootstrap.json"), JSON.stringify({ peers: others.map((other) => other.ready.listen[0]) }));
  }
}

// found makes a network of which all are members, runs their nodes, and waits until they are
// connected. Options are those of every node; a function makes one for each. Who lists the members' names.
// Only members can read the network, as is the default. With { open: names }, anybody can read and write.
export async function found(title, who, ...options) {
  const names = who.open ?? who;
  const home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  const nodes = names.map((name, i) => new Node(home, name, `node${i + 1}`));
  const [first, ...others] = nodes;
  const members = [];
  for (const node of who.open ? nodes : others) members.push(who.open ? "--cosigner" : "--member", `${node.name}=${(await node.json("identity", "--create")).origin}`);
  members.push(...(who.open ? ["--open"] : ["--party", first.name]));
  await first.json("network", "create", "--name", title, "--strength", "1", ...members);
  for (const node of others) await node.json("network", "join", path.join(first.data, "genesis.json"));
  for (const [i, node] of nodes.entries()) {
    if (i > 0) await node.peers(...nodes.slice(0, i));
    await node.start(...options.map((option) => option.call ? option(node) : option));
  }
  for (const node of nodes) await until(`${node.name} may write`, async () => (await node.json("status")).signing === "ready");
  return {
    nodes,
    home,
    end: async () => {
      await Promise.all(nodes.map((node) => node.stop()));
      await rm(home, { recursive: true });
    },
  };
}

// proxy shows the pages of nodes below one address, each below its path. It returns the address, the nodes
// as they are seen there, and what ends it.
export async function proxy(...nodes) {
  const server = createServer((request, response) => {
    const node = nodes.find((node) => `${request.url}/`.startsWith(`${new URL(node.ready.web).pathname}/`));
    if (!node) return response.writeHead(404).end();
    const { hostname, port } = new URL(node.ready.web);
    const { url, method, headers } = request;
    const passed = ask({ hostname, port, path: url, method, headers }, (answer) => {
      response.writeHead(answer.statusCode, answer.headers);
      answer.pipe(response);
    });
    passed.on("error", () => response.destroy());
    response.on("close", () => passed.destroy());
    request.pipe(passed);
  });
  await new Promise((listens) => server.listen(0, "127.0.0.1", listens));
  const end = () => {
    server.close();
    server.closeAllConnections();
  };
  const at = `http://127.0.0.1:${server.address().port}`;
  return { at, shown: (node) => ({ ready: { web: at + new URL(node.ready.web).pathname } }), end };
}

// user adds a user of a node, with a second factor, and returns what he logs in with.
export async function user(node, name, ...roles) {
  const password = `correct horse of ${name}`;
  const file = `${node.data}-${name}.txt`;
  await writeFile(file, `${password}\n`);
  await node.run(["user", "add", name, "--web-only=false", "--password-file", file]);
  if (roles.length) await node.run(["user", "role", name, ...roles.map((role) => `+${role}`)]);
  const { secret } = await node.json("user", "enrol", name);
  return { name, password, code: authenticator(secret) };
}

// authenticator returns what tells the codes of a second factor.
export function authenticator(secret) {
  let last = 0;
  return async () => { // each counts once, and that of the next step counts already
    const step = Math.max(last + 1, Math.floor(Date.now() / 30_000));
    await until("the code is not too early", () => step * 30_000 - Date.now() <= 30_000);
    last = step;
    return totp(secret, step);
  };
}

// totp returns the code of a second factor in a step of 30 seconds (RFC 6238, six digits).
function totp(secret, at) {
  const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
  const bits = [...secret].map((c) => alphabet.indexOf(c).toString(2).padStart(5, "0")).join("");
  const key = Buffer.from(bits.match(/.{8}/g).map((byte) => parseInt(byte, 2)));
  const step = Buffer.alloc(8);
  step.writeBigUInt64BE(BigInt(at));
  const mac = createHmac("sha1", key).update(step).digest();
  const number = mac.readUInt32BE(mac.at(-1) & 15) & 0x7fffffff;
  return String(number % 1_000_000).padStart(6, "0");
}
