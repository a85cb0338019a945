import { nodeHost, silentLog } from '@batonmq/host';
import { RecordEncoder, encodeProperties, hostBytes } from '@batonmq/message';
import type { AdminRpc } from './admin-rpc';
import { MessageAdmin } from './messages';

/** Stored in `%DLQ%billing`, and first sent to `orders`. */
function deadLetter(): Buffer {
  const host = hostBytes(Buffer.from([10, 0, 0, 1]), 10_911);
  const encoder = new RecordEncoder(host);
  const properties = encodeProperties({ RETRY_TOPIC: 'orders' });
  const size = encoder.measure(Buffer.from('%DLQ%billing'), false, host, Buffer.alloc(0), 0, 0, properties);
  const record = Buffer.alloc(size);
  const envelope = { queueId: 0, sysFlag: 0, bornTimestamp: 1, reconsumeTimes: 0, preparedTransactionOffset: 0 };
  encoder.write(record, new DataView(record.buffer, record.byteOffset), 0, envelope, 0, host, 0, 7, 0, 1);
  return record;
}

it.each([
  ['%DLQ%billing', 7],
  ['orders', undefined],
  ['payments', undefined],
])('atLogOffset returns only a message that is stored in the topic: %s', async (topic, queueOffset) => {
  const rpc = {
    session: { host: nodeHost(silentLog), invoke: async () => ({ code: 0, body: deadLetter() }) },
  } as unknown as AdminRpc;
  const message = await new MessageAdmin(rpc).atLogOffset({ address: 'a:1', brokerName: 'a' }, 0, topic);
  expect(message?.queueOffset).toBe(queueOffset);
});

describe('byOffsetId', () => {
  const addresses = new Map(['10.0.0.1:10911', '10.0.0.2:10911', '[fd00::3]:10911'].entries());
  const route = async () => ({ brokers: new Map([['a', { brokerName: 'a', addresses }]]) });
  const cluster = {
    brokerAddrTable: { a: { brokerAddrs: Object.fromEntries(addresses) } },
    clusterAddrTable: { c: ['a'] },
  };

  it.each([
    ['0A000002', undefined, ['10.0.0.2:10911']],
    ['0A000002', 'orders', ['10.0.0.2:10911']],
    ['FD000000000000000000000000000003', undefined, ['[fd00::3]:10911']],
    ['C0000201', 'orders', ['10.0.0.1:10911']],
    ['C0000201', undefined, []],
  ])('asks only registered brokers: host %s, topic %s', async (host, topic, expected) => {
    const asked: string[] = [];
    const invoke = async (address: string) => {
      asked.push(address);
      return { code: 0, body: deadLetter() };
    };
    const rpc = {
      nameServerJson: async () => cluster,
      session: { host: nodeHost(silentLog), invoke, routes: { of: route, refresh: route } },
    } as unknown as AdminRpc;
    const outcome = await new MessageAdmin(rpc).byOffsetId(`${host}00002A9F${'0'.repeat(16)}`, topic).then(
      () => 'found',
      ({ code }: { code: string }) => code,
    );
    expect([asked, outcome]).toEqual([expected, expected.length > 0 ? 'found' : 'NOT_FOUND']);
  });
});
