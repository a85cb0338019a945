import { CheckpointBuffer } from './checkpoint-buffer';
import { RecentCheckpoints } from './recent-checkpoints';

it('writes buffered checkpoints that expire together in several steps', () => {
  const buffer = new CheckpointBuffer(() => ({ enablePopBufferMerge: true, popCkStayBufferTime: 1 }) as never);
  for (let startOffset = 0; startOffset < 10_005; startOffset++) {
    buffer.add({ startOffset, popTime: 0 } as never, 0, {} as never);
  }
  const flush = (): number => {
    buffer.flushExpired(1, () => 1);
    return buffer.size;
  };
  expect([flush(), flush()]).toEqual([5, 0]);
});

it('limits the bytes that a new master reads to find recent checkpoints', () => {
  let end = 0;
  let reads = 0;
  const scan = () => ({ chunks: [], bytes: 4 << 20, nextBeginOffset: ++reads });
  const recent = new RecentCheckpoints(
    { scan, maxOffsetInQueue: () => end, dispatchedOffset: () => 0 } as never,
    'R',
    {} as never,
  );
  recent.copied();
  end = 1000;
  expect([[...recent.read(undefined)], reads]).toEqual([[], 16]);
});
