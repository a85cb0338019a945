import type { QueueProgress } from '../../groups';
import type { GroupSnapshot } from '../snapshot';
import { lagWarningsOf } from './lag';

/** The messages that arrive in a second, or that a consumer can handle in it. */
type Rate = (second: number) => number;
type Flow = readonly [arriving: Rate, handled: Rate];

const steady = (rate: number) => () => rate;
const batches = (count: number, everySeconds: number) => (second: number) => (second % everySeconds === 0 ? count : 0);
const burst = (count: number, at: number, rest: Rate) => (second: number) => rest(second) + (second === at ? count : 0);
const until = (end: number, before: number, after: number) => (second: number) => (second < end ? before : after);

function random(rate: number, seed: number): Rate {
  let state = seed * 7919;
  const arrives = (): boolean => {
    state = (state * 48_271) % 2_147_483_647;
    return state / 2_147_483_647 < rate / 20;
  };
  return () => Array.from({ length: 20 }, arrives).filter(Boolean).length;
}

/** What a broker reports about a queue, every 10 s for 20 minutes. */
function readingsOf([arriving, handled]: Flow, queueId: number): QueueProgress[] {
  const storedAt: number[] = [];
  const marks: { offset: number; count: number; age: number }[] = [];
  let end = 0;
  let position = 0;
  for (let second = 0; second <= 1200; second++) {
    end += arriving(second);
    while (storedAt.length < Math.floor(end)) storedAt.push(second);
    position = Math.min(storedAt.length, position + handled(second));
    const offset = Math.floor(position);
    const age = second - (storedAt[offset] ?? second);
    if (second % 10 === 0) marks.push({ offset, count: storedAt.length - offset, age });
  }
  return marks.map(({ offset, count, age }, at) => {
    const history = marks.slice(Math.max(0, at - 90), at + 1);
    const trend = {
      waiting: history.map((mark) => mark.count),
      consumed: offset - history[0]!.offset,
      ageMs: 1000 * age,
      olderByMs: 1000 * (age - history[0]!.age),
      wasOld: history.some((mark) => mark.age >= 60),
      spanMs: 10_000 * (history.length - 1),
    };
    const offsets = { consumerOffset: offset, pullOffset: offset, brokerOffset: offset + count };
    return { topic: 'orders', brokerName: 'a', queueId, lastTimestamp: 0, ...offsets, trend };
  });
}

/** @returns the seconds at which the warning begins and ends, and the members that it names */
function watch(flows: readonly Flow[], ownerOf = (queueId: number) => `member-${queueId}`) {
  const readings = flows.map(readingsOf);
  const changes: number[] = [];
  const named = new Set<unknown>();
  for (const at of readings[0]!.keys()) {
    const queues = readings.map((ofQueue) => ofQueue[at]!);
    const members = [...new Set(queues.map(({ queueId }) => ownerOf(queueId)))].map((clientId) => ({
      clientId,
      queues: queues.filter(({ queueId }) => ownerOf(queueId) === clientId),
    }));
    const group = { group: 'billing', connection: { subscriptionTable: {} }, queues, members };
    const [found] = lagWarningsOf(group as unknown as GroupSnapshot);
    if (found !== undefined) named.add(found.values['members']);
    if ((found !== undefined) !== (changes.length % 2 === 1)) changes.push(at * 10);
  }
  return { changes, named: [...named] };
}

const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8];

it.each<[string, Flow, number]>([
  ['a consumer that handles a tenth', [steady(10), steady(1)], 70],
  ['batches every 30 s', [batches(100, 30), steady(1)], 70],
  ['batches every 45 s', [batches(100, 45), steady(1)], 100],
  ['batches every minute', [batches(200, 60), steady(1)], 120],
  ['batches that are a little too large', [batches(80, 60), steady(1)], 200],
  ['batches every five minutes', [batches(600, 300), steady(1)], 600],
  ['a constant backlog whose oldest message keeps ageing', [burst(3000, 0, steady(1 / 3)), steady(1 / 3)], 240],
  ['a consumer that slows down while it catches up', [burst(3000, 0, steady(2)), until(300, 5, 1)], 420],
  ...SEEDS.map((seed): [string, Flow, number] => [`random arrivals ${seed}`, [random(2.4, seed), steady(2)], 600]),
])('warns without interruption of %s', (_, flow, latestSecond) => {
  const { changes } = watch([flow]);
  expect(changes).toHaveLength(1);
  expect(changes[0]).toBeLessThanOrEqual(latestSecond);
});

it.each<[string, Flow]>([
  ['a consumer that keeps up', [steady(10), steady(11)]],
  ['a burst that takes hours', [burst(3000, 0, steady(0)), steady(1 / 3)]],
  ['a burst that lasts 50 s', [until(50, 50, 0), steady(5)]],
  ['two bursts', [burst(300, 0, burst(200, 80, steady(1))), steady(2.5)]],
  ['batches that are each finished in time', [batches(250, 300), steady(1)]],
  ['batches while a burst is worked off', [burst(2000, 0, batches(40, 60)), steady(1)]],
  ['a constant delay', [burst(100, 0, steady(1)), steady(1)]],
  ...SEEDS.map((seed): [string, Flow] => [`a slow recovery ${seed}`, [burst(600, 0, random(1.7, seed)), steady(2)]]),
])('does not warn of %s', (_, flow) => {
  expect(watch([flow]).changes).toEqual([]);
});

it.each<[string, Flow, number]>([
  ['the consumer has become faster', [steady(10), until(600, 1, 12)], 640],
  ['an import has ended', [until(75, 50, 0), steady(5)], 110],
  ['the batches have ended', [(second) => (second <= 600 ? batches(200, 60)(second) : 0), steady(1)], 720],
])('ends the warning when %s', (_, flow, latestSecond) => {
  const { changes } = watch([flow]);
  expect(changes).toHaveLength(2);
  expect(changes[1]).toBeLessThanOrEqual(latestSecond);
});

describe('a queue that falls behind while another is worked off faster', () => {
  const flows: Flow[] = [
    [burst(1500, 0, steady(1)), steady(1 / 3)],
    [burst(5000, 0, steady(1)), steady(4)],
  ];

  it('is reported if it has a member of its own', () => {
    expect(watch(flows)).toEqual({ changes: [60], named: ['member-0'] });
  });

  it('is not reported if one member works on both', () => {
    expect(watch(flows, () => 'only').changes).toEqual([]);
  });
});
