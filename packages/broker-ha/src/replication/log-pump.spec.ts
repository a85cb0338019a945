import { World } from '@batonmq/simulator';
import { LogPump } from './log-pump';

const KIB = 1024;

it.each([
  ['that sends depend on gets 4 MiB per tick', true, [4096, 4096, 4096, 4096, 4096]],
  ['that catches up gets the new writes and 128 KiB per tick', false, [128, 1128, 4096, 1032, 128]],
])('a slave %s, however often the pump is started', (_, isNeeded, expected) => {
  const { clock, timers, network } = new World({ seed: 1 }).machine('master').boot();
  const due: (() => void)[] = [];
  const host = { clock, network, timers: { ...timers, endOfTick: (task: () => void) => void due.push(task) } };
  const flowControl = { haFlowControlEnable: false, maxHaTransferByteInSecond: 1 };
  let next = 0;
  let written = 1 << 30;
  const sendChunk = (end: number): number => {
    const bytes = end - next;
    next = end;
    return bytes;
  };
  const target = { next: () => next, isNeeded: () => isNeeded, sendChunk };
  const pump = new LogPump(
    { host, log: {}, flowControl, written: () => written },
    { closed: false, bufferedBytes: 0 },
    target,
  );
  pump.run();
  const sentInTick = (writtenKib: number): number => {
    const before = next;
    written += writtenKib * KIB;
    pump.run();
    for (const task of due.splice(0)) task();
    pump.run();
    return (next - before) / KIB;
  };
  expect([0, 1000, 5000, 0, 0].map(sentInTick)).toEqual(expected);
});
