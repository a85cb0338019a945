import type { Broker } from '@batonmq/broker';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import type { SimulatedNode } from '@batonmq/testing';
import { allowErrorLogs } from '../../support/error-logs';
import { ColdGroup, messagesOf } from './cold-group';

const HOUR_MS = 3_600_000;
const FILE_BYTES = 64 << 10;
const KEYS = { mappedFileSizeCommitLog: String(FILE_BYTES), fileReservedTime: '72' };

const storeOf = (node: SimulatedNode<Broker>) => node.service!.store;
const firstFileOf = (node: SimulatedNode<Broker>): number => storeOf(node).log.minOffset() / FILE_BYTES;

/** Sends one message per commit log file. */
async function fill(cold: ColdGroup, files: number): Promise<void> {
  for (let file = 0; file < files; file++) await cold.run(cold.send('Orders', 0, {}, 0, 'x'.repeat(50_000)));
}

async function stop(cold: ColdGroup, node: SimulatedNode<Broker>): Promise<void> {
  void node.stop();
  await cold.cluster.until('the stop', 60_000, () => !node.machine.running);
  await cold.group.inSync(1);
}

/** Another program uses this fraction of a disk. */
function occupy({ machine: { disk } }: SimulatedNode<Broker>, fraction: number): void {
  disk.foreignBytes = fraction * disk.capacityBytes;
}

/** Another program fills a disk until the broker has deleted its oldest files. */
async function loseFiles(cold: ColdGroup, node: SimulatedNode<Broker>, count: number): Promise<void> {
  const release = storeOf(node).retention.hold({ name: 'test', offset: () => count * FILE_BYTES });
  await cold.cluster.world.run(6000);
  occupy(node, 0.895);
  await cold.run(storeOf(node).deleteExpired());
  occupy(node, 0);
  release();
  await cold.cluster.world.run(2000);
  expect(firstFileOf(node)).toBe(count);
}

