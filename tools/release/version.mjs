// Gives the packages, the chart and the image one version: npx nx release-version tools -- 1.2.3
import { execFileSync, execSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, VERSION_FIELDS } from './workspace.mjs';

const [version, ...extra] = process.argv.slice(2);
// An image tag cannot contain the "+" of build metadata.
if (!/^\d+\.\d+\.\d+(-[\da-z][\da-z.-]*)?$/i.test(version ?? '') || extra.length > 0) {
  console.error('usage: npx nx release-version tools -- <version>, such as 1.2.3 or 1.2.3-rc.1');
  process.exit(2);
}

// Inside a task of Nx, its variables name that task's workspace. The rehearsal of a release must version only its copy.
const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('NX_')));
const options = /** @type {const} */ ({ cwd: ROOT, env, stdio: 'inherit' });
execSync(`npm version ${version} --no-git-tag-version --allow-same-version`, options);
execFileSync(process.execPath, ['node_modules/nx/dist/bin/nx.js', 'release', 'version', version], options);
for (const { file, field } of VERSION_FIELDS) {
  const path = join(ROOT, file);
  writeFileSync(path, readFileSync(path, 'utf8').replace(field, version));
}
