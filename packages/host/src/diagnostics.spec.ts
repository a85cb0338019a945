import { Diagnostics } from './diagnostics';
import { BatonError, errorFields } from './errors';
import { silentLog } from './node/log';

function setUp() {
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs };
  const diagnostics = new Diagnostics(clock);
  return { clock, diagnostics, log: diagnostics.watch(silentLog) };
}

it('keeps the text, code, count and time of warnings and errors, and no other field', () => {
  const { clock, diagnostics, log } = setUp();
  log.info({}, 'started');
  log.warn({ code: 'TIMEOUT', error: 'secret' }, 'failed');
  log.child({ user: 'secret' }).warn({ code: 'TIMEOUT' }, 'failed');
  clock.nowMs = 700;
  expect(diagnostics.report().log).toEqual([
    { level: 'warn', text: 'failed', code: 'TIMEOUT', count: 2, agoMs: 700, isRecurring: false },
  ]);
  expect(diagnostics.lineCounts).toEqual({ warn: 2, error: 0 });
});

it.each([
  [{ code: 14 }, '14'],
  [{ code: 'any other text' }, undefined],
  [errorFields(new Error('cannot append', { cause: new BatonError('LEVEL_IO_ERROR', 'No space left') })), 'ENOSPC'],
  [errorFields(new BatonError('BAD_HEADER', 'expected a number, found EIO: Input/output error')), 'BAD_HEADER'],
])('finds in %j the code %s', (fields, code) => {
  const { diagnostics, log } = setUp();
  log.error(fields, 'failed');
  expect(diagnostics.report().log[0]?.code).toBe(code);
});

it.each([
  ['a burst', [0, 0.1, 0.2, 0.3], 1, false],
  ['two occasions', [0, 10], 11, false],
  ['a retry with backoff', [0, 10, 30], 70, true],
  ['a retry that has ended', [0, 1, 2, 3], 11, false],
  ['a new occasion after a long pause', [0, 1, 2, 3600], 3601, false],
])('judges whether %s recurs', (_, seconds, now, isRecurring) => {
  const { clock, diagnostics, log } = setUp();
  for (const second of seconds) {
    clock.nowMs = second * 1000;
    log.error({}, 'failed');
  }
  clock.nowMs = now * 1000;
  expect(diagnostics.report().log).toMatchObject([{ isRecurring }]);
});

it('is bounded, and lets nothing less important displace an error or a misspelt key', () => {
  const { diagnostics, log } = setUp();
  log.error({}, 'failed');
  for (let n = 1; n <= 100; n++) {
    log.warn({ code: n }, 'rejected');
    diagnostics.addConfigWarnings([{ kind: 'unknown', text: 'ignored', line: n }]);
  }
  diagnostics.addConfigWarnings([{ kind: 'misspelt', text: 'ignored' }]);
  const report = diagnostics.report();
  expect([report.log.length, report.log[0]?.level, report.log.at(-1)?.code]).toEqual([33, 'error', '100']);
  expect([report.config.length, report.config.at(-1)?.kind]).toEqual([17, 'misspelt']);
});

it.each([['topic', 1]])('does not compile a message with a value in it', (name: string, id: number) => {
  // @ts-expect-error any string
  silentLog.warn({}, name);
  // @ts-expect-error a template with a string
  silentLog.error({}, `cannot read ${name}`);
  // @ts-expect-error a template with a number, as one of two texts
  silentLog.warn({}, id === 0 ? 'the master failed' : `replica ${id} failed`);
});
