import { brokerMachine } from '../../test/stubs/broker-machine';
import { stubLog } from '../../test/stubs/stub-log';
import { LogReporter } from './log-reporter';

const CONFIRMED = 60;

function startedReporter(hasLostTail = false) {
  const { host, world } = brokerMachine();
  const log = stubLog(100, CONFIRMED);
  log.unsyncedTailLost.mockReturnValue(hasLostTail);
  const reporter = new LogReporter(host, log);
  reporter.start();
  return { world, log, reporter };
}

it('counts the time since the restart from the first registration', async () => {
  const { world, reporter } = startedReporter();
  await world.run(1000);
  expect(reporter.report()).toEqual({ acknowledgedOffset: CONFIRMED, sinceRestartMs: 0 });

  reporter.registered();
  await world.run(200);
  reporter.registered();
  expect(reporter.report().sinceRestartMs).toBe(200);
});

it('reports a lost tail until the replica has caught up, and only then clears it', () => {
  const { log, reporter } = startedReporter(true);
  reporter.registered();
  expect(reporter.report().hasLostTail).toBe(true);
  expect(log.clearLostTail).not.toHaveBeenCalled();

  expect(reporter.caughtUp()).toBe(true);
  expect(reporter.caughtUp()).toBe(false);
  expect(reporter.report()).toEqual({ acknowledgedOffset: CONFIRMED });
  expect(log.clearLostTail).toHaveBeenCalledTimes(1);
});

it.each([
  [-1, undefined, undefined],
  [0, undefined, 20],
  [10, 10, 20],
])('reports the retained part of a log that starts at %i', (start, logStart, unexpiredStart) => {
  const { log, reporter } = startedReporter();
  log.offsets.start = start;
  log.condition = () => ({
    isFull: false,
    isLowOnSpace: true,
    writeError: undefined,
    syncingMs: 0,
    unexpiredStart: 20,
  });

  expect(reporter.report()).toMatchObject({ logStart, unexpiredStart, isLowOnSpace: true });
});
