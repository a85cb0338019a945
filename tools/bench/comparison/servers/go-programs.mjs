import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { PLACE } from '../../../build/old-build.mjs';

const PACKAGES = { load: '.', relay: './relay', 'nats-server': 'github.com/nats-io/nats-server/v2' };

/** Builds a program of the module in tools/bench/go, unless it is up to date. @returns its path */
export function goProgram(name) {
  const path = join(PLACE, 'go', name);
  const cwd = join(import.meta.dirname, '../../go');
  execFileSync('go', ['build', '-buildvcs=false', '-o', path, PACKAGES[name]], { cwd });
  return path;
}
