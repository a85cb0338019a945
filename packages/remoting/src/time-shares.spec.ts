import type { Connection } from '@batonmq/host';
import { hostWithManualClock } from '../test/raw-client';
import { encodeFrame } from './frame';
import { RemotingPeer } from './peer';
import { RequestRouter } from './router';
import { TimeShares } from './time-shares';

it('serves other users between the slow requests of one, and its connections in turn', () => {
  let nowMs = 0;
  const host = { ...hostWithManualClock().host, clock: { monotonicMs: () => nowMs, wallMs: () => 0 } };
  const ticks: (() => void)[] = [];
  const timeShares = new TimeShares({ endOfTick: (task) => void ticks.push(task) });
  const handled: number[] = [];
  const router = new RequestRouter();
  router.handle(1, ({ opaque }) => {
    nowMs += 6;
    handled.push(opaque);
    return { code: 0 };
  });
  const pipeline = (user: string, ids: number[]) => {
    const receive: Connection['receive'] = (handlers) => {
      for (const opaque of ids) encodeFrame({ code: 1, opaque, flag: 0 }, (bytes) => handlers.data(bytes));
    };
    const connection = { bufferedBytes: 0, write: jest.fn(), pause: jest.fn(), resume: jest.fn(), receive };
    new RemotingPeer(host, connection as unknown as Connection, router, () => {}, { timeShares, user }).open();
    return connection;
  };

  const hostile = [pipeline('hostile', [1, 2, 3, 4, 5, 6]), pipeline('hostile', [11, 12])];
  pipeline('honest', [21]);
  const byTick = [handled.splice(0)];
  for (const tick of ticks) {
    tick();
    byTick.push(handled.splice(0));
  }
  expect(byTick).toEqual([[1, 2, 21], [3, 4], [11, 12], [5, 6], []]);
  for (const { resume } of hostile) expect(resume).toHaveBeenCalledTimes(1);
});
