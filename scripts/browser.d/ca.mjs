// A certificate authority on this machine, from which a node obtains a certificate as it would from Let's Encrypt.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { freePort } from './ports.mjs';

/**
 * startCA builds and starts the authority. Run a node with flags, and give it url as its public address. Browsers do not
 * know the authority, so their context needs ignoreHTTPSErrors; roots is the PEM file with which to verify it.
 * @returns {Promise<{url: string, flags: string[], roots: string, stop: () => Promise<void>}>}
 */
export async function startCA() {
  const dir = mkdtempSync(join(tmpdir(), 'pyvnode-ca-'));
  const [program, roots, port] = [join(dir, 'testca'), join(dir, 'roots.pem'), await freePort()];
  execFileSync('go', ['build', '-o', program, './node/frontend/reach/acmetest/testca'], { cwd: join(process.env.PAGES ?? '', '../../..'), env: { ...process.env, CGO_ENABLED: '0' } });
  const ca = spawn(program, [String(port), roots], { stdio: ['pipe', 'pipe', 'inherit'] });
  const [directory] = await once(createInterface({ input: ca.stdout }), 'line');
  return {
    url: `https://vote.localhost:${port}`,
    flags: ['--acme-directory', directory, '--acme-roots', roots, '--public-listen', `127.0.0.1:${port}`],
    roots,
    async stop() {
      ca.stdin.end();
      await once(ca, 'exit');
      rmSync(dir, { recursive: true });
    },
  };
}
