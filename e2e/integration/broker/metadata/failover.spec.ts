import { pair } from '@batonmq/message';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { Group, coreOf } from '../../support/metadata-group';

describe.each(['true', 'false'])('metadata with allAckInSyncStateSet=%s', (allAckInSyncStateSet) => {
  let group: Group;
  beforeEach(async () => {
    group = await Group.start({ allAckInSyncStateSet });
    group.cluster.world.slowLink(group.master.name, group.slave.name, 30);
  });

  it('deleted-user-returns: a deposed master does not confirm a deletion, and the retry holds', async () => {
    await group.createUser('fired');
    const former = group.isolateMaster();
    group.cluster.client('network').timers.after(2500, () => group.cluster.heal());
    expect((await group.call(RequestCode.AUTH_DELETE_USER, { username: 'fired' })).code).toBe(
      ResponseCode.SYSTEM_ERROR,
    );
    await group.until(() => group.master !== former);
    await group.inSync();
    await group.must(RequestCode.AUTH_DELETE_USER, { username: 'fired' });
    await group.failOver();
    expect(await group.hasUser('fired')).toBe(false);
  });

  it('loses no message to a topic deletion that is truncated', async () => {
    await group.consume(2);
    const former = group.isolateMaster();
    await expect(group.deleteTopic('Orders')).rejects.toThrow('not confirmed');
    await group.until(() => group.master !== former);
    group.cluster.heal();
    await group.inSync();
    await group.failOver();
    expect([await group.read('Orders'), group.offset()]).toEqual([['m0', 'm1'], 2]);
  });

  it('reset-undone: a reset survives a failover, and reaches its consumer exactly once', async () => {
    await group.consume(3);
    await group.must(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, { topic: 'Orders', group: 'billing', timestamp: 0 });
    (await group.failOver()).start();
    await group.commit(3);
    expect(group.offset()).toBe(0);
    expect(await group.pull('Orders', 3)).toMatchObject({
      code: ResponseCode.PULL_OFFSET_MOVED,
      extFields: { nextBeginOffset: '0' },
    });
    await group.commit(2);
    await group.inSync();
    await group.failOver();
    expect([group.offset(), (await group.pull('Orders', 2)).code]).toEqual([2, 0]);
  });

  it('deleted-topic-returns: neither a recent message nor a timer brings a topic back', async () => {
    await group.send('Orders', 'reminder', pair('TIMER_DELAY_SEC', '2'));
    await group.send('Orders', 'last');
    await group.deleteTopic('Orders');
    await group.cluster.world.run(4000);
    await group.failOver();
    expect(await group.send('Orders', 'late')).toBe(ResponseCode.TOPIC_NOT_EXIST);
  });

  it('starts a re-created topic without messages and offsets', async () => {
    await group.consume(3);
    await group.deleteTopic('Orders');
    await group.createTopic('Orders');
    await group.send('Orders', 'new');
    await group.createTopic('Orders', 2);
    await group.failOver();
    await group.send('Orders', 'newer');
    expect([await group.read('Orders'), group.offset()]).toEqual([['new', 'newer'], undefined]);
  });

  it('keeps request modes, cloned offsets and group deletions', async () => {
    await group.consume(2);
    await group.must(RequestCode.SET_MESSAGE_REQUEST_MODE, {}, { topic: 'Orders', consumerGroup: 'copy', mode: 'POP' });
    await group.must(RequestCode.CLONE_GROUP_OFFSET, { srcGroup: 'billing', destGroup: 'copy', topic: 'Orders' });
    await group.must(RequestCode.DELETE_SUBSCRIPTIONGROUP, { groupName: 'billing', cleanOffset: true });
    await group.failOver();
    expect([coreOf(group.master).groups.get('billing'), group.offset(), group.offset('copy')]).toEqual([
      undefined,
      undefined,
      2,
    ]);
    expect(String((await group.must(RequestCode.GET_ALL_MESSAGE_REQUEST_MODE)).body)).toContain('"POP"');
  });
});

it('removes an auto-created topic with its truncated message', async () => {
  const group = await Group.start({ allAckInSyncStateSet: 'false', autoCreateTopicEnable: 'true' });
  const former = group.isolateMaster();
  expect(await group.send('Unreplicated', 'lost')).toBe(0);
  await group.until(() => group.master !== former);
  group.cluster.heal();
  await group.inSync();
  expect(coreOf(former).topics.get('Unreplicated')).toBeUndefined();
});

it('deletes topics and users on a nearly full disk, and below minInSyncReplicas if no replica is eligible', async () => {
  const group = await Group.start({ allAckInSyncStateSet: 'false', minInSyncReplicas: '2' });
  await group.createUser('fired');
  group.slave.kill();
  const { disk } = group.master.machine;
  disk.capacityBytes = Math.ceil(disk.usedBytes() / 0.93);
  const { store, group: replicas } = coreOf(group.master);
  void store.deleteExpired();
  await group.until(() => !store.writable && replicas.canAccept() === 'not-enough-in-sync');
  await group.deleteTopic('Orders');
  await group.must(RequestCode.AUTH_DELETE_USER, { username: 'fired' });
  expect([coreOf(group.master).topics.get('Orders'), await group.hasUser('fired')]).toEqual([undefined, false]);
});

it('waits for a connected slave of a SYNC_MASTER, but not for a dead one', async () => {
  const group = new Group({ enableControllerMode: 'false', allAckInSyncStateSet: 'false', inSyncReplicas: '2' });
  const { cluster, properties } = group;
  cluster.nameServers[0]?.start();
  for (const [id, brokerRole] of ['SYNC_MASTER', 'SLAVE'].entries()) {
    Object.assign(properties, { brokerRole, brokerId: String(id) });
    cluster.brokers[id]?.start();
    await group.until(() => cluster.brokers[id]?.service?.core.metadata.key !== undefined);
  }
  await group.createTopic('First');
  await group.until(() => coreOf(group.slave).topics.get('First') !== undefined);
  cluster.world.slowLink(group.master.name, group.slave.name, 100);
  await group.createTopic('Orders');
  expect(coreOf(group.slave).topics.get('Orders')).toBeDefined();
  // A silent slave prevents the confirmation, but not the change.
  cluster.partition([group.master.name], [group.slave.name]);
  await expect(group.deleteTopic('First')).rejects.toThrow('not confirmed');
  expect(coreOf(group.master).topics.confirmed.has('First')).toBe(false);
  cluster.heal();
  await group.until(() => coreOf(group.slave).topics.get('First') === undefined);
  group.slave.kill();
  await group.deleteTopic('Orders');
});
