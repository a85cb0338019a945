import { runToCompletion } from '@batonmq/host/internals';
import { payloadOf } from './frame';
import { decodeRunPage, runPageOf, type IndexHeader } from './segment-index';
import type { Extent } from './segment';
import { IndexBuilder } from './index-builder';

it('keeps a queue with very many runs out of the pages of others', () => {
  const index = new IndexBuilder({ deletedAt: () => undefined, isClosed: () => false }, { queue: () => undefined });
  const runs = [
    ...Array.from({ length: 5000 }, (_, queueOffset) => ({
      topic: 'Large',
      queueId: 0,
      run: { queueOffset, count: 1 },
    })),
    ...Array.from({ length: 100 }, (_, queueId) => ({ topic: 'Small', queueId, run: { queueOffset: 0, count: 1 } })),
  ];
  index.addChunk(0, { bytes: Buffer.alloc(0), runs, blocks: [] } as never);
  const { object, header } = runToCompletion(index.encode({ crc32: () => 0 } as never, 'index'));
  const textAt = ([position]: Extent): string => String(payloadOf(object.subarray(position)));
  const pageOf = (name: string) =>
    decodeRunPage(textAt(runPageOf('index', JSON.parse(textAt(header)) as IndexHeader, name)));
  expect([...pageOf('Large/0')].map(([name, own]) => [name, own.length])).toEqual([['Large/0', 5000]]);
  for (let id = 0; id < 100; id++) expect(pageOf(`Small/${id}`).get(`Small/${id}`)).toHaveLength(1);
});
