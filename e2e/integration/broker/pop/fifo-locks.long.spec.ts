import { RequestCode } from '@batonmq/remoting';
import { PopScenario, bodies } from '../../support/pop-scenario';

const FIFO = { order: true, maxMsgNums: 2, invisibleTime: 300_000 };

describe.each([
  ['stop', 1],
  ['kill', 1],
  ['switch', 2],
  ['kill', 2],
] as const)('after a %s of the master of %d', (how, brokers) => {
  it('a popped FIFO queue keeps its holder and its acks', async () => {
    const at = await PopScenario.start({}, brokers);
    for (const body of 'abcde') await at.send(body);
    await at.ack(...(await at.pop(FIFO)));
    const [c, d] = await at.pop(FIFO);
    await at.ack(d);
    await at.loseMaster(how);
    expect(await at.drain(3000, FIFO)).toEqual([]);
    await at.ack(c);
    expect(bodies(await at.pop(FIFO))).toEqual(['e']);
  });

  it('a queue lock keeps its holder until it expires', async () => {
    const at = await PopScenario.start({}, brokers);
    const mqSet = [{ topic: 'Orders', brokerName: 'broker-a', queueId: 0 }];
    const lock = async (consumerGroup: string, clientId: string): Promise<boolean> =>
      String((await at.ok(RequestCode.LOCK_BATCH_MQ, {}, { consumerGroup, clientId, mqSet })).body).includes('Orders');
    await lock('released', 'A');
    await at.ok(RequestCode.UNLOCK_BATCH_MQ, {}, { consumerGroup: 'released', clientId: 'A', mqSet });
    for (const group of ['renewed', 'abandoned']) await lock(group, 'A');
    await at.loseMaster(how);
    expect([await lock('released', 'B'), await lock('abandoned', 'B'), await lock('renewed', 'A')]).toEqual([
      true,
      false,
      true,
    ]);
    await at.pass(50_000);
    expect([await lock('abandoned', 'B'), await lock('renewed', 'A')]).toEqual([false, true]);
    await at.pass(11_000);
    expect([await lock('abandoned', 'B'), await lock('renewed', 'B')]).toEqual([true, false]);
  });
});

it('an isolated master delivers no FIFO message', async () => {
  const at = await PopScenario.start({}, 2);
  await at.pop(FIFO);
  await at.send('a');
  const { cluster } = at;
  const others = cluster.nodes.filter((node) => node !== cluster.master).map(({ name }) => name);
  cluster.partition([cluster.master?.name ?? ''], others);
  const header = { ...FIFO, topic: 'Orders', consumerGroup: 'billing', queueId: -1, pollTime: 0, initMode: 0 };
  expect((await at.invoke(RequestCode.POP_MESSAGE, header)).remark).toContain('the FIFO lock is not confirmed');
});
