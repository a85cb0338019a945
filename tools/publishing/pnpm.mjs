import { mkdirSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { run } from './processes.mjs';

const PNPM = 'pnpm@12.32.0';

/** Installs pnpm in the directory. @returns an environment in which `pnpm` runs, and keeps its downloads there */
export async function withPnpm(directory) {
  mkdirSync(directory, { recursive: true });
  await run('npm', ['install', '--prefix', directory, '--no-audit', '--prefer-offline', PNPM], { cwd: directory });
  return {
    ...process.env,
    PATH: join(directory, 'node_modules/.bin') + delimiter + process.env['PATH'],
    pnpm_config_store_dir: join(directory, 'store'),
    pnpm_config_cache_dir: join(directory, 'cache'),
    pnpm_config_update_notifier: 'false',
  };
}
