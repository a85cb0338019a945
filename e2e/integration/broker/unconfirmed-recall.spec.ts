import { pair } from '@batonmq/message';
import { RequestCode } from '@batonmq/remoting';
import type { SimulatedCluster } from '@batonmq/testing';
import { allowErrorLogs } from '../support/error-logs';
import { RawClient, bodiesOf, settle, startOrders } from '../support/raw-client';

const HOUR_MS = 3_600_000;

let cluster: SimulatedCluster;
let client: RawClient;
async function start(properties: Record<string, string> = {}): Promise<void> {
  cluster = await startOrders({ timerPrecisionMs: '100', ...properties });
  client = new RawClient(cluster);
}
const sendTimer = async (body: string, seconds: number): Promise<string | undefined> =>
  (await client.send(body, pair('TIMER_DELAY_SEC', String(seconds))))['recallHandle']?.toString();
const recall = (recallHandle: string | undefined) =>
  client.invoke(RequestCode.RECALL_MESSAGE, { topic: 'Orders', recallHandle });
const shiftClock = (ms: number): void => cluster.master?.machine.shiftWallClock(ms);
function pauseSlaves(ms: number): void {
  for (const broker of cluster.brokers) if (broker !== cluster.master) broker.machine.freeze(ms);
}
async function delivered(): Promise<string[]> {
  await cluster.world.run(10_000);
  return bodiesOf(await client.pull(0));
}

describe('a recall that is still waiting for the slaves', () => {
  it('cancels a message that falls due meanwhile', async () => {
    await start();
    const handle = await sendTimer('recalled', 4);
    await sendTimer('kept', 4);
    await cluster.world.run(3600);
    pauseSlaves(900);
    expect(await settle(cluster, recall(handle))).toMatchObject({ code: 0 });
    expect(await delivered()).toEqual(['kept']);
  });

  it('cancels a message that falls due because the clock jumps', async () => {
    allowErrorLogs(/clock/);
    await start();
    const handle = await sendTimer('recalled', 60);
    await sendTimer('kept', 60);
    await cluster.world.run(1500);
    pauseSlaves(900);
    const response = recall(handle);
    await cluster.world.run(100);
    shiftClock(HOUR_MS);
    expect(await settle(cluster, response)).toMatchObject({ code: 0 });
    expect(await delivered()).toEqual(['kept']);
  });

  it('cancels a message that was stored while the clock was ahead', async () => {
    allowErrorLogs(/clock/);
    await start();
    shiftClock(HOUR_MS);
    const handle = await sendTimer('recalled', 3);
    await sendTimer('kept', 3);
    await cluster.world.run(200);
    shiftClock(-HOUR_MS);
    await cluster.world.run(2600);
    pauseSlaves(900);
    expect(await settle(cluster, recall(handle))).toMatchObject({ code: 0 });
    expect(await delivered()).toEqual(['kept']);
  });
});

it('rejects the recall of a message whose early delivery is still waiting for the slaves', async () => {
  allowErrorLogs(/clock/);
  await start();
  shiftClock(HOUR_MS);
  const handle = await sendTimer('early', 3);
  await cluster.world.run(200);
  shiftClock(-HOUR_MS);
  await cluster.world.run(2600);
  pauseSlaves(900);
  await cluster.world.run(700);
  expect(await settle(cluster, recall(handle))).not.toMatchObject({ code: 0 });
  expect(await delivered()).toEqual(['early']);
});

it('keeps a message cancelled while the rolled copy of its marker is waiting for the slaves', async () => {
  allowErrorLogs(/clock/);
  await start({ timerPrecisionMs: '1000', timerRollWindowSlot: '600' });
  const handle = await sendTimer('recalled', 1000);
  await sendTimer('kept', 1000);
  await cluster.world.run(30_000);
  expect(await settle(cluster, recall(handle))).toMatchObject({ code: 0 });
  // The messages are rolled after 600 s, and the marker 30 s later.
  shiftClock(580_000);
  await cluster.world.run(2000);
  pauseSlaves(900);
  shiftClock(HOUR_MS);
  expect(await delivered()).toEqual(['kept']);
});

it('recalls a message while `timerStopEnqueue` is set', async () => {
  await start();
  const handle = await sendTimer('recalled', 3);
  await sendTimer('kept', 3);
  await cluster.world.run(1500);
  const update = client.invoke(RequestCode.UPDATE_BROKER_CONFIG, {}, 'timerStopEnqueue=true');
  expect(await settle(cluster, update)).toMatchObject({ code: 0 });
  expect(await settle(cluster, recall(handle))).toMatchObject({ code: 0 });
  expect(await delivered()).toEqual(['kept']);
});

it.each(['before', 'after'])(
  'needs no key index to cancel a message %s a clock that was ahead is corrected',
  async (when) => {
    allowErrorLogs(/clock/);
    await start({ messageIndexEnable: 'false' });
    shiftClock(HOUR_MS);
    const handle = await sendTimer('recalled', 3);
    await sendTimer('kept', 3);
    if (when === 'before') expect(await settle(cluster, recall(handle))).toMatchObject({ code: 0 });
    await cluster.world.run(200);
    shiftClock(-HOUR_MS);
    await cluster.world.run(500);
    if (when === 'after') expect(await settle(cluster, recall(handle))).toMatchObject({ code: 0 });
    expect(await delivered()).toEqual(['kept']);
  },
);

describe('without a key index, the recall of a message that a wrong clock has delivered fails', () => {
  beforeEach(async () => {
    allowErrorLogs(/clock/);
    await start({ messageIndexEnable: 'false' });
  });

  it('if the clock jumped past its slot', async () => {
    const handle = await sendTimer('early', 60);
    for (const stepMs of [HOUR_MS, -HOUR_MS]) {
      shiftClock(stepMs);
      await cluster.world.run(1000);
    }
    // A later delivery must not hide how far the clock had got.
    await sendTimer('later', 1);
    expect(await delivered()).toEqual(['early', 'later']);
    expect(await settle(cluster, recall(handle))).not.toMatchObject({ code: 0 });
  });

  it('if it was stored while the clock was ahead', async () => {
    shiftClock(HOUR_MS);
    const handle = await sendTimer('early', 3);
    shiftClock(-HOUR_MS);
    expect(await delivered()).toEqual(['early']);
    expect(await settle(cluster, recall(handle))).not.toMatchObject({ code: 0 });
  });
});
