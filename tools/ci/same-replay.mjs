// Checks that a seed with all workloads runs identically on the oldest Node.js and on that of the image. Otherwise a
// contributor could not replay a failure of the nightly run.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { IMAGE_NODE_VERSION } from '../support/image-node.mjs';
import { OLDEST_NODE_VERSION, installNode } from './node-versions.mjs';

const PROGRAM = `
  const { planFeatures, runScenario, workloads } = require('./e2e/simulation/dist');
  const plan = { ...planFeatures(2), settings: ['acl', 'two-groups'], workloads: workloads.map(({ name }) => name) };
  runScenario(plan).then(({ events, fingerprint }) => console.log(events + ' events, fingerprint ' + fingerprint));
`;

function replayOn(version) {
  const result = execFileSync(join(installNode(version), 'node'), ['--eval', PROGRAM], { encoding: 'utf8' }).trim();
  console.log(`Node.js ${version}: ${result}`);
  assert.match(result, /^\d+ events, fingerprint \d+$/);
  return result;
}

assert.equal(replayOn(OLDEST_NODE_VERSION), replayOn(IMAGE_NODE_VERSION));
