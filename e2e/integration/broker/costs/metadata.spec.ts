import { Producer } from '@batonmq/client';
import type { Broker } from '@batonmq/broker';
import type { Host } from '@batonmq/host';
import { RemotingClient, RequestCode, writeJson } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';

/** Counts disk operations outside the commit log, as a cost measure that does not depend on machine speed. */
class Work {
  /** Bytes written below `config`, except by checkpoints, whose rate is bounded however many changes there are. */
  bytes = 0;
  /** Blocking syncs of files and directories. */
  syncs: string[] = [];

  constructor({ files }: Host) {
    const open = files.open.bind(files);
    const syncDir = files.syncDir.bind(files);
    files.syncDir = (path) => {
      this.syncs.push(path);
      syncDir(path);
    };
    files.open = (path, mode) => {
      const file = open(path, mode);
      const writeSync = file.writeSync.bind(file);
      const datasyncSync = file.datasyncSync.bind(file);
      file.writeSync = (source, start, length, position) => {
        const isCheckpoint =
          /\.json\.(new|bak\.new|sum)$/.test(path) || /\{"(files|whole)":/.test(source.toString('latin1', 0, 40));
        if (path.includes('/config/') && !isCheckpoint) this.bytes += length;
        writeSync(source, start, length, position);
      };
      file.datasyncSync = () => {
        this.syncs.push(path);
        datasyncSync();
      };
      return file;
    };
  }

  restart(): void {
    this.bytes = 0;
    this.syncs = [];
  }
}

/** Measures the cost of metadata changes with `count` topics, groups and offsets. */
async function costsAt(count: number): Promise<Record<string, number>> {
  const cluster = new SimulatedCluster({ seed: 5, brokers: 2, controllers: 1 });
  const work = new Map<string, Work>();
  for (const node of cluster.brokers) node.onCreated((_broker: Broker, host) => work.set(node.name, new Work(host)));
  await cluster.start();
  const client = new RemotingClient(cluster.client('client'));
  const core = (name: string): Broker['core'] => cluster.brokers.find((one) => one.name === name)!.service!.core;
  const { name: master, address } = cluster.master!;
  const [slave = ''] = [...work.keys()].filter((name) => name !== master);
  const { topics, groups, offsets, limits } = core(master);
  const sample = topics.get('TBW102')!;
  const names = Array.from({ length: count }, (_, index) => `name-${index}`);
  for (const topicName of names) topics.put({ ...sample, topicName });
  for (const name of names) {
    groups.find(name, limits.of());
    for (let queue = 0; queue < 10; queue += 1) offsets.commit(name, name, queue, 0);
  }
  const last = `name-${count - 1}`;
  const hasAll = ({ topics: copy, offsets: progress }: Broker['core']): boolean =>
    copy.size === topics.size && progress.query(last, last, 9) === 0;
  await cluster.until('the slave has everything', 60_000, () => hasAll(core(slave)));
  // Wait until the metadata is checkpointed to RocketMQ's files.
  await cluster.world.run(6000);
  const costs: Record<string, number> = {};
  const measure = async (what: string, change: () => Promise<unknown>): Promise<void> => {
    for (const one of work.values()) one.restart();
    let done = false;
    void change().then(() => {
      done = true;
    });
    await cluster.until(what, 60_000, () => done);
    // Offsets are saved every 5 s, and slaves copy them every second.
    await cluster.world.run(6000);
    costs[what] = Math.max(...[...work.values()].map(({ bytes }) => bytes));
  };
  const invoke = async (code: number, header: Record<string, string>, body?: object): Promise<void> => {
    const request = { code, header, ...(body && { body: writeJson(body) }) };
    expect((await client.invoke(address, request, 5000)).code).toBe(0);
  };
  const queues = { readQueueNums: '4', writeQueueNums: '4', perm: '6', topicFilterType: 'SINGLE_TAG', order: 'false' };
  await measure('one more topic', () =>
    invoke(RequestCode.UPDATE_AND_CREATE_TOPIC, {
      topic: 'more',
      defaultTopic: 'TBW102',
      topicSysFlag: '0',
      ...queues,
    }),
  );
  await measure('a heartbeat with a new group', () =>
    invoke(
      RequestCode.HEART_BEAT,
      {},
      {
        clientID: 'c',
        consumerDataSet: [{ groupName: 'newcomers', subscriptionDataSet: [{ topic: 'more', subString: '*' }] }],
      },
    ),
  );
  offsets.commit('name-1', 'name-1', 1, 7);
  await measure('a committed offset', () => Promise.resolve());
  // That offset is past the end of its queue, so a new master would have to lower it on disk.
  offsets.commit('name-1', 'name-1', 1, 0);
  await cluster.world.run(6000);
  const producer = new Producer({ host: cluster.client('producer'), nameServers: cluster.namesrvAddress });
  const send = async (what: string): Promise<void> => {
    let sent = false;
    void producer.send({ topic: 'more', body: Buffer.from('x') }).then(() => {
      sent = true;
    });
    await cluster.until(what, 60_000, () => sent);
  };
  await send('a message');
  for (const one of work.values()) one.restart();
  cluster.kill(master);
  await send('a message to the next master');
  const { syncs, bytes } = work.get(slave)!;
  // The epoch file and its directory; its .bak copy is not synced.
  expect(syncs.map((path) => path.split('/').at(-1)?.split('.')[0])).toEqual(['epochFileCheckpoint', 'store']);
  expect(bytes).toBe(0);
  return costs;
}

it('the cost of a change does not depend on table size, and a failover writes only the epoch file', async () => {
  const few = await costsAt(5);
  const many = await costsAt(300);
  for (const [what, bytes] of Object.entries(many)) {
    // The journal is written twice.
    expect([what, bytes < 2 * 1050]).toEqual([what, true]);
    // Allow for longer numbers, and for a slave receiving a change in two deltas.
    expect([what, bytes - (few[what] ?? 0) < 2 * 100]).toEqual([what, true]);
  }
});
