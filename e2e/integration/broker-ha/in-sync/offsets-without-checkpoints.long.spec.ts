import { decodeMessages } from '@batonmq/message';
import { RequestCode } from '@batonmq/remoting';
import { Group, type BrokerNode } from '../../support/replica-group';

/** @returns the number of messages */
async function pop(group: Group, maxMsgNums: number): Promise<number> {
  const header = { consumerGroup: 'billing', topic: 'Orders', queueId: '0', maxMsgNums: String(maxMsgNums) };
  const times = { invisibleTime: '600000', pollTime: '0', bornTime: '0', initMode: '0' };
  const { body = Buffer.alloc(0) } = await group.invoke(RequestCode.POP_MESSAGE, { ...header, ...times });
  return decodeMessages(body).length;
}

const offsetAt = ({ service }: BrokerNode): number | undefined => service?.core.offsets.query('Orders', 'billing', 0);

/** RocketMQ's default acknowledgement rule. Every replica has five messages, and knows that the first was popped. */
async function start(): Promise<Group> {
  const keys = { allAckInSyncStateSet: 'false', fileReservedTime: '72' };
  const group = await Group.start(keys, {
    pace: 'default',
    controllerProperties: { enableElectUncleanMaster: 'true' },
  });
  await group.createTopic('Orders');
  await group.send('Orders', 5);
  expect(await pop(group, 1)).toBe(1);
  await group.cluster.world.run(5000);
  expect(group.cluster.brokers.map(offsetAt)).toEqual([1, 1]);
  return group;
}

async function replaceMaster({ cluster, master }: Group): Promise<void> {
  master.kill();
  await cluster.until('another master', 60_000, () => cluster.master !== undefined);
}

describe('popped messages return if a failover loses their checkpoint', () => {
  it('from a slave that could still poll the offsets', async () => {
    const group = await start();
    const { cluster, slave } = group;
    // It also leaves the SyncStateSet, so its election is unclean.
    const stalled = jest.spyOn(slave.service!.store.log, 'append').mockReturnValue();
    expect(await pop(group, 4)).toBe(4);
    await cluster.world.run(3000);
    expect(offsetAt(group.master)).toBe(5);
    await replaceMaster(group);
    stalled.mockRestore();
    expect(await pop(group, 32)).toBe(4);
  });

  it('from a former master that has truncated it', async () => {
    const group = await start();
    const { cluster, master: old, slave } = group;
    cluster.partition([old.name], [slave.name]);
    expect(await pop(group, 4)).toBe(4);
    await cluster.until('the offset is committed', 3000, () => offsetAt(old) === 5);
    cluster.partition([old.name], [cluster.controllers[0]!.name]);
    await cluster.until('another master', 60_000, () => cluster.master === slave);
    cluster.heal();
    await group.inSync(2);
    await replaceMaster(group);
    expect(await pop(group, 32)).toBe(4);
  });
});
