import { EventEmitter } from 'node:events';
import { silentLog } from '@batonmq/host';
import { SupervisorWatch } from './supervisor-watch';

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

it('reports a silent supervisor once, until it is heard again', async () => {
  const channel = new EventEmitter();
  const error = jest.fn();
  const watch = new SupervisorWatch({ ...silentLog, error }, channel);
  await watch.start();
  for (let round = 0; round < 5; round++) {
    jest.advanceTimersByTime(9000);
    expect(watch.problem()).toBeUndefined();
    channel.emit('message', { heartbeat: 0 });
  }
  expect(error).not.toHaveBeenCalled();

  jest.advanceTimersByTime(60_000);
  expect(watch.problem()).toMatch(/passes no connections/);
  expect(error).toHaveBeenCalledTimes(1);
  channel.emit('message', { heartbeat: 0 });
  expect(watch.problem()).toBeUndefined();
  await watch.stop();
});
