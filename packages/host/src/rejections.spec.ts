import { Rejections } from './rejections';

const DENIED = { request: 'SEND_MESSAGE', code: 'NO_PERMISSION', topic: 'orders' };
const every = (step: number, from: number, to: number): number[] =>
  Array.from({ length: Math.floor((to - from) / step) + 1 }, (_, at) => from + at * step);
/** Three rejections at each of these seconds. */
const runsAt = (seconds: number[]): number[] => seconds.flatMap((at) => [at, at, at]);

function setUp() {
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs };
  return { clock, rejections: new Rejections(clock) };
}

it.each<[string, number[], number, boolean, boolean]>([
  ['one a second', every(1, 0, 20), 21, false, true],
  ['a job that runs each minute', every(60, 0, 120), 170, false, true],
  ['a job that runs every five minutes', runsAt(every(300, 0, 600)), 890, false, true],
  ['a job that takes 12 s of each minute', [0, 60, 120].flatMap((at) => every(1, at, at + 12)), 170, false, true],
  ['a job that has missed two runs', runsAt(every(300, 0, 600)), 1210, false, false],
  ['an occasional bad message', [10, 610, 1450], 1460, false, false],
  ['a fixed incident after two bad messages', [0, 600, ...every(1, 1200, 1260)], 1280, false, false],
  ['a job that runs each hour', runsAt(every(3600, 0, 7200)), 7200, false, false],
  ['a failover every two minutes', runsAt(every(120, 0, 1200)), 1200, true, false],
  ['a burst', every(0.125, 0, 8), 8, false, false],
  ['two bursts', [...every(1, 0, 3), ...every(1, 30, 33)], 33, false, false],
  ['a series that has stopped', every(1, 0, 60), 68, false, false],
  ['one more after such a series', [...every(1, 0, 60), 90], 90, false, false],
  ['a long failover', every(1, 0, 25), 25, true, false],
  ['a rolling restart', [...every(1, 0, 6), ...every(1, 20, 26), ...every(1, 40, 46)], 46, true, false],
  ['a failure that outlasts a failover', every(3, 0, 33), 34, true, true],
])('judges %s', (_, seconds, readAt, isTransient, isReported) => {
  const { clock, rejections } = setUp();
  for (const second of seconds) {
    clock.nowMs = second * 1000;
    rejections.add(DENIED, isTransient);
  }
  clock.nowMs = readAt * 1000;
  expect(rejections.recurring()).toMatchObject(isReported ? [{ ...DENIED, count: seconds.length }] : []);
});

it('counts without names once its table is full, and keeps the entries that it has', () => {
  const { clock, rejections } = setUp();
  for (const second of every(1, 0, 20)) {
    clock.nowMs = second * 1000;
    rejections.add(DENIED);
    for (let at = 0; at < 1000; at++) rejections.add({ ...DENIED, topic: `t${second}-${at}` });
  }
  expect(rejections.recurring().map(({ topic, count }) => [topic, count])).toEqual([
    [undefined, 21_000 - 255],
    ['orders', 21],
  ]);
});

it('makes room for a new rejection when those in its full table have paused', () => {
  const { clock, rejections } = setUp();
  for (let at = 0; at < 1000; at++) rejections.add({ ...DENIED, topic: `t${at}` });
  for (const second of every(1, 70, 90)) {
    clock.nowMs = second * 1000;
    rejections.add(DENIED);
  }
  expect(rejections.recurring()).toMatchObject([DENIED]);
});

it('forgets only the transient rejections when an outage has ended', () => {
  const { clock, rejections } = setUp();
  for (const second of every(1, 0, 40)) {
    clock.nowMs = second * 1000;
    rejections.add(DENIED);
    rejections.add({ ...DENIED, code: 'SYSTEM_ERROR' }, true);
  }
  rejections.forgetTransient();
  expect(rejections.recurring()).toMatchObject([DENIED]);
});
