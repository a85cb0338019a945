import { encodeBatch, pair } from '@batonmq/message';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { COMPACTED, Group } from '../../support/replica-group';

const topic = 'Prices';
const PULL = { topic, queueId: '0', queueOffset: '0', maxMsgNums: '1', sysFlag: '4', subscription: '*' };
const innerClientAuthenticationCredentials = JSON.stringify({ accessKey: 'cluster', secretKey: 'secret' });

let group: Group;
beforeEach(async () => {
  group = await Group.start({ innerClientAuthenticationCredentials });
  await group.createTopic(topic, COMPACTED);
  await group.send(topic, 3);
});

it.each([
  [{ perm: '2' }, ResponseCode.NO_PERMISSION],
  [{ readQueueNums: '0', allowsUnread: 'true' }, ResponseCode.INVALID_PARAMETER],
])('copies a compacted queue that consumers cannot read to a new replica: %j', async (change, code) => {
  const config = { topic, defaultTopic: 'TBW102', readQueueNums: '1', writeQueueNums: '1', perm: '6', ...change };
  expect(await group.invoke(RequestCode.UPDATE_AND_CREATE_TOPIC, config)).toMatchObject({ code: 0 });
  await group.expireLog();
  await group.replaceDisk();
  await group.failOver();
  expect(group.count(topic)).toBe(3);
  const unsigned = { ...PULL, consumerGroup: 'CID_RMQ_SYS_COMPACTION', commitOffset: '0', subVersion: '0' };
  expect(await group.invoke(RequestCode.PULL_MESSAGE, unsigned)).toMatchObject({ code });
});

it('searches and resets to compacted messages that have left the log', async () => {
  await group.cluster.world.run(100);
  await group.send(topic, 2);
  const between = String(group.store.timeAt(topic, 0, 2) + 50);
  await group.expireLog();
  await group.invoke(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, '{"groupName":"cache"}');
  const reset = async (fields: Record<string, string>) => {
    const header = { topic, group: 'cache', timestamp: '0', ...fields };
    const { code, remark } = await group.invoke(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, header);
    return code === 0 ? group.master.service!.core.offsets.query(topic, 'cache', 0) : remark;
  };
  expect(await reset({})).toBe(0);
  expect(await reset({ timestamp: between })).toBe(3);
  expect(await reset({ timestamp: '9000000000000' })).toBe(5);
  expect(await reset({ queueId: '0', offset: '1' })).toBe(1);
  expect(await reset({ queueId: '1' })).toMatch('has no queue 1');
  const search = { topic, queueId: '0', timestamp: between, boundaryType: 'UPPER' };
  expect((await group.invoke(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, search)).extFields).toMatchObject({ offset: '2' });
});

it('rejects a batch that has a message without a key, which no consumer would receive', async () => {
  const send = async (...all: string[]): Promise<number> => {
    const body = encodeBatch(all.map((properties) => ({ body: Buffer.from('m'), properties })));
    const header = { a: 'shop', b: topic, c: 'TBW102', d: '1', e: '0', f: '0', g: '1', h: '0', i: '', m: 'true' };
    return (await group.invoke(RequestCode.SEND_BATCH_MESSAGE, header, body)).code;
  };
  expect(await send(pair('KEYS', 'a'), '')).toBe(ResponseCode.MESSAGE_ILLEGAL);
  expect(await send(pair('KEYS', 'a'), pair('KEYS', 'b'))).toBe(0);
  await group.cluster.world.run(100);
  expect(group.count(topic)).toBe(5);
});
