import { SlowSends, type SendSample } from './slow-sends';

const IDLE: SendSample = { count: 0, totalMs: 0, unreadMs: 0, wait: undefined };
const FAST = { ...IDLE, count: 10, totalMs: 50 };
const SLOW = { ...IDLE, count: 10, totalMs: 8000 };
const times = (count: number, ...samples: SendSample[]): SendSample[] =>
  Array<SendSample[]>(count).fill(samples).flat();

it.each<[string, SendSample[], string | undefined]>([
  ['fast sends', times(60, FAST), undefined],
  ['slow sends', times(35, SLOW), 'unknown'],
  ['a few slow sends a minute', times(6, SLOW, ...times(9, IDLE)), 'unknown'],
  ['a slow batch every 40 s', times(3, SLOW, ...times(39, IDLE)), 'unknown'],
  ['a slow batch every five minutes', times(3, SLOW, ...times(299, IDLE)), 'unknown'],
  ['single sends that meet a hiccup', times(3, { ...SLOW, count: 1 }, ...times(299, IDLE)), undefined],
  ['two bursts', times(2, ...times(100, IDLE), ...times(25, SLOW)), undefined],
  ['bursts between fast sends', times(5, ...times(60, FAST), ...times(5, SLOW)), undefined],
  [
    'batches that have become fast',
    [SLOW, SLOW, SLOW, FAST, FAST].flatMap((one) => [one, ...times(39, IDLE)]),
    undefined,
  ],
  ['waits for the disk', times(35, { ...SLOW, wait: { cause: 'disk' } }), 'disk'],
  ['a process that keeps pausing', times(15, ...times(2, { ...FAST, unreadMs: 300 }), FAST), 'process'],
  ['pauses without sends', times(60, { ...IDLE, unreadMs: 300 }), undefined],
  ['a burst', times(25, SLOW), undefined],
  ['a slow second now and then', times(30, SLOW, FAST, FAST), undefined],
  ['a recovery', [...times(60, SLOW), ...times(5, FAST)], undefined],
  ['producers that have stopped', [...times(60, SLOW), ...times(31, IDLE)], undefined],
])('judges %s', (_, samples, cause) => {
  const sends = new SlowSends();
  for (const [second, sample] of samples.entries()) sends.add(second * 1000, sample);
  expect(sends.report()?.cause).toBe(cause);
});
