// Fuzzes all decoders and listeners with 10,000,000 inputs: npx nx fuzz tools [-- INPUTS [SPEC...]]. FUZZ_SEED sets the
// seed. Each input must be accepted or rejected within 50 ms of CPU time, with the heap limited to 512 MB.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

const root = join(import.meta.dirname, '../..');

/** Specs that read FUZZ, with each test's share of 1,000 inputs. Decoders are about 100 times faster than listeners. */
const specs = {
  'packages/protocol/test/fuzz': 180,
  'packages/message/test/fuzz': 10,
  'packages/auth/test/fuzz': 30,
  'packages/broker/test/pop/fuzz': 30,
  'packages/proxy-node/test/fuzz': 30,
  'packages/raft/test/fuzz': 50,
  'packages/broker-ha/test/fuzz': 30,
  'packages/namesrv/test/fuzz': 50,
  'packages/config/test/fuzz': 30,
  'packages/broker/test/sql/fuzz': 15,
  'packages/proxy/test/fuzz': 3,
  'e2e/integration/broker/fuzz/requests': 1,
  'e2e/integration/broker/fuzz/openings': 1,
};

const [total = '10000000', ...only] = process.argv.slice(2);
if (!/^\d+$/.test(total)) {
  process.stderr.write(`expected a number of inputs, not ${total}\n`);
  process.exit(2);
}
const failed = [];
for (const [spec, share] of Object.entries(specs)) {
  if (only.length > 0 && !only.some((word) => spec.includes(word))) continue;
  const [parent, name, ...path] = spec.split('/');
  const inputs = Math.ceil((Number(total) * share) / 1000);
  const jest = ['--max-old-space-size=512', join(root, 'node_modules/jest/bin/jest.js'), '--runInBand', path.join('/')];
  const { status } = spawnSync(process.execPath, jest, {
    cwd: join(root, parent, name),
    env: { ...process.env, FUZZ: String(inputs) },
    stdio: 'inherit',
  });
  process.stdout.write(`${spec}: ${inputs} inputs for each test, ${status === 0 ? 'all passed' : 'FAILED'}\n\n`);
  if (status !== 0) failed.push(spec);
}
process.exitCode = failed.length > 0 ? 1 : 0;
