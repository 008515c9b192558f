// A real mail server for the tests. It needs TLS and a login, and knows nobody at typo.example.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import path from "node:path";
import { createInterface } from "node:readline";

/** @typedef {{port: number, ca: string, user: string, password: string, stop: () => void}} Server */

/**
 * startSMTP builds and starts the server.
 * @param {string} dir for its files
 * @param {{to: string, text: string, html: string}[]} inbox receives the messages that it accepts
 * @returns {Promise<Server>}
 */
export async function startSMTP(dir, inbox) {
  const program = path.join(dir, "smtpsink");
  const cwd = path.join(process.env.PAGES ?? "", "../../..");
  execFileSync("go", ["build", "-o", program, "./node/services/mail/mailtest/smtpsink"], { cwd, env: { ...process.env, CGO_ENABLED: "0" } });

  const sink = spawn(program, [dir], { stdio: ["pipe", "pipe", "inherit"] });
  const lines = createInterface({ input: sink.stdout });
  const [ready] = await once(lines, "line");
  lines.on("line", (line) => inbox.push(JSON.parse(line)));
  return { ...JSON.parse(ready), stop: () => sink.stdin.end() };
}

/**
 * fillMailbox enters the server into the console's form for the mailbox.
 * @param {import("playwright-core").Page} page
 * @param {Server} smtp
 */
export async function fillMailbox(page, smtp) {
  await page.getByLabel("The mailbox’s email address").fill(smtp.user);
  await page.getByLabel("Another provider").check();
  await page.getByLabel("Mail server").fill("127.0.0.1");
  await page.getByLabel("Port", { exact: true }).fill(String(smtp.port));
  await page.getByLabel("User name").fill(smtp.user);
  await page.getByLabel("Password", { exact: true }).fill(smtp.password);
}
