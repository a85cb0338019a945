import { pair, parseOffsetMessageId } from '@batonmq/message';
import { RequestCode, ResponseCode, type ExtFields } from '@batonmq/remoting';
import type { SimulatedCluster } from '@batonmq/testing';
import { allowErrorLogs } from '../support/error-logs';
import { RawClient, bodiesOf, settle, startOrders, switchMaster } from '../support/raw-client';

const HALF = pair('TRAN_MSG', 'true') + pair('PGROUP', 'shop');
const TIMER = pair('TIMER_DELAY_SEC', '10');
const WEEK_MS = 7 * 86_400_000;

let cluster: SimulatedCluster;
let client: RawClient;
async function start(properties: Record<string, string> = {}): Promise<void> {
  cluster = await startOrders(properties);
  client = new RawClient(cluster);
}
const codeOf = async (code: number, header: ExtFields, body?: string): Promise<number> =>
  (await settle(cluster, client.invoke(code, header, body))).code;
const commit = ({ msgId = '', queueOffset }: ExtFields): Promise<number> =>
  codeOf(RequestCode.END_TRANSACTION, {
    producerGroup: 'shop',
    tranStateTableOffset: queueOffset,
    commitLogOffset: String(parseOffsetMessageId(String(msgId)).physicalOffset),
    commitOrRollback: '8',
    msgId: 'reused',
  });

describe.each([
  ['timer', TIMER],
  ['delayed', pair('DELAY', '3')],
  ['half', HALF],
])('a %s message', (kind, properties) => {
  it('is deleted with its topic', async () => {
    await start();
    const old = await client.send('old', properties);
    expect(await codeOf(RequestCode.DELETE_TOPIC_IN_BROKER, { topic: 'Orders' })).toBe(0);
    await cluster.world.run(1000);
    await cluster.createTopic('Orders', 1);
    const fresh = await client.send('new', properties);
    await switchMaster(cluster);
    if (kind === 'half') expect([await commit(old), await commit(fresh)]).toEqual([ResponseCode.TOPIC_NOT_EXIST, 0]);
    await cluster.world.run(12_000);
    expect(bodiesOf(await client.pull(0))).toEqual(['new']);
  });

  it.each([
    ['keeps its expired log file on every replica until it is delivered', 'false'],
    ['outlives an expired retention in a group that keeps files', 'true'],
  ])('%s', async (_, keepFilesInNewGroup) => {
    await start({ fileReservedTime: '0', mappedFileSizeCommitLog: '65536', keepFilesInNewGroup });
    const logStarts = async (): Promise<number[]> => {
      const stores = cluster.brokers.flatMap(({ service }) => service?.store ?? []);
      await settle(cluster, Promise.all(stores.map((store) => store.deleteExpired())));
      return stores.map(({ log }) => log.minOffset());
    };
    const receipt = await client.send('waiting', properties);
    for (let i = 0; i < 30; i++) await client.send('x'.repeat(8000), '', { b: 'Filler' });
    await cluster.world.run(7000);
    // Moving an expired half message would discard it.
    expect(Math.max(...(await logStarts())) > 0).toBe(keepFilesInNewGroup === 'true' && kind !== 'half');
    await switchMaster(cluster);
    if (kind === 'half') expect(await commit(receipt)).toBe(0);
    await cluster.world.run(25_000);
    expect(bodiesOf(await client.pull(0))).toEqual(['waiting']);
    expect(await logStarts()).not.toContain(0);
  });
});

it('checks transactions from before, during and after a clock that was ahead', async () => {
  allowErrorLogs(/clock/);
  await start({ transactionCheckInterval: '2000' });
  await client.send('before', HALF);
  cluster.master?.machine.shiftWallClock(WEEK_MS);
  await client.send('during', HALF);
  await cluster.world.run(3000);
  cluster.master?.machine.shiftWallClock(-WEEK_MS);
  await switchMaster(cluster);
  await client.send('after', HALF);
  const checked = new Set<string>();
  client.remoting.handle(RequestCode.CHECK_TRANSACTION_STATE, (check) => void checked.add(String(bodiesOf(check))));
  await codeOf(RequestCode.HEART_BEAT, {}, JSON.stringify({ clientID: 'c', producerDataSet: [{ groupName: 'shop' }] }));
  await cluster.world.run(10_000);
  expect([...checked].sort()).toEqual(['after', 'before', 'during']);
});

it('fails a recall that is not replicated in time', async () => {
  await start();
  const { recallHandle } = await client.send('timed', TIMER);
  expect(await codeOf(RequestCode.UPDATE_BROKER_CONFIG, {}, 'slaveTimeout=100')).toBe(0);
  await cluster.world.run(2000);
  const slaves = cluster.brokers.filter((one) => one !== cluster.master).map(({ name }) => name);
  cluster.partition([cluster.master?.name ?? ''], slaves);
  expect(await codeOf(RequestCode.RECALL_MESSAGE, { topic: 'Orders', recallHandle })).toBe(ResponseCode.SYSTEM_ERROR);
});

it('confirms a recall only if it takes effect, while the clock is behind', async () => {
  allowErrorLogs(/clock/);
  await start();
  cluster.master?.machine.shiftWallClock(-30_000);
  const { recallHandle } = await client.send('timed', TIMER);
  await cluster.world.run(1500);
  const code = await codeOf(RequestCode.RECALL_MESSAGE, { topic: 'Orders', recallHandle });
  await cluster.world.run(12_000);
  expect(bodiesOf(await client.pull(0))).toEqual(code === 0 ? [] : ['timed']);
});

it('honors a recall on a master that has no timer checkpoint', async () => {
  await start({ timerStopEnqueue: 'true' });
  const { recallHandle } = await client.send('recalled', TIMER);
  await client.send('kept', TIMER);
  expect(await codeOf(RequestCode.RECALL_MESSAGE, { topic: 'Orders', recallHandle })).toBe(0);
  for (const node of cluster.brokers) node.kill();
  await cluster.world.run(25_000);
  for (const node of cluster.brokers) node.start();
  await cluster.until('a master', 60_000, () => cluster.master !== undefined && cluster.isComplete());
  await codeOf(RequestCode.UPDATE_BROKER_CONFIG, {}, 'timerStopEnqueue=false');
  await cluster.world.run(3000);
  expect(bodiesOf(await client.pull(0))).toEqual(['kept']);
});
