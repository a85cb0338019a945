import type { Files } from '@batonmq/host';
import { decodeMessages } from '@batonmq/message';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { COMPACTED, Group, type BrokerNode } from '../support/replica-group';

/** From its next start, the node's file system ignores case and rejects `|`. */
function moveToWindows({ machine }: BrokerNode): void {
  const boot = machine.boot.bind(machine);
  machine.boot = () => {
    const host = boot();
    const real = host.files;
    const child = (parent: string, name: string): string =>
      `${parent}/${real.list(parent || '/').find((one) => one.toLowerCase() === name.toLowerCase()) ?? name}`;
    const resolve = (path: string): string => {
      if (path.includes('|')) throw new Error(`invalid file name: ${path}`);
      return path.split('/').filter(Boolean).reduce(child, '');
    };
    const files = Object.assign(Object.create(real) as Files, {
      hasWindowsNames: true,
      open: (path, mode) => real.open(resolve(path), mode),
      rename: (from, to) => real.rename(resolve(from), resolve(to)),
    } satisfies Partial<Files>);
    for (const name of ['stat', 'list', 'makeDirs', 'remove', 'removeTree', 'syncDir', 'readAll'] as const) {
      Object.assign(files, { [name]: (path: string) => real[name](resolve(path)) });
    }
    return { ...host, files };
  };
}

function bodiesAt({ service }: BrokerNode, topic: string): string[] {
  const { chunks } = service!.core.queues.getMessages(topic, 0, 0, 32, 1 << 20);
  return decodeMessages(Buffer.concat(chunks)).map(({ body }) => String(body));
}

it('a master rejects a topic that its file system cannot store, or cannot tell from another', async () => {
  const cluster = Group.cluster({}, { brokers: 1 });
  cluster.brokers.forEach(moveToWindows);
  const group = await Group.of(cluster);
  const settings = { readQueueNums: 1, writeQueueNums: 1, perm: 6 };
  const rejection = { code: ResponseCode.INVALID_PARAMETER, remark: expect.stringContaining('choose another name') };
  await group.send('orders');
  for (const topic of ['Orders', 'a|b', 'con', 'tbw102']) {
    expect(await group.trySend(topic, {})).toMatchObject(rejection);
    const header = { ...settings, topic, defaultTopic: 'TBW102' };
    expect(await group.invoke(RequestCode.UPDATE_AND_CREATE_TOPIC, header)).toMatchObject(rejection);
  }
  const list = JSON.stringify({ topicConfigList: ['twin', 'Twin'].map((topicName) => ({ ...settings, topicName })) });
  expect(await group.invoke(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, {}, list)).toMatchObject(rejection);

  await group.createTopic('orders', '', 2);
  await group.createTopic('console');
  await group.invoke(RequestCode.DELETE_TOPIC_IN_BROKER, { topic: 'orders' });
  await group.send('Orders');
  await cluster.world.run(3000);
  expect(group.store.log.isDamaged()).toBe(false);
});

it.each([
  ['ordinary', ''],
  ['batch', '+queue.type=BatchCQ'],
  ['compacted', COMPACTED],
])('a slave keeps the %s queues of such topics apart, and counts as damaged', async (_kind, attributes) => {
  const group = await Group.start({}, { brokers: 3 });
  const { cluster, slave } = group;
  const restart = async (): Promise<void> => {
    slave.kill();
    await group.inSync(2);
    slave.start();
    await group.inSync(3);
    await cluster.world.run(3000);
  };
  const remove = async (topic: string): Promise<void> => {
    expect(await group.invoke(RequestCode.DELETE_TOPIC_IN_BROKER, { topic })).toMatchObject({ code: 0 });
    await cluster.world.run(3000);
  };
  moveToWindows(slave);
  await restart();
  const topics = ['orders', 'Orders', 'ORDERS', 'a|b'];
  for (const topic of topics) {
    await group.createTopic(topic, attributes);
    await group.send(topic, 2, {}, { body: topic });
    await cluster.world.run(3000);
  }
  for (const topic of topics) expect(bodiesAt(slave, topic)).toEqual([topic, topic]);
  expect(group.store.log.isDamaged()).toBe(false);

  await remove('Orders');
  await restart();
  for (const topic of topics) expect(bodiesAt(slave, topic)).toEqual(topic === 'Orders' ? [] : [topic, topic]);
  const { body } = await group.invoke(RequestCode.GET_BROKER_RUNTIME_INFO, {}, '', slave.address);
  expect(JSON.parse(String(body)).table.misnamedTopics.split(', ').sort()).toEqual(['ORDERS', 'a|b']);
  expect(slave.service!.store.log.isDamaged()).toBe(true);

  group.master.kill();
  await group.inSync(2);
  expect(group.master.name).not.toBe(slave.name);
  for (const topic of ['ORDERS', 'a|b']) await remove(topic);
  expect(slave.service!.store.log.isDamaged()).toBe(false);
  expect(bodiesAt(slave, 'orders')).toEqual(['orders', 'orders']);
});
