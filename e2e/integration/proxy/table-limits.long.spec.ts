import { pair } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { RemotingClient, RequestCode, ResponseCode, writeJson, type OutgoingRequest } from '@batonmq/remoting';
import { SecuredProxy } from '../support/secured-proxy';

const { SUCCESS, SYSTEM_BUSY, SYSTEM_ERROR, INVALID_PARAMETER, TOPIC_NOT_EXIST } = ResponseCode;
const LMQ = { enableLmq: 'true', enableMultiDispatch: 'true' };
const QUEUES = { defaultTopic: 'TBW102', readQueueNums: 1, writeQueueNums: 1, perm: 6 };

/** Each user has a topic and a group of its own name, and may do everything with names that begin with it. */
async function startTenants(keys: Record<string, string>, isLite = false) {
  const at = await new SecuredProxy(keys).start();
  const invoke = (user: string, request: OutgoingRequest) => at.invoke(user, request, at.cluster.master?.address);
  for (const user of ['honest', 'hostile']) {
    const resources = [`Topic:${user}*`, `Topic:%LMQ%${user}*`, `Group:${user}*`, `Group:%LMQ%${user}*`];
    await at.user(user, ...resources.map((resource) => ({ resource, actions: ['All'], decision: 'Allow' })));
    await invoke(user, createTopic(user, isLite ? { attributes: '+message.type=LITE' } : {}));
    await invoke(user, createGroup(user, isLite ? { '+lite.bind.topic': user, '+lite.sub.model': 'Exclusive' } : {}));
  }
  return { at, invoke, core: at.cluster.master!.service!.core };
}

const createTopic = (topic: string, more = {}): OutgoingRequest => ({
  code: RequestCode.UPDATE_AND_CREATE_TOPIC,
  header: { topic, ...QUEUES, ...more },
});
const createGroup = (groupName: string, attributes = {}): OutgoingRequest => ({
  code: RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
  body: writeJson({ groupName, attributes }),
});
const send = (topic: string, properties = ''): OutgoingRequest => ({
  code: RequestCode.SEND_MESSAGE_V2,
  header: { a: 'p', b: topic, c: 'TBW102', d: 1, e: 0, f: 0, g: 1, h: 0, i: properties },
  body: Buffer.alloc(1),
});
const commit = (topic: string, consumerGroup: string, commitOffset = 0): OutgoingRequest => ({
  code: RequestCode.UPDATE_CONSUMER_OFFSET,
  header: { topic, consumerGroup, queueId: 0, commitOffset },
});
const pull = (topic: string, consumerGroup: string): OutgoingRequest => ({
  code: RequestCode.PULL_MESSAGE,
  header: {
    topic,
    consumerGroup,
    queueId: 0,
    queueOffset: 0,
    maxMsgNums: 1,
    sysFlag: 5,
    commitOffset: 0,
    subscription: '*',
    subVersion: 0,
    suspendTimeoutMillis: 0,
  },
});
const pop = (topic: string, consumerGroup: string, invisibleTime = 5000): OutgoingRequest => ({
  code: RequestCode.POP_MESSAGE,
  header: {
    topic,
    consumerGroup,
    queueId: -1,
    maxMsgNums: 1,
    invisibleTime,
    pollTime: 0,
    bornTime: 0,
    initMode: 0,
  },
});
const clone = (srcGroup: string, destGroup: string): OutgoingRequest => ({
  code: RequestCode.CLONE_GROUP_OFFSET,
  header: { srcGroup, destGroup },
});
const subscribe = (user: string, name: string): OutgoingRequest => ({
  code: RequestCode.LITE_SUBSCRIPTION_CTL,
  body: writeJson({
    subscriptionSet: [{ action: 'PARTIAL_ADD', clientId: 'c', topic: user, group: user, liteTopicSet: [name] }],
  }),
});
const staticTopic = (topic: string, bname: string, more = {}): OutgoingRequest => ({
  code: RequestCode.UPDATE_AND_CREATE_STATIC_TOPIC,
  header: { topic, ...QUEUES },
  body: writeJson({ topic, bname, totalQueues: 1, hostedQueues: { 0: [{ bname }] }, ...more }),
});

