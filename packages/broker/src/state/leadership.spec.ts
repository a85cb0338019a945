import type { MessageInput } from '@batonmq/broker-store';
import { nodeHost, silentLog } from '@batonmq/host';
import { Leadership, type LeadershipDeps } from './leadership';
import type { LogApplier } from './log-applier';
import { readQueue } from './log-reader';

jest.mock('./log-reader');

const MIB = 1 << 20;

it('pauses a leader whose outputs wait for a dispatcher that is behind', () => {
  const log = { end: 0, dispatched: 0, isBehind: true };
  const store = {
    log: { maxOffset: () => log.end },
    dispatchedOffset: () => log.dispatched,
    isDispatchBehind: () => log.isBehind,
  };
  const leadership = new Leadership(
    { host: nodeHost(silentLog), store } as unknown as LeadershipDeps,
    { name: 'test', lead: () => ({ progress: undefined, step: () => ((log.end += MIB), 0) }) },
    { appliedOffset: 0 } as LogApplier<undefined, undefined>,
    undefined as never,
  );
  const endAfterSteps = (): number => {
    for (let count = 0; count < 5; count++) leadership.step();
    return log.end / MIB;
  };
  leadership.begin();
  expect(endAfterSteps()).toBe(2);
  log.dispatched = log.end;
  expect(endAfterSteps()).toBe(4);
  log.isBehind = false;
  expect(endAfterSteps()).toBe(9);
});

it('reads a record in doubt once, however many LMQs it is in', () => {
  const store = {
    log: { maxOffset: () => 1000 },
    queueOffsetAt: (_topic: string, _queueId: number, logOffset: number) => logOffset / 100,
    logOffsetOf: (_topic: string, _queueId: number, offset: number) => offset * 100,
  };
  jest.mocked(readQueue).mockImplementation((_store, _topic, _queueId, offset) => ({
    records: [{ physicalOffset: offset * 100, preparedTransactionOffset: offset } as never],
    next: offset + 1,
  }));
  const leadership = new Leadership({ store } as unknown as LeadershipDeps, { name: 'test' }, {} as never, {} as never);
  const isInherited = (topic: string, mark: number): boolean =>
    leadership.isInherited({ topic, queueId: 0, preparedTransactionOffset: mark } as MessageInput);
  for (const lmq of ['%LMQ%a', '%LMQ%b', '%LMQ%c'])
    expect([isInherited(lmq, 7), isInherited(lmq, 70)]).toEqual([true, false]);
  expect(readQueue).toHaveBeenCalledTimes(10);
});
