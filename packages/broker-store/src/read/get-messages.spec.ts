import { pair, javaHash } from '@batonmq/message';
import { FILE, ObservedStore, RECORD, REPLICA, queueFile } from '../../test/observed-store';
import { UNIT_BYTES, writeUnit } from '../format/queue-unit';

it.each([
  ['topic', { topic: 'U' }],
  ['queue', { queueId: 1 }],
  ['queue offset', {}],
])('does not serve the record of another %s that a damaged unit points to', async (_what, other) => {
  const node = await ObservedStore.with('a');
  await node.send('x', other);
  await node.send('b');
  await node.restart('stop');
  const unit = Buffer.alloc(UNIT_BYTES);
  writeUnit(unit, 0, RECORD, RECORD, 0);
  node.overwrite(queueFile(0), 0, unit);

  const { messages } = node.store.read('T', 0, 0, { maxCount: 1 });

  expect(messages).toMatchObject([{ physicalOffset: 0 }]);
});

describe.each([
  { kind: 'an ordinary queue', topic: 'T' },
  { kind: 'a batch queue', topic: 'B' },
  { kind: 'an LMQ', topic: '%LMQ%a' },
])('a read of $kind', ({ topic }) => {
  const OPTIONS = { enableLmq: true, enableMultiDispatch: true, isBatchTopic: (name: string) => name === 'B' };
  let node: ObservedStore;

  beforeEach(async () => {
    node = await ObservedStore.with('', { ...OPTIONS, fileReservedTime: 0, tailCacheBytes: 0 });
    for (const tag of 'abaab') node.put(tag, { topic, properties: pair('TAGS', tag) });
    await node.confirm();
  });

  it('continues at the first wanted message that it did not return', () => {
    const filter = { matchesTags: (code: number) => code === javaHash('a') };

    for (const limit of [{ maxCount: 2 }, { maxBytes: 2 * RECORD }]) {
      const found = node.store.read(topic, 0, 0, { ...limit, filter });
      expect(found).toMatchObject({ messages: [{ queueOffset: 0 }, { queueOffset: 2 }], nextBeginOffset: 3 });
    }
  });

  it('does not serve an expired message from a cache', async () => {
    expect(node.letters(topic)).toBe('abaab');

    await node.finish(node.store.deleteExpired());

    expect(node.store.read(topic, 0, 2)).toMatchObject({ status: 'OFFSET_TOO_SMALL', nextBeginOffset: 3 });
    expect(node.store.messageAt(0)).toBeUndefined();
  });

  it('maps between queue offsets and the log offsets that retention holds need', () => {
    const logOffsets = [1, 4, 5].map((offset) => node.store.logOffsetOf(topic, 0, offset));
    const queueOffsets = [RECORD, RECORD + 1, 2 * FILE].map((offset) => node.store.queueOffsetAt(topic, 0, offset));

    expect(logOffsets).toEqual([RECORD, FILE + RECORD, Infinity]);
    expect(queueOffsets).toEqual([1, 2, 5]);
  });
});

it('does not find an unconfirmed message by its log offset or its key', async () => {
  const node = await ObservedStore.with('a', REPLICA);

  await node.write('b');

  expect([node.store.messageAt(RECORD), node.countByKey('b')]).toEqual([undefined, 0]);
});
