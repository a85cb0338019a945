// A released fixture never changes: docs/decisions/0042-format-version.md. Digests need no git history.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync, readdirSync, statSync } from 'node:fs';
import { test } from 'node:test';

const BROKER = 'e2e/integration/formats/fixtures';
const CONTROLLER = 'packages/controller/test/fixtures';
const ETCD = 'packages/controller-etcd/test/fixtures';

/** Once a released commit has a line, it is never edited or removed. */
const DIGESTS = {
  [`${BROKER}/format-1`]: '2e9ad6ae38994c34',
  [`${BROKER}/format-1-2fa818a7`]: 'cbcae9d3013027f9',
  [`${BROKER}/format-1-4fe27e80`]: '00fcbbc81ed31472',
  [`${BROKER}/format-1-7f600835`]: '4f770d4ff8bb405f',
  [`${BROKER}/format-1-properties`]: '72734ffab6b596af',
  [`${BROKER}/format-1-properties-7f600835`]: '7fd746bc95a777ad',
  [`${BROKER}/format-2`]: '57e368eb8e774c65',
  [`${BROKER}/format-2-properties`]: '5849ddabc9c4cb36',
  [`${BROKER}/format-3`]: '038c1dafe2251c43',
  [`${BROKER}/format-3-properties`]: '5849ddabc9c4cb36',
  [`${BROKER}/format-4`]: '45934e369d7bc92c',
  [`${BROKER}/format-4-kept`]: '7f09ccf70e51ba4b',
  [`${BROKER}/format-4-lite`]: 'c46c2ed77336e142',
  [`${BROKER}/format-4-properties`]: '5fc5682e903110d4',
  [`${CONTROLLER}/format-1`]: 'ff5b34c5479cb5f5',
  [`${CONTROLLER}/format-1-2fa818a7`]: 'ffe6b6d02ecda009',
  [`${CONTROLLER}/format-1-4fe27e80`]: 'eaf067bda34e2924',
  [`${CONTROLLER}/format-1-7f600835`]: '5c89ddbd9e5d3f5a',
  [`${CONTROLLER}/format-2`]: '0126bfaac60b4743',
  [`${CONTROLLER}/format-3`]: 'ad5c7e8b28d541a5',
  [`${CONTROLLER}/format-4`]: '27d48d1b0b163151',
  [`${ETCD}/format-1.json`]: '7795e29d1aa48cd2',
  [`${ETCD}/format-2.json`]: '7795e29d1aa48cd2',
  [`${ETCD}/format-3.json`]: '7795e29d1aa48cd2',
  [`${ETCD}/format-4.json`]: '7795e29d1aa48cd2',
};

/** Covers the names and the contents of all files. */
function digestOf(path) {
  const hash = createHash('sha256');
  if (statSync(path).isFile()) return hash.update(readFileSync(path)).digest('hex');
  for (const name of readdirSync(path).sort()) hash.update(`${name}\0${digestOf(`${path}/${name}`)}`);
  return hash.digest('hex');
}

for (const path of new Set([...Object.keys(DIGESTS), ...[BROKER, CONTROLLER, ETCD].flatMap(fixturesIn)])) {
  test(`${path} is listed and unchanged`, () => assert.equal(digestOf(path).slice(0, 16), DIGESTS[path]));
}

function fixturesIn(directory) {
  return readdirSync(directory).map((name) => `${directory}/${name}`);
}
