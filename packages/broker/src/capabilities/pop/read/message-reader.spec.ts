import { SYS_FLAG, encodeBatch } from '@batonmq/message';
import { recordOf } from '../../../../test/pop/records';
import { MessageReader } from './message-reader';

it('counts the rejected messages of an inner batch as skipped records', () => {
  const count = 30_000;
  const record = recordOf(encodeBatch(Array(count).fill({ body: Buffer.alloc(1), properties: '' })), '');
  record.writeInt32BE(SYS_FLAG.innerBatch, 36);
  record.writeBigInt64BE(0n, 20);
  const getMessages = () => ({ chunks: [record], count, bytes: record.length, nextBeginOffset: count });
  const reader = new MessageReader({ getMessages } as never, { crc32: () => 0 } as never);
  const read = reader.getMessages('T', 0, 0, 32, 1 << 20, { matchesMessage: () => false });
  expect(read).toMatchObject({ count: 0, nextBeginOffset: 16_384, skippedBytes: 16 << 20 });
});
