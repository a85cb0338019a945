import { join } from 'node:path';
import { E2E_ROOT, cacheDirectory } from './paths';
import { mustRun } from './run-command';

const BUILD_LIMIT_MS = 1_800_000;

/** Builds all programs of e2e/programs/rust (Cargo's own cache makes the second time quick); the folder they are in. */
export async function builtRustPrograms(): Promise<string> {
  const output = cacheDirectory('rust');
  await mustRun('cargo', ['build', '--quiet', '--locked', '--target-dir', output], {
    cwd: join(E2E_ROOT, 'programs/rust'),
    env: { ...process.env, CARGO_PROFILE_DEV_DEBUG: 'false' },
    limitMs: BUILD_LIMIT_MS,
  });
  return join(output, 'debug');
}
