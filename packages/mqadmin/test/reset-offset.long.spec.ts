import { Consumer, Producer } from '@batonmq/client';
import { startCluster, type LiveCluster } from '@batonmq/testing';
import { mqadmin } from './command-line';
import { virtual } from './virtual-machine';

jest.mock('@batonmq/host', () => ({
  ...jest.requireActual<object>('@batonmq/host'),
  nodeHost: () => virtual.host,
  freePorts: async (count: number) => virtual.freePorts(count),
}));

let mq: LiveCluster;
let producer: Producer;

async function run(line: string): Promise<{ code: number; text: string }> {
  const words = line.replaceAll('{broker}', (await mq.master()).address).split(' ');
  const { code, out, error } = await mqadmin(...words, '-n', mq.nameServers);
  return { code, text: out + error };
}

const offsets = async (): Promise<number[]> =>
  (await mq.admin.groups.offsetsIn('billing', 'orders')).queues.map(({ consumerOffset }) => consumerOffset);

let broadcaster: Consumer;
let laterIso: string;

beforeAll(
  virtual.run(async () => {
    mq = await startCluster({ brokers: 1 });
    await mq.createTopic('orders', 2);
    await run('updateSubGroup -c DefaultCluster -g billing');
    producer = new Producer({ nameServers: mq.nameServers });
    for (let number = 0; number < 20; number += 1) {
      if (number === 4) {
        await virtual.sleep(1000);
        laterIso = new Date(virtual.host.clock.wallMs()).toISOString();
      }
      await producer.send({ topic: 'orders', queueId: number % 2, body: String(number) });
    }
    broadcaster = new Consumer(
      { nameServers: mq.nameServers, group: 'caches', topic: 'orders', broadcast: true },
      () => {},
    );
    await broadcaster.start();
  }),
);
beforeEach(
  virtual.run(async () => {
    for (const queueId of [0, 1]) await run(`resetOffsetByTime -g billing -t orders -b {broker} -q ${queueId} -o 4`);
  }),
);
afterAll(
  virtual.run(async () => {
    await Promise.all([producer.stop(), broadcaster.stop()]);
    await mq.stop();
  }),
);

it.each([
  ['resetOffsetByTime -b broker-a -q 1 -o 5', 'replays 0 messages and skips up to 1', [4, 5]],
  ['resetOffsetByTime -b {broker} -q 0 -o 1 -s whatever', 'replays up to 3 messages and skips 0', [1, 4]],
  ['resetOffsetByTime -b {broker} -q 0 -s -1', 'replays 0 messages and skips up to 6', [10, 4]],
  ['resetOffsetByTime -b broker-a -s 0', 'replays up to 8 messages and skips 0', [0, 0]],
  ['resetOffsetByTime -s {later}', 'replays up to 4 messages and skips 0', [2, 2]],
  ['resetOffsetByTime -s -1', 'replays 0 messages and skips up to 12', [10, 10]],
  ['resetOffsetByTimeOld -s {later}', 'replays up to 4 messages and skips 0', [2, 2]],
  ['resetOffsetByTimeOld -s -1', 'replays 0 messages and skips up to 12', [10, 10]],
  ['skipAccumulatedMessage', 'replays 0 messages and skips up to 12', [10, 10]],
])(
  '%s %s',
  virtual.run(async (command, effect, expected) => {
    const line = `${command.replace('{later}', laterIso)} -g billing -t orders`;
    expect(await run(`${line} --dry-run`)).toEqual({ code: 0, text: expect.stringContaining(effect) });
    expect(await offsets()).toEqual([4, 4]);
    expect(await run(line)).toMatchObject({ code: 0 });
    expect(await offsets()).toEqual(expected);
  }),
);

it.each([
  ['-g billing -b {broker} -o 1 -s now', 2, 'needs -q'],
  ['-g billing -q 0 -o 1', 2, 'needs -b'],
  ['-g billing', 2, 'either -s'],
  ['-g billing -b {broker} -q 0 -o -1', 2, 'found -1'],
  ['-g billing -b {broker} -q -1 -o 1', 2, 'found -1'],
  ['-g billing -b {broker} -q 2 -o 1', 2, 'no queue 2'],
  ['-g billing -b {broker} -q 0 -o 11', 2, '0 to 10, not 11'],
  ['-g billing -s 1769846400', 2, 'seconds'],
  ['-g billing -s 2207-01-05', 2, 'in the future'],
  ['-g billing -s -3600000', 2, 'negative'],
  ['-g billing -b broker-z -q 0 -o 1', 3, 'no broker broker-z'],
  ['-g biling -s 0', 3, 'the group biling does not exist'],
  ['-g caches -s 0', 1, 'broadcast'],
])(
  'resetOffsetByTime %s is refused, also in a dry run',
  virtual.run(async (options, code, reason) => {
    const refusal = { code, text: expect.stringContaining(reason) };
    expect(await run(`resetOffsetByTime -t orders ${options} --dry-run`)).toEqual(refusal);
    expect(await run(`resetOffsetByTime -t orders ${options}`)).toEqual(refusal);
    expect(await offsets()).toEqual([4, 4]);
  }),
);

it.each([
  'resetOffsetByTimeOld -g billing -t orders -s',
  'printMsg -t orders -b',
  'printMsgByQueue -t orders -a broker-a -i 0 -e',
  'consumeMessage -t orders -s',
  'queryMsgByKey -t orders -k key -e',
  'queryMsgByUniqueKey -t orders -i id -s',
  'queryMsgTraceById -i id -b',
])(
  '%s refuses an impossible date',
  virtual.run(async (line) => {
    expect(await run(`${line} 2026-31-12`)).toEqual({ code: 2, text: expect.stringContaining('no such date') });
  }),
);
