import { StoppedStore } from '@batonmq/broker';
import { nodeHost, silentLog } from '@batonmq/host';
import { decodeMessage } from '@batonmq/message';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { allowErrorLogs } from '../../support/error-logs';
import { settle } from '../../support/raw-client';
import { Group, METADATA_TOPIC, coreOf } from '../../support/metadata-group';

const SHORT_RETENTION = { mappedFileSizeCommitLog: '65536', maxMessageSize: '32768', fileReservedTime: '0' };

/** Fills several log segments and deletes what retention allows. @returns the new start of the log */
async function expireLog(group: Group): Promise<number> {
  for (let at = 0; at < 5; at += 1) expect(await group.send('Orders', 'x'.repeat(30_000))).toBe(0);
  await group.cluster.world.run(6000);
  const { store } = coreOf(group.master);
  await settle(group.cluster, store.deleteExpired());
  return store.log.minOffset();
}

it('gives a replica with an empty disk all tables before it joins the SyncStateSet', async () => {
  const group = await Group.start({ ...SHORT_RETENTION });
  await group.createUser('ann');
  await group.consume(2);
  const topicConfigList = Array.from({ length: 1500 }, (_, at) => ({ topicName: `topic-${at}` }));
  await group.must(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, {}, { topicConfigList });
  const { metadata, topics } = coreOf(group.master);
  const { position } = metadata;
  expect(await expireLog(group)).toBeGreaterThan(position);
  await group.send('topic-1', 'of the deleted topic');
  await group.deleteTopic('topic-1');
  await group.createTopic('topic-1');
  const { slave } = group;
  const { files, root } = await group.stop(slave);
  files.removeTree(root);
  slave.start();
  await group.inSync();
  await group.failOver();
  expect(coreOf(slave).topics.confirmed).toEqual(topics.confirmed);
  expect([await group.hasUser('ann'), group.offset(), await group.read('topic-1')]).toEqual([true, 2, []]);
});

it('keeps and replays the records that the snapshot lacks', async () => {
  allowErrorLogs(/failed to save progress/);
  const group = await Group.start({ ...SHORT_RETENTION });
  const { master } = group;
  await group.stop(group.slave);
  await group.until(() => coreOf(master).role.inSync.length === 1);
  master.machine.disk.failWrites('FILE_IO', (path) => path.includes('/config/'));
  await group.createTopic('Unsaved', 3);
  await group.createUser('ann');
  expect(await expireLog(group)).toBe(0);
  master.kill();
  master.machine.disk.heal();
  master.start();
  await group.until(() => group.master === master);
  expect([coreOf(master).topics.get('Unsaved')?.readQueueNums, await group.hasUser('ann')]).toEqual([3, true]);
  expect(await expireLog(group)).toBeGreaterThan(0);
});

it.each([
  ['edited by hand', (text: string) => text],
  ['rewritten by a Java broker', (text: string) => text.replace('batonSnapshot', 'dropped')],
])('imports and replicates files that were %s', async (how, rewrite) => {
  const group = await Group.start();
  await group.createUser('ann');
  const { master, slave } = group;
  await group.stop(slave);
  const { config } = coreOf(master);
  const { files, root } = await group.stop(master);
  for (const path of [`${root}/config/topics.json`, `${root}/config/authUsers.json`]) {
    files.replace(
      path,
      rewrite(String(files.readAll(path)))
        .replaceAll('Orders', 'Edited')
        .replace('"ann"', '"bob"'),
    );
  }
  if (how === 'edited by hand') {
    const host = { ...nodeHost(silentLog), files };
    expect(await settle(group.cluster, new StoppedStore(host, config).importMetadata())).toEqual([
      'authUsers.json',
      'topics.json',
    ]);
  } else {
    files.replace(`${root}/lock`, 'lock');
  }
  master.start();
  await group.until(() => group.master === master);
  slave.start();
  await group.inSync();
  await group.failOver();
  expect([await group.send('Edited', 'x'), await group.send('Orders', 'x')]).toEqual([0, ResponseCode.TOPIC_NOT_EXIST]);
  expect([await group.hasUser('ann'), await group.hasUser('bob')]).toEqual([false, true]);
});

it.each([
  ['undoes an edit', 'Orders', '"baton'],
  ['keeps what a Java broker wrote', 'Edited', '"dropped'],
])('%s in a store without a lock file', async (_what, topic, fieldPrefix) => {
  const group = await Group.start();
  await group.createUser('ann');
  const { master, slave } = group;
  await group.stop(slave);
  const { files, root } = await group.stop(master);
  for (const path of [`${root}/config/topics.json`, `${root}/config/authUsers.json`]) {
    const edited = String(files.readAll(path)).replaceAll('Orders', 'Edited').replace('"ann"', '"bob"');
    files.replace(path, edited.replaceAll('"baton', fieldPrefix));
  }
  files.remove(`${root}/lock`);
  master.start();
  await group.until(() => group.master === master);
  expect(['Orders', 'Edited'].filter((name) => coreOf(master).topics.get(name))).toEqual([topic]);
  expect([await group.hasUser('ann'), await group.hasUser('bob')]).toEqual([true, false]);
});

it('needs no snapshot for a failover or a restart', async () => {
  const group = await Group.start();
  await group.createUser('ann');
  const served = jest.spyOn(coreOf(group.slave).snapshots, 'handle');
  const former = await group.failOver();
  await group.createTopic('Later');
  former.start();
  await group.until(() => served.mock.calls.length >= 3);
  expect(served.mock.calls.map(([query]) => query)).toEqual(['status', 'status', 'status']);
});

it('exposes no credentials, and ignores records that the master did not write', async () => {
  const innerClientAuthenticationCredentials = JSON.stringify({ accessKey: 'cluster', secretKey: 'secret' });
  const group = await Group.start({ innerClientAuthenticationCredentials, autoCreateTopicEnable: 'true' });
  await group.createUser('ann');
  const { store } = coreOf(group.master);
  const at = store.logOffsetOf(METADATA_TOPIC, 0, store.maxOffsetInQueue(METADATA_TOPIC, 0) - 1);
  const creation = store.recordAtTrustedOffset(at) as Buffer;
  expect(creation.includes('password')).toBe(false);
  expect((await group.call(RequestCode.GET_ALL_TOPIC_CONFIG, { batonMetadata: 'snapshot' })).code).toBe(
    ResponseCode.NO_PERMISSION,
  );
  expect((await group.pull(METADATA_TOPIC, 0)).code).toBe(ResponseCode.TOPIC_NOT_EXIST);
  expect(await group.send(METADATA_TOPIC, 'x')).not.toBe(0);
  await expect(group.createTopic(METADATA_TOPIC)).rejects.toThrow('system topic');
  await expect(group.deleteTopic(METADATA_TOPIC)).rejects.toThrow('cannot be deleted');

  await group.must(RequestCode.AUTH_DELETE_USER, { username: 'ann' });
  expect(store.put({ ...decodeMessage(creation), preparedTransactionOffset: 0 }).status).toBe('PUT_OK');
  await group.must(RequestCode.CLEAN_UNUSED_TOPIC);
  await group.createUser('bob');
  await group.failOver();
  expect([await group.hasUser('ann'), await group.hasUser('bob')]).toEqual([false, true]);
});