const TOPICS = { maxTopicEntries: '40' };
const GROUPS = { maxGroupEntries: '30' };
const OFFSETS = { maxOffsetEntries: '24' };
const LMQS = { maxLmqEntries: '16', ...LMQ };

/** @param name a new one that begins with `user` */
type Create = (user: string, name: string) => OutgoingRequest;

it.each<[string, Record<string, string>, Create]>([
  ['created topics', TOPICS, (_, name) => createTopic(name)],
  ['auto-created topics', TOPICS, (_, name) => send(name)],
  ['created groups', GROUPS, (_, name) => createGroup(name)],
  ['groups of pulls', GROUPS, pull],
  ['groups of pops', GROUPS, pop],
  ['committed offsets', { ...OFFSETS, ...LMQ }, (user, name) => commit(`%LMQ%${name}`, user)],
  ['offsets of pulls', OFFSETS, pull],
  ['offsets of pops', OFFSETS, pop],
  ['cloned offsets', { maxOffsetEntries: '240' }, clone],
  ['LMQs', LMQS, (user, name) => send(user, pair('INNER_MULTI_DISPATCH', `%LMQ%${name}`))],
  ['LMQs as topics', LMQS, (_, name) => send(`%LMQ%${name}`)],
  ['delayed LMQs', LMQS, (user, name) => send(user, pair('INNER_MULTI_DISPATCH', `%LMQ%${name}`) + pair('DELAY', '9'))],
  ['lite topics', LMQS, (user, name) => send(user, pair('__LITE_TOPIC', name))],
  ['lite cursors', LMQS, subscribe],
])('a tenant leaves room for the %s of others', async (what, keys, create) => {
  const { invoke } = await startTenants(keys, what.startsWith('lite'));
  for (const user of ['honest', 'hostile']) await invoke(user, commit(user, user));
  let count = 0;
  while (count < 40 && (await invoke('hostile', create('hostile', `hostile${count}`))) !== SYSTEM_BUSY) count += 1;
  expect(count).toBeGreaterThan(2);
  expect(count).toBeLessThan(30);
  expect(await invoke('honest', create('honest', 'honest0'))).not.toBe(SYSTEM_BUSY);
  expect(await invoke('hostile', commit('hostile', 'hostile'))).not.toBe(SYSTEM_BUSY);
});

it('limits the compacted queues of a tenant, including those that it has removed from a topic', async () => {
  const { at, invoke } = await startTenants({});
  const compacted = (user: string, name: string, readQueueNums: number) =>
    invoke(user, createTopic(user + name, { readQueueNums, attributes: '+cleanup.policy=COMPACTION' }));
  expect(await compacted('hostile', 'A', 65_536)).toBe(SYSTEM_BUSY);
  expect(await compacted('hostile', 'A', 200)).toBe(SUCCESS);
  await at.cluster.world.run(2000);
  expect(await invoke('hostile', createTopic('hostileA'))).toBe(SUCCESS);
  await at.cluster.world.run(31_000);
  expect(await compacted('hostile', 'B', 7000)).toBe(SYSTEM_BUSY);
  expect(await compacted('honest', 'A', 8)).toBe(SUCCESS);
});

it('keeps charging for the queues that a tenant removes from its topic, where delayed messages can still arrive', async () => {
  const { at, invoke } = await startTenants({ maxTopicEntries: '70' });
  for (const writeQueueNums of [1024, 1, 32]) {
    expect(await invoke('hostile', createTopic('hostile', { writeQueueNums }))).toBe(SUCCESS);
  }
  await at.cluster.world.run(31_000);
  expect(await invoke('hostile', createTopic('hostile-new', { writeQueueNums: 1024 }))).toBe(SYSTEM_BUSY);
});

it('deletes a long list of topics in several records, on all replicas', async () => {
  const { at, invoke, core } = await startTenants({});
  const topicList = Array.from({ length: 70 }, (_, index) => `hostile${index}`);
  for (const topic of topicList) await invoke('hostile', createTopic(topic));
  expect(await invoke('hostile', Requests.DeleteTopicInBrokerList.request({}, { topicList }))).toBe(SUCCESS);
  await at.cluster.world.run(1000);
  expect(new Set(topicList.map((topic) => core.topics.deletedAt(topic))).size).toBe(2);
  for (const { service } of at.cluster.brokers) {
    expect(topicList.filter((one) => service!.core.topics.get(one))).toEqual([]);
  }
});

