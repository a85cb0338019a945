// Builds the documentation site into tools/site/dist/html: node tools/site/run.mjs [--serve]
import { execSync } from 'node:child_process';
import { copyFileSync, existsSync, readFileSync } from 'node:fs';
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
  const { preview } = await import('vite');
  const server = await preview({
    root: SITE,
    base: BASE,
    appType: 'mpa',
    build: { outDir: HTML },
    preview: { host: '127.0.0.1' },
  });
  console.log(`Serving ${server.resolvedUrls.local[0]} until Ctrl-C`);
}
