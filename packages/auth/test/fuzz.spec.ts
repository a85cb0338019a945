import { readJson, writeJson } from '@batonmq/remoting';
import { fuzz, fuzzEffort } from '@batonmq/simulator/internals';
import { readPolicies } from '../src/acl-json';
import { readUserInfo } from '../src/user';

const effort = fuzzEffort(process, 4000);
const entry = { resource: 'Topic:orders*', actions: ['Pub'], sourceIps: ['10.0.0.0/8', '::1/64'], decision: 'Allow' };

jest.setTimeout(24 * 3600_000);

it.each([
  [
    'policies',
    readPolicies,
    [[{ policyType: 'Custom', entries: [entry] }], [null], [{ entries: [null] }]].map((policies) => ({ policies })),
  ],
  ['users', readUserInfo, [{ password: 'secret', userType: 'Normal', userStatus: 'enable' }]],
])('malformed %s are decoded or rejected', (_name, read, bodies) => {
  const samples = bodies.map((body) => writeJson(body));
  const expectedErrorCodes = ['BODY_MALFORMED', 'BAD_POLICY', 'BAD_USER'];
  const accepted = fuzz({ ...effort, samples, expectedErrorCodes }, (bytes) => void read(readJson(bytes)));
  expect(accepted).toBeGreaterThan(effort.inputs / 200);
});