it("cannot make a broker accept the offsets of another's deleted topic by deleting many names", async () => {
  const { invoke } = await startTenants({ mappedFileSizeCommitLog: '4194304', maxMessageSize: '65536' });
  await invoke('honest', Requests.DeleteTopicInBrokerList.request({}, { topicList: ['honest'] }));
  for (let round = 0; round < 101; round++) {
    const topicList = Array.from({ length: 100 }, (_, index) => `hostile${round}-${index}`);
    expect(await invoke('hostile', Requests.DeleteTopicInBrokerList.request({}, { topicList }))).toBe(SUCCESS);
  }
  await invoke('honest', createTopic('honest'));
  expect(await invoke('honest', commit('honest', 'honest', 10))).toBe(INVALID_PARAMETER);
});

it('charges for all offsets that pops create', async () => {
  const { invoke, core } = await startTenants({ maxOffsetEntries: '57' });
  await invoke('hostile', createTopic('%RETRY%hostile_hostile', { readQueueNums: 1024 }));
  await invoke('hostile', createTopic('hostile', { writeQueueNums: 1024 }));
  const one = commit('hostile', 'hostile');
  for (let queueId = 924; queueId < 1024; queueId++) {
    await invoke('hostile', { ...one, header: { ...one.header, queueId } });
  }
  for (let readQueueNums = 100; readQueueNums < 900; readQueueNums += 100) {
    await invoke('hostile', createTopic('hostile', { readQueueNums, writeQueueNums: 1024 }));
    await invoke('hostile', pop('hostile', 'hostile'));
  }
  expect(core.offsets.width('hostile@hostile')).toBeLessThan(200);
  expect(await invoke('honest', commit('honest', 'honest'))).toBe(SUCCESS);
});

it('counts inherited topics by their queues', async () => {
  const { at, invoke } = await startTenants({ maxTopicEntries: '70' });
  const wide = (name: string) => invoke('hostile', createTopic(name, { readQueueNums: 1024 }));
  expect(await wide('hostileA')).toBe(SUCCESS);
  at.cluster.master?.kill();
  await at.cluster.world.run(30_000);
  expect(await wide('hostileB')).toBe(SYSTEM_BUSY);
});

it('lets every group retry and dead-letter although the topics are full, and frees the share of deleted topics', async () => {
  const { at, invoke, core } = await startTenants(TOPICS);
  const names = Array.from({ length: 40 }, (_, index) => `hostile${index}`);
  for (const name of names) await invoke('hostile', createTopic(name));
  const offset = core.store.log.maxOffset();
  await invoke('hostile', send('hostile'));
  for (const group of names) {
    for (const delayLevel of [0, -1]) {
      const header = { offset, group, delayLevel, originTopic: 'hostile' };
      expect(await invoke('hostile', { code: RequestCode.CONSUMER_SEND_MSG_BACK, header })).toBe(SUCCESS);
    }
  }
  expect(await invoke('hostile', createTopic('hostile-new'))).toBe(SYSTEM_BUSY);
  await invoke('hostile', Requests.DeleteTopicInBrokerList.request({}, { topicList: names }));
  await at.cluster.world.run(31_000);
  expect(await invoke('hostile', createTopic('hostile-new'))).toBe(SUCCESS);
});

it('bounds the retry topics of a tenant, and leaves room for those of others', async () => {
  const { invoke } = await startTenants(TOPICS);
  let count = 0;
  while (count < 100 && (await invoke('hostile', createTopic(`%RETRY%hostile${count}`))) === SUCCESS) count += 1;
  expect(await invoke('hostile', createTopic('%RETRY%hostile-new'))).toBe(SYSTEM_BUSY);
  expect(await invoke('honest', send('%RETRY%honest'))).toBe(SUCCESS);
});

