import { EventEmitter } from 'node:events';
import { IpcCalls } from './ipc-calls';

const methods = {
  double: (value: number) => 2 * value,
  fail: () => Promise.reject(new Error('no such client')),
  hang: () => new Promise<void>(() => {}),
};

function connected(): IpcCalls<typeof methods, object> {
  const here = new EventEmitter();
  const there = new EventEmitter();
  new IpcCalls(Object.assign(there, { send: (message: object) => here.emit('message', message) }), methods);
  return new IpcCalls(Object.assign(here, { send: (message: object) => there.emit('message', message) }), {});
}

it('returns results, errors and timeouts', async () => {
  const calls = connected();
  expect(await calls.call('double', 21, 60_000)).toBe(42);
  await expect(calls.call('fail', undefined, 60_000)).rejects.toThrow('no such client');
  await expect(calls.call('hang', undefined, 1)).rejects.toMatchObject({ code: 'WORKER_CALL_FAILED' });
});

it('bounds the pending calls, and fails them when the other process exits', async () => {
  const calls = connected();
  const pending = Array.from({ length: 1000 }, () => calls.call('hang', undefined, 60_000).catch(String));
  await expect(calls.call('double', 1, 60_000)).rejects.toThrow('1000 calls are pending');
  calls.close();
  expect([...new Set(await Promise.all(pending))]).toEqual([expect.stringContaining('has exited')]);
});
