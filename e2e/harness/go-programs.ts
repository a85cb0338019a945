import { join } from 'node:path';
import { E2E_ROOT, cacheDirectory } from './paths';
import { mustRun } from './run-command';

/** The programs of e2e/programs/go. */
const PROGRAMS = ['producer', 'consumer', 'steady', 'everykind', 'grpcclient', 'grpctraffic'] as const;
export type GoProgram = (typeof PROGRAMS)[number];

const BUILD_LIMIT_MS = 480_000;

/** Builds all Go programs (Go's own cache makes the second time quick); the folder they are in. */
export async function builtGoPrograms(): Promise<string> {
  const output = cacheDirectory('go');
  await mustRun('go', ['build', '-o', `${output}/`, ...PROGRAMS.map((name) => `./${name}`)], {
    cwd: join(E2E_ROOT, 'programs/go'),
    limitMs: BUILD_LIMIT_MS,
  });
  return output;
}
