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
    invoke: async () => ({ body: deadLetter() }),
    session: { host: nodeHost(silentLog) },
  } as unknown as AdminRpc;
  const message = await new MessageAdmin(rpc).atLogOffset({ address: 'a:1', brokerName: 'a' }, 0, topic);
  expect(message?.queueOffset).toBe(queueOffset);
});
