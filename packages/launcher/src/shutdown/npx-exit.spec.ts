import { isCommandOfNpx, onNpxExit } from './npx-exit';

it.each([
  ['npx', 'mqbroker', true],
  ['npx', "'mqbroker'", true],
  ['npx', '"mqbroker" -c broker.conf', true],
  ['npx', './bin/mqbroker', true],
  ['npx', 'mqbroker -c broker.conf &', false],
  ['npx', 'pm2 start mqbroker', false],
  ['npx', 'mqbrokercontainer', false],
  ['start', 'mqbroker', false],
  [undefined, undefined, false],
])('recognizes its own start by npx: event %s, script %s', (event, script, expected) => {
  expect(isCommandOfNpx('mqbroker', { npm_lifecycle_event: event, npm_lifecycle_script: script })).toBe(expected);
});

describe('when the parent process ends', () => {
  const { ppid, channel } = process;
  const { isTTY } = process.stdout;
  const set = (name: string, value: unknown) => Object.defineProperty(process, name, { value, configurable: true });
  beforeEach(() => {
    jest.useFakeTimers();
    set('channel', undefined);
    // A parent that certainly exists, and is neither a shell nor process 1.
    set('ppid', process.pid);
  });
  afterEach(() => {
    jest.useRealTimers();
    jest.restoreAllMocks();
    set('channel', channel);
    set('ppid', ppid);
    process.stdout.isTTY = isTTY;
  });

  it.each([
    ['mqbroker', 1],
    ['jest', 0],
  ])('a server under `npx %s` is stopped %d times', (script, times) => {
    jest.replaceProperty(process, 'env', { npm_lifecycle_event: 'npx', npm_lifecycle_script: script });
    const stop = jest.fn();
    const cancel = onNpxExit('mqbroker', stop);
    jest.advanceTimersByTime(10_000);
    expect(stop).not.toHaveBeenCalled();

    set('ppid', 1);
    jest.advanceTimersByTime(10_000);
    expect(stop).toHaveBeenCalledTimes(times);
    cancel();
  });

  it.each([
    ['under nohup', 0, false],
    ['in the terminal', 1, true],
  ])('a hangup of npx %s stops the server %d times', (_where, times, isTerminal) => {
    jest.replaceProperty(process, 'env', { npm_lifecycle_event: 'npx', npm_lifecycle_script: 'mqbroker' });
    process.stdout.isTTY = isTerminal;
    const stop = jest.fn();
    const cancel = onNpxExit('mqbroker', stop);

    set('ppid', 1);
    jest.advanceTimersToNextTimer();
    process.emit('SIGHUP');
    jest.advanceTimersByTime(10_000);
    expect(stop).toHaveBeenCalledTimes(times);
    cancel();
  });
});