it('keeps static topic mappings and the names in offsets small enough for a frame', async () => {
  const { invoke, core } = await startTenants({
    ...LMQ,
    mappedFileSizeCommitLog: String(32 << 20),
    maxMessageSize: String(4 << 20),
  });
  const { brokerName } = core.config;
  const long = 'x'.repeat(1000);
  expect(await invoke('hostile', staticTopic('hostile-s', brokerName))).toBe(SUCCESS);
  expect(await invoke('hostile', commit('hostile-s', `hostile${long}`))).toBe(INVALID_PARAMETER);
  expect(await invoke('hostile', clone('hostile', `hostile${long}`))).toBe(INVALID_PARAMETER);
  expect(await invoke('hostile', commit(`%LMQ%hostile${long}`, 'hostile'))).toBe(TOPIC_NOT_EXIST);
  expect(await invoke('hostile', commit('hostile', `%LMQ%hostile${long}`))).not.toBe(SUCCESS);

  // A name server also limits their number, so these count for more than their size. Otherwise a seventh large one
  // would fit.
  for (let index = 0; index < 20; index += 1) {
    expect(await invoke('hostile', staticTopic(`hostile-${index}`, brokerName))).toBe(SUCCESS);
  }
  const large = (topic: string) =>
    invoke('hostile', staticTopic(topic, brokerName, { hostedQueues: { 0: [{ bname: 'x'.repeat(1_047_500) }] } }));
  for (const index of [1, 2, 3, 4, 5, 6]) expect(await large(`hostile${index}`)).toBe(SUCCESS);
  expect(await large('hostile7')).toBe(SYSTEM_BUSY);
  expect(await invoke('honest', staticTopic('honest1', brokerName))).toBe(SUCCESS);
});

it('stores no static topic mapping for which name servers would reject the registration', async () => {
  const { at, invoke, core } = await startTenants({});
  const { brokerName: bname } = core.config;
  const codes: number[] = [];
  for (const id of ['x', '0.5', '-1', '01', '65536']) {
    codes.push(await invoke('hostile', staticTopic('hostile-s', bname, { hostedQueues: { [id]: [{ bname }] } })));
  }
  for (const more of [
    { totalQueues: -1 },
    { scope: 'x'.repeat(256) },
    { hostedQueues: { 0: [{ bname, queueId: 2 ** 31 }] } },
  ]) {
    codes.push(await invoke('hostile', staticTopic('hostile-s', bname, more)));
  }
  at.cluster.restart('namesrv-1');
  await at.cluster.world.run(15_000);
  const route = { code: RequestCode.GET_ROUTEINFO_BY_TOPIC, header: { topic: 'honest' } };
  expect(await at.invoke('cluster', route, at.cluster.namesrvAddress)).toBe(SUCCESS);
  expect(new Set(codes)).toEqual(new Set([SYSTEM_ERROR]));
});

it('registers a static topic mapping only when it has changed or the name server lacks it', async () => {
  const { at, invoke, core } = await startTenants({});
  // Either replica may be the first to reach a restarted name server.
  const sent = jest.spyOn(RemotingClient.prototype, 'invoke');
  const registersMapping = async (change: () => unknown): Promise<boolean> => {
    sent.mockClear();
    await change();
    await at.cluster.world.run(15_000);
    const registrations = sent.mock.calls.filter(([, { code }]) => code === RequestCode.REGISTER_BROKER);
    expect(registrations).not.toEqual([]);
    return registrations.some(([, { body }]) => String(body).includes('currIdMap'));
  };
  for (const epoch of [1, 2]) {
    expect(
      await registersMapping(() => invoke('hostile', staticTopic('hostile-s', core.config.brokerName, { epoch }))),
    ).toBe(true);
  }
  expect(await registersMapping(() => invoke('hostile', createTopic('hostile1')))).toBe(false);
  expect(await registersMapping(() => at.cluster.restart('namesrv-1'))).toBe(true);
  sent.mockRestore();
});

