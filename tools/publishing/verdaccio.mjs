import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from 'batonmq';
import { run, startServer } from './processes.mjs';

/** Not a dependency of the workspace, because it brings 300 packages. */
const VERDACCIO = 'verdaccio@6.10.4';

/** Installs and starts a registry on loopback that accepts any token and has no upstream. @returns its URL */
export async function startVerdaccio(directory) {
  mkdirSync(directory, { recursive: true });
  const install = ['install', '--prefix', directory, '--ignore-scripts', '--no-audit', '--prefer-offline', VERDACCIO];
  await run('npm', install, { cwd: directory });
  const [port] = await freePorts(1);
  const config = {
    storage: 'storage',
    listen: `127.0.0.1:${port}`,
    web: { enable: false },
    packages: { '**': { access: '$all', publish: '$all' } },
    log: { type: 'stdout', level: 'warn' },
  };
  writeFileSync(join(directory, 'config.yaml'), JSON.stringify(config));
  const args = ['node_modules/verdaccio/bin/verdaccio', '--config', 'config.yaml'];
  await startServer(process.execPath, args, { cwd: directory }, /http address/);
  return `http://127.0.0.1:${port}/`;
}
