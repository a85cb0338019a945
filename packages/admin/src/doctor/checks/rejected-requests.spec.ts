import type { Finding } from '../finding';
import type { Snapshot } from '../snapshot';
import { rejectedRequests } from './rejected-requests';

const PROXY = '10.0.0.9';
const brokers = [
  { address: 'a:0', brokerName: 'a', brokerId: 0, topics: [{ topicName: 'orders' }] },
  { address: 'a:1', brokerName: 'a', brokerId: 1, topics: [{ topicName: 'orders' }] },
  { address: 'b:0', brokerName: 'b', brokerId: 0, topics: [{ topicName: 'payments' }] },
];
const OF_A = { name: 'a', address: 'a:0' };

it.each<[Finding['kind'], Finding['values'], string, string[], string[]]>([
  ['no-quorum', {}, 'SYSTEM_ERROR', ['a:0'], ['a:0']],
  ['replica-users-differ', { name: 'a', address: 'a:1' }, 'SYSTEM_ERROR', ['a:0'], ['a:0']],
  ['too-few-in-sync', { name: 'a' }, 'SYSTEM_ERROR', ['a:0', 'a:1', 'b:0'], ['b:0']],
  ['too-few-in-sync', { name: 'a' }, 'PROXY_TIMEOUT', [PROXY], []],
  ['too-few-in-sync', { name: 'b' }, 'PROXY_TIMEOUT', [PROXY], [PROXY]],
  ['group-down', { name: 'c' }, 'PROXY_TIMEOUT', [PROXY, 'a:0'], ['a:0']],
  ['disk-full', { address: 'a:0' }, 'SERVICE_NOT_AVAILABLE', ['a:0', PROXY], []],
  ['disk-full', { address: 'a:1' }, 'SYSTEM_ERROR', ['a:0'], ['a:0']],
  ['read-only', OF_A, 'NO_PERMISSION', ['a:0', 'b:0', PROXY], ['b:0']],
  ['read-only', OF_A, 'UNAUTHORIZED', [PROXY], [PROXY]],
  ['limit-reached', { address: 'b:0' }, 'SYSTEM_BUSY', ['a:0', 'b:0'], ['a:0']],
  ['proxy-limit-reached', { proxy: `${PROXY}:8080` }, 'TOO_MANY_REQUESTS', ['a:0', PROXY], ['a:0']],
  ['topics-unwritable', { topics: 'orders' }, 'NO_PERMISSION', ['a:0', PROXY], []],
])('with %s %j, %s at %j is still reported for %j', (kind, values, code, servers, reported) => {
  const rejections = [{ request: 'SEND_MESSAGE_V2', code, topic: 'orders', count: 40, spanMs: 40_000 }];
  const serverReports = servers.map((address) => ({ address, rejections }));
  const cluster = { brokers, serverReports, controllers: [], groups: [] } as unknown as Snapshot;
  const cause = { kind, values, severity: 'critical', symptoms: [] } as unknown as Finding;
  expect(rejectedRequests(cluster, [cause]).map((one) => one.values['addresses'])).toEqual(reported);
});