describe('a replica that has deleted unexpired files', () => {
  let cold: ColdGroup;
  const commit = (commitOffset: number) => {
    const header = { consumerGroup: 'billing', topic: 'Orders', queueId: 0, commitOffset };
    return cold.run(cold.invoke(RequestCode.UPDATE_CONSUMER_OFFSET, header));
  };
  const electSlave = (allowMissingFiles = false) => {
    const { brokerClusterName, brokerName } = cold.broker.core.config;
    const id = cold.cluster.brokerIdOf(cold.group.slave.name)!;
    return cold.run(cold.admin.controllers.elect(brokerClusterName, brokerName, id, false, { allowMissingFiles }));
  };
  const stopRisks = ({ address } = cold.group.master, allowMissingFiles = false) =>
    cold.run(cold.admin.stopRisks(address, { allowMissingFiles }));
  const warnings = async () =>
    (await cold.run(cold.admin.doctor({ gracePeriodMs: 0 }))).warnings.filter(({ kind }) => kind === 'missing-files');

  beforeEach(async () => {
    cold = await ColdGroup.start(1, { ...KEYS, cleanFileForciblyEnable: 'true', keepFilesInNewGroup: 'false' });
    await commit(0);
  });

  it('replaces a master with pending and unread messages in them only with the flag', async () => {
    allowErrorLogs(/deleting a commit log file with pending messages/);
    await cold.run(cold.send('Orders', 0, { TIMER_DELAY_SEC: 3600 }));
    await fill(cold, 6);
    await loseFiles(cold, cold.group.slave, 2);
    const named = 'with pending timer messages, 2 unread messages of group billing in Orders;';

    expect(await warnings()).toMatchObject([{ values: { address: cold.group.slave.address, count: 2 } }]);
    await expect(electSlave()).rejects.toThrow(named);
    expect(await stopRisks()).toEqual([{ kind: 'files', text: expect.stringContaining(named) }]);
    expect(await stopRisks(cold.group.slave)).toEqual([]);
    expect(await stopRisks(cold.group.master, true)).toEqual([]);
    await electSlave(true);
  });

  it('is refused for the unread messages of a lite group', async () => {
    await cold.group.createTopic('Replies', '+message.type=LITE');
    const attributes = { '+lite.bind.topic': 'Replies', '+lite.sub.wildcard': 'true' };
    await cold.run(cold.admin.groups.save(cold.group.master.address, { groupName: 'gateway', attributes }));
    await cold.run(cold.send('Replies', 0, { __LITE_TOPIC: 'session' }));
    await fill(cold, 3);
    await loseFiles(cold, cold.group.slave, 1);
    await expect(electSlave()).rejects.toThrow('1 unread message of group gateway in Replies');
  });

  it('is refused for dead letters, until they are redriven', async () => {
    await fill(cold, 1);
    const offset = cold.broker.store.logOffsetOf('Orders', 0, 0);
    await cold.run(cold.invoke(RequestCode.CONSUMER_SEND_MSG_BACK, { group: 'billing', offset, delayLevel: -1 }));
    await fill(cold, 3);
    await commit(4);
    await loseFiles(cold, cold.group.slave, 3);
    await expect(electSlave()).rejects.toThrow('with 1 unread message of group billing in %DLQ%billing;');

    await cold.run(cold.admin.deadLetters.redrive('billing', { topic: 'Orders' }));
    await electSlave();
  });

  it('is refused by a master that once deleted for space, but is not about to do so again', async () => {
    await fill(cold, 8);
    await loseFiles(cold, cold.group.slave, 6);
    await loseFiles(cold, cold.group.master, 1);
    occupy(cold.group.master, 0.77);
    await expect(electSlave()).rejects.toThrow('5 unread messages');
  });

  it('is not compared with a replica that has left the SyncStateSet', async () => {
    const { master, slave } = cold.group;
    await fill(cold, 6);
    cold.cluster.partition([master.name], [slave.name]);
    void cold.send('Orders', 0, {});
    await cold.group.inSync(1);
    await loseFiles(cold, master, 4);
    expect(await warnings()).toEqual([]);
    expect(await stopRisks(slave)).toEqual([]);
  });

  it('is only reported once those files are consumed', async () => {
    await fill(cold, 6);
    await loseFiles(cold, cold.group.slave, 4);
    await commit(4);
    expect(await warnings()).toHaveLength(1);
    expect(await stopRisks()).toEqual([]);
    await electSlave();
  });

  it.each<[string, () => Promise<unknown>]>([
    ['the master deletes for space too', () => loseFiles(cold, cold.group.master, 2)],
    ['it has been refilled', () => cold.group.replaceDisk().then(() => cold.group.inSync(2))],
    ['the files have expired', async () => cold.broker.store.reconfigure({ fileReservedTime: 0 })],
  ])('meets no objection if %s', async (_, change) => {
    await fill(cold, 6);
    await loseFiles(cold, cold.group.slave, 4);
    await change();
    expect(await warnings()).toEqual([]);
    expect(await stopRisks()).toEqual([]);
    await electSlave();
  });
});

