// The root's `prepare` script, which makes this repository installable from a git URL (docs/internals/releasing.md).
// It builds the packages, and copies them with their dependencies to node_modules in this directory.
import { execSync } from 'node:child_process';
import { realpathSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { copyPackages } from '../distribution/runtime-packages.mjs';
import { ROOT, publicPackages } from '../release/workspace.mjs';

// npm also runs this script for `npm ci` in a clone. The project that it works on is then the clone itself.
const project = process.env['npm_config_local_prefix'];
const isOwnProject = project !== undefined && realpathSync(project) === realpathSync(ROOT);

rmSync(join(import.meta.dirname, 'node_modules'), { recursive: true, force: true });
if (!isOwnProject || process.env['npm_lifecycle_event'] === 'prepack') {
  execSync('npm run build --silent', { cwd: ROOT, stdio: 'inherit' });
  const programs = publicPackages().filter(({ manifest }) => manifest.bin !== undefined);
  copyPackages(
    programs.map(({ manifest }) => manifest.name),
    import.meta.dirname,
    /\.(tsbuildinfo|map)$/,
  );
}
