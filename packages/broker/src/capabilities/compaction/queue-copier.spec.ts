import { QueueCopier } from './queue-copier';

const atOnce = (work: () => unknown) => work();
const reads = { attempt: atOnce, blocking: atOnce };

it.each([0, 50])(
  'copies for a limited time per tick, and reads the other queues from a log that starts at %d',
  (first) => {
    let nowMs = 0;
    const store = {
      reads,
      minOffsetInQueue: () => first,
      maxOffsetInQueue: () => 100,
      scan: () => {
        nowMs += 10;
        return { chunks: [], nextBeginOffset: 100 };
      },
      getMessages: (_topic: string, _queueId: number, offset: number) => ({
        status: 'FOUND',
        nextBeginOffset: offset + 1,
      }),
    };
    const copier = new QueueCopier({
      host: { clock: { monotonicMs: () => nowMs }, timers: { endOfTick() {} } },
      store,
      admission: {},
      files: { load: () => ({ minOffset: 0, maxOffset: 0 }) },
      marks: { syncedOf() {}, isDamaged() {}, lower() {}, mayAppend: () => true },
    } as never);
    const queues = Array.from({ length: 1000 }, (_, id) => copier.caughtUpQueue('Prices', id));
    expect(nowMs).toBe(20);
    expect(queues.at(-1)!.get(0, 1, 1)).toEqual({ status: 'FOUND', nextBeginOffset: first + 1 });
  },
);