it('stores no group settings that would make the file of all groups unreadable', async () => {
  const { at, invoke } = await startTenants({});
  const nested = (depth: number) => `"groupRetryPolicy":${'['.repeat(depth)}"\\u0024ref"${']'.repeat(depth)}`;
  const reference = '{"\\u0024ref":"$.subscriptionGroupTable.honest"}';
  const codes: number[] = [];
  for (const [index, member] of [nested(200), nested(126), `"other":${reference}`].entries()) {
    const body = Buffer.from(`{"groupName":"hostile${index}",${member}}`);
    codes.push(await invoke('hostile', { code: RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, body }));
  }
  // The first start writes the file from the journal.
  for (let starts = 0; starts < 2; starts += 1) {
    for (const { name } of at.cluster.brokers) at.cluster.restart(name);
    await at.cluster.world.run(1000);
    await at.cluster.until('a master', 30_000, () => at.cluster.master !== undefined);
  }
  expect(at.cluster.master?.service?.core.groups.get('honest')).toBeDefined();
  // Access control cannot read the group's name from the first body.
  expect(codes).toEqual([ResponseCode.NO_PERMISSION, INVALID_PARAMETER, INVALID_PARAMETER]);
});

it("creates a consumer's retry topic after a failover, although another tenant has filled the broker's share", async () => {
  const { at, invoke } = await startTenants({ maxTopicEntries: '64' });
  const { cluster } = at;
  for (const user of ['honest', 'hostile']) await invoke(user, send(user));
  expect(await invoke('honest', pop('honest', 'honest', 30_000))).toBe(SUCCESS);
  await cluster.world.run(2000);
  cluster.restart(cluster.master!.name);
  await cluster.world.run(15_000);
  for (let index = 0; index < 48; index += 1) await invoke('hostile', pop('hostile', `hostile${index}`));
  let code = -1;
  for (let polls = 0; polls < 12 && code !== SUCCESS; polls += 1) {
    await cluster.world.run(10_000);
    code = await invoke('honest', pop('honest', 'honest'));
  }
  expect(code).toBe(SUCCESS);
});

it('retries a message of a user with many topics, although another has filled its share since the pop', async () => {
  const { at, invoke } = await startTenants({ maxTopicEntries: '70' });
  await invoke('honest', createTopic('honest-wide', { readQueueNums: 1024 }));
  await invoke('honest', send('honest'));
  expect(await invoke('honest', pop('honest', 'honest', 30_000))).toBe(SUCCESS);
  for (let index = 0; index < 40; index++) await invoke('hostile', createTopic(`hostile${index}`));
  expect(await invoke('honest', createTopic('honest-new'))).toBe(SYSTEM_BUSY);
  await at.cluster.world.run(35_000);
  expect(await invoke('honest', pop('honest', 'honest'))).toBe(SUCCESS);
});

it('rejects statistics of more queues than a response can hold', async () => {
  const { invoke } = await startTenants({ maxTopicEntries: '9000000' });
  const topics = ['hostile1', 'hostile2', 'hostile3'];
  for (const topic of topics) await invoke('hostile', createTopic(topic, { readQueueNums: 65_536 }));
  const header = { consumerGroup: 'hostile', topicList: topics.join(';') };
  expect(await invoke('hostile', { code: RequestCode.GET_CONSUME_STATS, header })).toBe(INVALID_PARAMETER);
});

it('stores no offset of a static topic for a group that does not exist', async () => {
  const { invoke, core } = await startTenants({ autoCreateSubscriptionGroup: 'false' });
  await invoke('hostile', staticTopic('hostile-s', core.config.brokerName));
  for (const group of ['hostile', 'hostile-unknown']) await invoke('hostile', commit('hostile-s', group));
  expect(core.offsets.groupsOf('hostile-s')).toEqual(['hostile']);
});

it("does not list another user's lite topics through a group that is bound to their parent", async () => {
  const { at, invoke } = await startTenants({}, true);
  await invoke('hostile', createGroup('hostile-spy', { '+lite.bind.topic': 'honest', '+lite.sub.wildcard': 'true' }));
  await at.cluster.world.run(1000);
  const lagOf = (group: string) => ({ code: RequestCode.GET_LITE_GROUP_INFO, header: { group, topK: 10 } });
  for (const { address } of at.cluster.brokers) {
    expect(await at.invoke('hostile', lagOf('hostile'), address)).toBe(SUCCESS);
    expect(await at.invoke('hostile', lagOf('hostile-spy'), address)).toBe(ResponseCode.NO_PERMISSION);
  }
});
