import { Producer } from '@batonmq/client';
import { startCluster } from '@batonmq/testing';
import { mqadmin } from './command-line';
import { virtual } from './virtual-machine';

jest.mock('@batonmq/host', () => ({
  ...jest.requireActual<object>('@batonmq/host'),
  nodeHost: () => virtual.host,
  freePorts: async (count: number) => virtual.freePorts(count),
}));

it(
  'prints any number of messages',
  virtual.run(async () => {
    const mq = await startCluster();
    await mq.createTopic('orders', 1);
    const producer = new Producer({ nameServers: mq.nameServers });
    const batch = Array.from({ length: 1001 }, () => ({ topic: 'orders', tags: 'new', body: 'a book' }));
    for (let round = 0; round < 10; round++) await producer.sendBatch(batch);
    const run = async (line: string) => (await mqadmin(...line.split(' '), '-t', 'orders', '-n', mq.nameServers)).out;

    expect((await run('printMsg')).match(/BODY: a book\n/g)).toHaveLength(10_010);
    expect(JSON.parse(await run('consumeMessage -c 20000 --json'))).toHaveLength(10_010);
    const [counts, ...lines] = (await run('printMsgByQueue -a broker-a -i 0 -f true -p true')).trimEnd().split('\n');
    expect(counts).toMatch(/^Tag: new +Count: 10010$/);
    expect(lines).toHaveLength(10_010);
    await producer.stop();
    await mq.stop();
  }),
);
