import { parseOffsetMessageId } from '@batonmq/message';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { allowErrorLogs } from '../../support/error-logs';
import { COMPACTED, Group, type BrokerNode } from '../../support/replica-group';

function pull(group: Group, { address }: BrokerNode, offset: number) {
  const header = { consumerGroup: 'billing', topic: 'Orders', queueId: '0', maxMsgNums: '32', sysFlag: '4' };
  return group.invoke(
    RequestCode.PULL_MESSAGE,
    { ...header, subscription: '*', queueOffset: `${offset}` },
    '',
    address,
  );
}

async function start(attributes = ''): Promise<Group> {
  const group = await Group.start({ allAckInSyncStateSet: 'true', fileReservedTime: '72', allowWaitFalse: 'true' });
  await group.createTopic('Orders', attributes);
  await pull(group, group.master, 0);
  await group.cluster.world.run(1000);
  return group;
}

const retryAt = (offset: number) => ({
  code: ResponseCode.PULL_RETRY_IMMEDIATELY,
  extFields: { nextBeginOffset: String(offset) },
});

describe('a consumer keeps its offset', () => {
  it('at a slave that cannot read one of the messages', async () => {
    allowErrorLogs(/corrupt range/);
    const group = await start();
    const { cluster, slave } = group;
    const { physicalOffset } = parseOffsetMessageId(String((await group.send('Orders'))['msgId']));
    await group.send('Orders', 2);
    await group.fill();
    // The restart empties the tail cache.
    slave.kill();
    await group.inSync(1);
    slave.start();
    await group.inSync(2);
    await cluster.world.run(1000);
    const file = slave.service!.core.host.files.open(`/store/commitlog/${'0'.repeat(20)}`, 'write');
    file.writeSync(Buffer.alloc(40), 0, 40, physicalOffset);
    file.close();
    expect(await pull(group, slave, 0)).toMatchObject(retryAt(0));
    expect(await pull(group, slave, 1)).toMatchObject({ code: ResponseCode.SUCCESS });
  });

  it('at a master that has messages up to it, but may not show them yet', async () => {
    const group = await start();
    await group.send('Orders');
    group.slave.machine.freeze(500);
    for (let count = 0; count < 2; count++) await group.send('Orders', 1, { WAIT: 'false' });
    const stays = { code: ResponseCode.PULL_NOT_FOUND, extFields: { nextBeginOffset: '3', maxOffset: '1' } };
    expect(await pull(group, group.master, 3)).toMatchObject(stays);
  });

  it('at a slave whose compacted queue is empty', async () => {
    const group = await start(COMPACTED);
    expect(await pull(group, group.slave, 7)).toMatchObject(retryAt(7));
  });

  it('at a master that restarts while its slave is down', async () => {
    const group = await start();
    const { cluster, master, slave } = group;
    await group.send('Orders', 5);
    slave.kill();
    master.kill();
    master.start();
    await cluster.until('it is master', 60_000, () => master.service?.core.role.isMaster === true);
    expect(await pull(group, master, 5)).toMatchObject({ extFields: { nextBeginOffset: '5' } });
  });
});
