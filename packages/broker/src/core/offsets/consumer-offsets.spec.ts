import { nodeHost, silentLog } from '@batonmq/host';
import { patched } from '../metadata/patch';
import type { TableFile } from '../metadata/tables';
import { jsonFragments } from '@batonmq/remoting/internals';
import { ConsumerOffsets } from './consumer-offsets';
import { OffsetTable } from './offset-table';

type Json = Record<string, unknown>;

const jsonOf = (offsets: ConsumerOffsets): Json => JSON.parse([...jsonFragments(offsets.content())].join('')) as Json;

describe('ConsumerOffsets', () => {
  const host = nodeHost(silentLog);
  let saved: Json | undefined;
  let writes = 0;
  let rejects = false;
  const fileOf = (read: () => Json | undefined): TableFile => ({
    holds: () => {},
    read,
    change: (patch) => {
      if (rejects) throw new Error('no space');
      saved = JSON.parse(JSON.stringify(patched(saved, patch))) as Json;
      writes += 1;
    },
  });
  const make = (): ConsumerOffsets =>
    new ConsumerOffsets(
      host,
      fileOf(() => saved),
    );

  beforeEach(() => {
    saved = undefined;
    writes = 0;
  });

  it('keeps a group whose name has an @ apart from one whose name is its end', () => {
    const offsets = make();
    offsets.commit('%LMQ%iot', '%LMQ%GID_x@@@device', 0, 20);
    offsets.commit('Orders', 'device', 0, 1);
    expect(offsets.groupsOf('%LMQ%iot')).toEqual(['%LMQ%GID_x@@@device']);
    expect(offsets.topicsOf('device')).toEqual(['Orders']);
  });

  it('accepts any commit, including a lower offset', () => {
    const offsets = make();
    offsets.commit('Orders', 'readers', 0, 9);
    offsets.commit('Orders', 'readers', 0, 4);
    expect(offsets.query('Orders', 'readers', 0)).toBe(4);
    expect(offsets.query('Orders', 'readers', 1)).toBeUndefined();
    expect(offsets.query('Orders', 'others', 0)).toBeUndefined();
  });

  it('saves changes once and reloads them', () => {
    const offsets = make();
    offsets.commit('%RETRY%readers', 'readers', 0, 9);
    offsets.saveIfChanged();
    offsets.commit('%RETRY%readers', 'readers', 0, 9);
    offsets.saveIfChanged();
    expect(writes).toBe(1);
    const again = make();
    again.load();
    expect(jsonOf(again)).toEqual(jsonOf(offsets));
    again.saveIfChanged();
    expect(writes).toBe(1);
  });

  it('retries a failed save', () => {
    const offsets = make();
    offsets.commit('Orders', 'readers', 0, 9);
    rejects = true;
    expect(() => offsets.saveIfChanged()).toThrow('no space');
    rejects = false;
    offsets.saveIfChanged();
    expect(writes).toBe(1);
  });

  it('stores LMQ offsets separately and migrates consumerOffset.json', () => {
    const offsets = make();
    offsets.commit('Orders', 'readers', 1, 9);
    offsets.saveIfChanged();
    const plain = saved;
    saved = undefined;
    const light = new ConsumerOffsets(
      host,
      fileOf(() => undefined),
      fileOf(() => plain),
    );
    light.load();
    light.commit('%LMQ%x', '%LMQ%g', 0, 4);
    light.commit('%LMQ%x', 'readers', 0, 5);
    expect(jsonOf(light)).toMatchObject({
      offsetTable: { 'Orders@readers': { 1: 9 }, '%LMQ%x@readers': { 0: 5 } },
      lmqOffsetTable: { '%LMQ%x@%LMQ%g': 4 },
    });
    light.saveIfChanged();
    const again = make();
    again.load();
    expect(again.query('%LMQ%x', '%LMQ%g', 0)).toBe(4);
    expect(again.query('Orders', 'readers', 1)).toBe(9);
  });

  it('can limit the LMQs that it lists, but never the topics', () => {
    const offsets = make();
    for (const topic of ['%LMQ%a', '%LMQ%b', '%LMQ%c', 'Orders']) offsets.commit(topic, 'g', 0, 1);
    expect([...offsets.all(2)].map(({ topic }) => topic)).toEqual(['%LMQ%a', '%LMQ%b', 'Orders']);
    expect([...offsets.all()]).toHaveLength(4);
  });

  it('keeps track of the groups of a lite topic', () => {
    const offsets = make();
    const topic = '%LMQ%$P$a';
    for (const group of ['g', 'h', 'i', 'g']) offsets.commit(topic, group, 0, 1);
    offsets.removeGroup('h');
    expect(offsets.groupsOf(topic)).toEqual(['g', 'i']);
    offsets.removeTopic(topic);
    expect([offsets.groupsOf(topic), offsets.size]).toEqual([[], 0]);
  });

  it('removes a topic or a group', () => {
    const offsets = make();
    for (const topic of ['A', 'B']) for (const group of ['g', 'h']) offsets.commit(topic, group, 0, 1);
    offsets.removeTopic('A');
    expect([offsets.groupsOf('A'), offsets.groupsOf('B')]).toEqual([[], ['g', 'h']]);
    offsets.removeGroup('h');
    expect([offsets.topicsOf('g'), offsets.topicsOf('h')]).toEqual([['B'], []]);
  });

  it('removes a topic without scanning the others', () => {
    const offsets = make();
    for (let at = 0; at < 1000; at += 1) offsets.commit(`t-${at}`, 'g', 0, 1);
    const keys = jest.spyOn(OffsetTable.prototype, 'keys');
    const has = jest.spyOn(OffsetTable.prototype, 'has');
    offsets.removeTopic('t-7');
    expect([keys.mock.calls.length, has.mock.calls.length]).toEqual([0, 0]);
    jest.restoreAllMocks();
    expect([offsets.query('t-7', 'g', 0), offsets.query('t-8', 'g', 0)]).toEqual([undefined, 1]);
  });

  // Known loss `offset-above-log`: what is written next would be skipped.
  it.each([
    ['above the end of the queue', 9, 5, 5],
    ['at the end', 5, 5, 5],
    ['below the end', 3, 5, 3],
    ['of an empty queue', 3, 0, 0],
    ['of a queue that is not known', 9, undefined, 9],
  ])('clamps an offset %s', (_what, offset, max, expected) => {
    const offsets = make();
    offsets.commit('Orders', 'readers', 0, offset);
    offsets.clampTo((topic, queueId) => (topic === 'Orders' && queueId === 0 ? max : 0));
    expect(offsets.query('Orders', 'readers', 0)).toBe(expected);
  });
});
