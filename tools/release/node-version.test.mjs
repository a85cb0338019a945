import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { transformSync } from 'esbuild';
import { ROOT, publicPackages, readJson } from './workspace.mjs';

const { engines } = readJson(ROOT, 'package.json');
const major = Number(engines.node.replace('>=', ''));

test('every package and the image have the version of Node.js that the workspace requires', () => {
  for (const { manifest } of publicPackages()) assert.deepEqual(manifest.engines, engines, manifest.name);
  const dockerfile = readFileSync(join(ROOT, 'deploy/docker/Dockerfile'), 'utf8');
  assert.match(dockerfile, new RegExp(`^ARG BASE=node:${major}-`, 'm'));
});

/** Reports the previous version, and at its exit prints the CommonJS files that were loaded. */
const OLDER_NODE = `
  import { createRequire } from 'node:module';
  Object.defineProperty(process.versions, 'node', { value: '${major - 1}.9.0' });
  process.on('exit', () => console.log(JSON.stringify(Object.keys(createRequire(process.execPath).cache))));
`;

for (const { directory, manifest } of publicPackages()) {
  for (const [command, file] of Object.entries(manifest.bin ?? {})) {
    test(`${command} refuses an older Node.js in one line`, () => {
      const program = join(ROOT, directory, file);
      const args = ['--import', `data:text/javascript,${encodeURIComponent(OLDER_NODE)}`, program, '--help'];

      const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });

      assert.equal(status, 1);
      assert.match(stderr, new RegExp(`^BatonMQ needs Node.js ${major} or later, found ${major - 1}.9.0.*\n$`));
      // A real older version must be able to parse whatever runs before the check.
      for (const loaded of [program, ...JSON.parse(stdout)]) {
        const source = readFileSync(loaded, 'utf8');
        const [older, latest] = ['node18', 'esnext'].map((target) => transformSync(source, { target }).code);
        assert.equal(older, latest, loaded);
      }
    });
  }
}
