import { writableQueueOfKey } from '@batonmq/client/internals';
import { queueOfHash, type TopicRoute } from '@batonmq/cluster-client';
import { nodeHost, silentLog } from '@batonmq/host';
import { TopicImporter } from './message-files/topic-importer';
import { parseMessageLine } from './message-files/message-line';

const route = {
  queues: [{ brokerName: 'a', readQueueNums: 8, writeQueueNums: 8, perm: 6 }],
  brokers: new Map([['a', { brokerName: 'a', addresses: new Map([[0, 'a:1']]) }]]),
} as unknown as TopicRoute;
const session = { host: nodeHost(silentLog), routes: { refresh: async () => route } };
const KEYS = Array.from({ length: 20 }, (_, index) => `customer-${index}`);

it.each([
  ['gRPC', { __BORNHOST: 'shop' }, queueOfHash],
  ['remoting', {}, writableQueueOfKey],
])('an import puts the key of a %s producer where that producer does', async (_, properties, queueOf) => {
  const importer = await TopicImporter.open(session as never, 'orders');
  const lines = KEYS.map((orderKey) => parseMessageLine(JSON.stringify({ body: 'a', orderKey, properties })));
  expect(lines.map((line) => importer.prepare(line, 1).queue)).toEqual(KEYS.map((key) => queueOf(route, key)));
});