describe('the files that a slave copies', () => {
  const shiftClocks = (cold: ColdGroup, hours: number): void => {
    for (const { machine } of cold.cluster.brokers) machine.shiftWallClock(hours * HOUR_MS);
  };

  it('expire with their originals after a catch-up', async () => {
    const cold = await ColdGroup.start(1, KEYS);
    await fill(cold, 4);
    shiftClocks(cold, 70);
    await fill(cold, 2);
    await cold.group.replaceDisk();
    await cold.group.inSync(2);
    await cold.cluster.world.run(6000);

    shiftClocks(cold, 3);
    for (const node of cold.cluster.brokers) await cold.run(storeOf(node).deleteExpired());
    expect(cold.cluster.brokers.map(firstFileOf)).toEqual([3, 3]);
  });

  it("are not aged by the master's clock while it is in sync", async () => {
    const cold = await ColdGroup.start(1, KEYS);
    const { slave } = cold.group;
    slave.machine.shiftWallClock(100 * HOUR_MS);
    await fill(cold, 4);
    expect(await cold.run(storeOf(slave).deleteExpired())).toEqual({ deletedFiles: 0 });
  });

  it('are kept until the copy has ended, if the master has them', async () => {
    const slowCopy = { haFlowControlEnable: 'true', maxHaTransferByteInSecond: '32768' };
    const cold = await ColdGroup.start(1, { ...KEYS, ...slowCopy, fileReservedTime: '0' });
    const { slave } = cold.group;
    await stop(cold, slave);
    await fill(cold, 50);
    occupy(slave, 0.77);
    slave.start();
    await cold.cluster.world.run(75_000);
    expect(storeOf(slave).log.maxOffset()).toBeLessThan(cold.broker.store.log.maxOffset());
    expect(firstFileOf(slave)).toBe(0);
    await cold.cluster.until('the expiry', 90_000, () => firstFileOf(slave) > 0);
  });

  it('cost no older file if its clock is wrong at the start', async () => {
    const cold = await ColdGroup.start(1, KEYS);
    const { slave } = cold.group;
    await fill(cold, 4);
    await stop(cold, slave);
    await fill(cold, 3);
    occupy(slave, 0.77);
    slave.machine.shiftWallClock(100 * HOUR_MS);
    slave.start();
    await cold.group.inSync(2);
    expect(firstFileOf(slave)).toBe(0);
  });

  // The slave does not trust its own clock for an hour, so it deletes them only when it would delete early.
  it.each(['has deleted', 'still has'])('do not fill a disk with expired files that the master %s', async (master) => {
    const cold = await ColdGroup.start(1, { ...KEYS, keepFilesInNewGroup: 'false' });
    const { slave } = cold.group;
    const { disk } = slave.machine;
    await cold.run(cold.send('Orders', 0, { TIMER_DELAY_SEC: 1 }));
    await fill(cold, 60);
    await cold.cluster.world.run(3000);
    await stop(cold, slave);
    shiftClocks(cold, 73);
    await fill(cold, 30);
    if (master === 'has deleted') {
      await cold.run(cold.broker.store.deleteExpired());
    } else {
      await cold.cluster.until('the expiry', 2 * HOUR_MS, () => cold.broker.store.log.condition().unexpiredStart > 0);
    }
    disk.capacityBytes = disk.usedBytes() / 0.7;

    slave.start();
    let mostBytes = 0;
    // The copy pauses for each cleaning pass, and six of them take 5 s each.
    await cold.cluster.until('the slave rejoins', 40_000, () => {
      mostBytes = Math.max(mostBytes, disk.usedBytes());
      return cold.cluster.groupState()?.syncStateSet.length === 2;
    });
    expect(mostBytes / disk.capacityBytes).toBeLessThan(0.89);
    expect(storeOf(slave).status().unexpiredFilesDeleted).toBe(0);
  });
});

it('a query by key says that the index is incomplete, until the disk has room again', async () => {
  const cold = await ColdGroup.start(1, KEYS);
  const { disk } = cold.group.master.machine;
  const header = { topic: 'Orders', key: 'order', maxNum: 32, beginTimestamp: 0, endTimestamp: 2 ** 50 };
  const query = () => cold.run(cold.invoke(RequestCode.QUERY_MESSAGE, header));
  await cold.run(cold.send('Orders', 0, { KEYS: 'order' }));
  disk.failWrites('DISK_FULL', (path) => path.includes('/index'));
  await cold.cluster.world.run(2000);
  await cold.run(cold.send('Orders', 0, { KEYS: 'order' }));
  expect(await query()).toMatchObject({
    code: ResponseCode.SYSTEM_ERROR,
    remark: expect.stringContaining('may be incomplete'),
  });

  disk.heal();
  await cold.cluster.world.run(2000);
  expect(messagesOf(await query())).toHaveLength(2);
});
