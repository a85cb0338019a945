import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { ColdGroup, messagesOf } from './cold-group';

let cold: ColdGroup;

beforeEach(async () => {
  cold = await ColdGroup.start(2, { accessMessageInMemoryMaxRatio: '0' });
  await cold.all(20, () => cold.send('Orders', 0, {}));
  await cold.age();
});

/** Begins a request, and lets `intervene` run while its first load is held up. */
async function duringLoad<T>(request: () => Promise<T>, intervene: () => Promise<unknown>): Promise<T> {
  let endLoad: (() => void) | undefined;
  jest.spyOn(cold.broker.store.reads.loader, 'load').mockImplementationOnce(
    () =>
      new Promise((resolve) => {
        endLoad = resolve;
      }),
  );
  const response = request();
  await cold.cluster.until('the load', 1000, () => endLoad !== undefined);
  await cold.run(intervene());
  endLoad?.();
  return cold.run(response);
}

const resetTo = (offset: number) => () =>
  cold.invoke(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, { topic: 'Orders', group: 'billing', queueId: 0, offset });

it('a pull does not commit its offset again over a reset', async () => {
  await duringLoad(() => cold.pull(0, 10, { sysFlag: 5, commitOffset: 10 }), resetTo(3));
  expect(cold.broker.core.offsets.query('Orders', 'billing', 0)).toBe(3);
});

it('a pop follows a reset', async () => {
  expect(messagesOf(await duringLoad(() => cold.pop(), resetTo(15)))[0]).toMatchObject({ queueOffset: 15 });
});

it('a pull learns that its messages have expired', async () => {
  await cold.age();
  const response = await duringLoad(
    () => cold.pull(0, 0),
    () => cold.broker.store.deleteExpired(),
  );
  expect(response).toMatchObject({ code: ResponseCode.PULL_OFFSET_MOVED, extFields: { nextBeginOffset: '20' } });
});

it('a pop takes nothing at a broker that is no longer master', async () => {
  const { cluster, group } = cold;
  const brokerId = cluster.brokerIdOf(group.slave.name);
  const header = { clusterName: 'DefaultCluster', brokerName: 'broker-a', brokerId, designateElect: true };
  const elect = async (): Promise<void> => {
    await cold.invoke(RequestCode.CONTROLLER_ELECT_MASTER, header, '', cluster.controllerAddress);
    await new Promise<void>((resolve) => cluster.world.after(1000, resolve));
  };
  expect(messagesOf(await duringLoad(() => cold.pop(), elect))).toEqual([]);
  expect(messagesOf(await cold.run(cold.pop()))[0]).toMatchObject({ queueOffset: 0 });
});

it('a consumer that pops rarely gets old messages, although another queue always has new ones', async () => {
  const queueIds = new Set<number>();
  for (let round = 0; round < 12; round++) {
    await cold.run(cold.send('Orders', 1, {}));
    await cold.evict();
    for (const { queueId } of messagesOf(await cold.run(cold.pop({ maxMsgNums: 1 })))) queueIds.add(queueId);
  }
  expect(queueIds).toEqual(new Set([0, 1]));
});
