// Gives the packages, the chart and the image one version: npm run release:version -- 1.2.3
import { execFileSync, execSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, VERSION_FIELDS } from './workspace.mjs';

const [version, ...extra] = process.argv.slice(2);
// An image tag cannot contain the "+" of build metadata.
if (!/^\d+\.\d+\.\d+(-[\da-z][\da-z.-]*)?$/i.test(version ?? '') || extra.length > 0) {
  console.error('usage: npm run release:version -- <version>, such as 1.2.3 or 1.2.3-rc.1');
  process.exit(2);
}

const options = /** @type {const} */ ({ cwd: ROOT, stdio: 'inherit' });
execSync(`npm version ${version} --no-git-tag-version --allow-same-version`, options);
execFileSync(process.execPath, ['tools/build/nx.mjs', 'release', 'version', version], options);
for (const { file, field } of VERSION_FIELDS) {
  const path = join(ROOT, file);
  writeFileSync(path, readFileSync(path, 'utf8').replace(field, version));
}
