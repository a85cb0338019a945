// Builds the documentation site into tools/site/dist/html: node tools/site/run.mjs [--serve]
import { execSync } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { BASE, HTML, SITE } from './paths.mjs';

const { values } = parseArgs({ options: { serve: { type: 'boolean' } } });

const lock = join(SITE, 'package-lock.json');
const installedLock = join(SITE, 'node_modules/.installed-lock.json');
if (!existsSync(installedLock) || !readFileSync(installedLock).equals(readFileSync(lock))) {
  execSync('npm ci --ignore-scripts --include=dev', { cwd: SITE, stdio: 'inherit' });
  copyFileSync(lock, installedLock);
}

// Imported after the installation of their dependencies.
const { buildSite } = await import('./build.mjs');
await buildSite();

if (values.serve) {
  // VitePress's own server would listen on all interfaces.
  const { default: sirv } = await import('sirv');
  const serveFile = sirv(HTML, { dev: true });
  const server = createServer((request, response) => {
    request.url = request.url.replace(BASE, '/');
    serveFile(request, response);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  console.log(`Serving http://127.0.0.1:${server.address().port}${BASE} until Ctrl-C`);
}
