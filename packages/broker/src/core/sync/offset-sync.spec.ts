import type { ExtFields, RemotingCommand } from '@batonmq/remoting';
import { memoryTables } from '../../../test/memory-tables';
import { ConsumerOffsets } from '../offsets/consumer-offsets';
import { bodyOf, rowsOf } from './replicated-table';
import { copyOffsets, offsetsSince } from './offset-sync';
import { PageRequest } from './sync-headers';

function replica(): ConsumerOffsets {
  const { host, tables } = memoryTables();
  return new ConsumerOffsets(host, tables.file('consumerOffset.json'));
}

/** @returns the number of rows sent; undefined if the copy was discarded */
async function copy(master: ConsumerOffsets, slave: ConsumerOffsets, slaveGeneration = '1', afterPage = () => {}) {
  let rows = 0;
  const fetch = async (_code: number, fields: ExtFields = {}): Promise<RemotingCommand> => {
    const { header, body } = offsetsSince(master, PageRequest.decode(fields).since ?? '', {
      generation: '1',
      position: 0,
      logEnd: 0,
    });
    afterPage();
    const response = { extFields: header, body } as RemotingCommand;
    rows += rowsOf(bodyOf(response), 'offsetTable').length;
    return response;
  };
  const session = { fetch, checkOpen() {} };
  const whenLogReaches = () => Promise.resolve();
  const changes = {
    generation: () => slaveGeneration,
    isPast: () => Promise.resolve(slaveGeneration === 'reset'),
    isChangedSince: (_position: number, topic: string, _group: string, queueId: number) =>
      topic === 'Reset' && queueId === 0,
  };
  return (await copyOffsets(session, slave, changes, whenLogReaches)) ? rows : undefined;
}

it('copies all offsets once, then only changes, also after a failover', async () => {
  const a = replica();
  const b = replica();
  const c = replica();
  for (let at = 0; at < 2500; at += 1) a.commit(`topic-${at}`, 'billing', 0, at);
  expect([await copy(a, b), await copy(a, c)]).toEqual([2500, 2500]);
  a.commit('topic-1', 'billing', 0, 99);
  expect([await copy(a, b), await copy(a, b)]).toEqual([1, 0]);
  b.enterEpoch(2);
  expect([await copy(b, c), await copy(b, a), c.query('topic-1', 'billing', 0)]).toEqual([1, 0, 99]);
});

it('discards offsets from the other side of a reset or deletion, and fetches them again', async () => {
  const master = replica();
  const slave = replica();
  master.commit('Orders', 'billing', 0, 20);
  expect([await copy(master, slave, '2'), slave.query('Orders', 'billing', 0)]).toEqual([undefined, undefined]);
  expect([await copy(master, slave), slave.query('Orders', 'billing', 0)]).toEqual([1, 20]);
});

it('limits rows and pages, however many queues there are', () => {
  const master = replica();
  const slave = replica();
  for (const topic of ['a', 'b']) {
    for (let queueId = 0; queueId <= 131_072; queueId += 1) master.commit(topic, 'billing', queueId, 1);
  }
  expect([master.query('a', 'billing', 131_071), master.query('a', 'billing', 131_072)]).toEqual([1, undefined]);
  expect(master.share.deltaSince(slave.share.token, 500)).toMatchObject({ keys: ['a@billing'], more: true });
});

it('drops only the offsets that a later reset has changed', async () => {
  const master = replica();
  const slave = replica();
  const queues = [
    ['Reset', 0],
    ['Reset', 1],
    ['Orders', 0],
  ] as const;
  for (const [topic, queueId] of queues) master.commit(topic, 'billing', queueId, 20);
  await copy(master, slave, 'reset');
  expect(queues.map(([topic, queueId]) => slave.query(topic, 'billing', queueId))).toEqual([undefined, 20, 20]);
});

it('completes a copy, with all busy offsets, while wide rows change faster than they are copied', async () => {
  const master = replica();
  const slave = replica();
  const wide = Array.from({ length: 300 }, (_, at) => `wide-${at}`);
  for (const topic of wide) for (let queueId = 0; queueId < 257; queueId += 1) master.commit(topic, 'g', queueId, 0);
  let pages = 0;
  const change = (): void => {
    pages += 1;
    if (pages > 10) throw new Error('the copy does not end');
    for (const topic of [...wide, 'Orders']) master.commit(topic, 'g', 0, pages);
  };
  change();
  await copy(master, slave, '1', change);
  expect(slave.query('Orders', 'g', 0)).toBeGreaterThan(0);
});
