import type { Logger, Timers } from './host';
import { silentLog } from './node/log';
import { repeating } from './repeating';
import { Scope } from './scope';

function setUp() {
  const pending = new Set<() => void>();
  const after: Timers['after'] = (_delayMs, task) => {
    pending.add(task);
    return () => void pending.delete(task);
  };
  const logged: string[] = [];
  const record = (_fields: unknown, text: string): void => void logged.push(text);
  const log: Logger = { ...silentLog, warn: record, error: record };
  const timers: Timers = { after, every: repeating(after, log), endOfTick: (task) => void after(0, task) };
  const runDue = (): void => [...pending].forEach((task) => pending.delete(task) && task());
  return { scope: new Scope({ timers, log }, 'master'), pending, runDue, logged };
}

it('runs no timer after its end, whenever the timer was set', () => {
  const { scope, runDue, pending } = setUp();
  const ran: string[] = [];
  const schedule = (): void => {
    scope.timers.after(1, () => ran.push('after'));
    scope.timers.every(1, () => ran.push('every'));
    scope.timers.endOfTick(() => ran.push('tick'));
  };
  schedule();
  runDue();
  schedule();
  scope.end();
  schedule();
  runDue();
  expect([ran, pending.size]).toEqual([['after', 'every', 'tick'], 0]);
});

it('runs every cleanup once, newest first, also if one throws', () => {
  const { scope, logged } = setUp();
  const ran: string[] = [];
  scope.onEnd(() => ran.push('first'));
  scope.child('child').onEnd(() => ran.push('child'));
  scope.onEnd(() => ran.push('removed'))();
  scope.onEnd(() => {
    throw new Error('injected');
  });
  scope.end();
  scope.end();
  scope.onEnd(() => ran.push('late'));
  expect([ran, logged]).toEqual([['child', 'first', 'late'], ['a cleanup failed']]);
  expect(scope.child('late child').hasEnded).toBe(true);
});

it('outlives a child', () => {
  const { scope } = setUp();
  scope.child('child').end();
  expect(scope.hasEnded).toBe(false);
});

it('rejects waits at its end, even for work that never settles', async () => {
  const { scope } = setUp();
  await expect(scope.wait(Promise.resolve(7))).resolves.toBe(7);
  const waits = [scope.wait(new Promise(() => {})), scope.sleep(1)];
  scope.end();
  for (const wait of [...waits, scope.wait(7)]) await expect(wait).rejects.toMatchObject({ code: 'SCOPE_ENDED' });
});

it('logs the failure of a background task, but not its cancellation', async () => {
  const { scope, logged } = setUp();
  const failing = Promise.reject(new Error('injected'));
  scope.spawn('upload', () => failing);
  await failing.catch(() => {});
  const cancelled = scope.sleep(1);
  scope.spawn('clean up', () => cancelled);
  scope.end();
  await cancelled.catch(() => {});
  expect(logged).toEqual(['failed to upload']);
});
