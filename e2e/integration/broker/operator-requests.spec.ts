import { Requests } from '@batonmq/protocol';
import { ResponseCode, decodeReply, type OutgoingRequest, type RemotingCommand } from '@batonmq/remoting';
import type { SimulatedCluster } from '@batonmq/testing';
import { RawClient, bodiesOf, settle, startOrders, switchMaster } from '../support/raw-client';

const { SUCCESS, NO_PERMISSION, INVALID_PARAMETER } = ResponseCode;
const topic = 'Orders';
const group = 'billing';

let cluster: SimulatedCluster;
let client: RawClient;
const ask = (request: OutgoingRequest): Promise<RemotingCommand> =>
  settle(cluster, client.remoting.invoke(cluster.master?.address ?? '', request, 10_000));
const codeOf = async (request: OutgoingRequest): Promise<number> => (await ask(request)).code;
const commit = (consumerGroup: string, offset: number) =>
  client.pull(0, { consumerGroup, sysFlag: '5', commitOffset: String(offset) });
const cores = () => cluster.brokers.map(({ service }) => service?.core);

beforeEach(async () => {
  cluster = await startOrders({ enableLmq: 'true', enableMultiDispatch: 'true' });
  client = new RawClient(cluster);
  for (const body of ['a', 'b', 'c']) await client.send(body);
});

it('forbids a group to pull and pop one topic, on every replica, until it is allowed or deleted (353)', async () => {
  const isReadable = async (name: string, readable?: boolean): Promise<boolean> => {
    const type = Requests.UpdateAndGetGroupForbidden;
    return decodeReply(type, await ask(type.request({ group, topic: name, readable }))).body.readable;
  };
  await commit(group, 0);
  expect([await isReadable(topic), await isReadable(topic, false), await isReadable('Other', false)]).toEqual([
    true,
    false,
    false,
  ]);
  for (const { name } of cluster.brokers) cluster.kill(name);
  for (const { name } of cluster.brokers) cluster.restart(name);
  await cluster.until('the group is back', 60_000, () => cluster.isComplete());
  await switchMaster(cluster);
  const attempts = [
    await client.pull(0),
    await new RawClient(cluster, 'slave').pull(0),
    await settle(cluster, client.pop(0)),
  ];
  expect(attempts.map(({ code }) => code)).toEqual([NO_PERMISSION, NO_PERMISSION, NO_PERMISSION]);
  expect(attempts[0]?.extFields['forbiddenType']).toBe('5');
  for (const name of [`%RETRY%${group}_${topic}`, `%RETRY%${group}+${topic}`]) {
    expect((await client.pull(0, { topic: name })).code).toBe(NO_PERMISSION);
  }
  expect((await client.pull(0, { consumerGroup: 'others' })).code).toBe(SUCCESS);
  for (const page of [{}, { from: 0, count: 100 }]) {
    const { body } = await ask(Requests.GetAllSubscriptionGroupConfig.request(page));
    expect(String(body)).toContain('"forbiddenTable":{"billing":{"Orders":4,"Other":4}}');
  }

  expect([await isReadable(topic, true), await isReadable('Other')]).toEqual([true, false]);
  expect(bodiesOf(await client.pull(0))).toEqual(['a', 'b', 'c']);
  await ask(Requests.DeleteSubscriptionGroup.request({ groupName: group, cleanOffset: false }));
  expect(await isReadable('Other')).toBe(true);
});

it('reports the lowest offset of the groups, and changes none (308)', async () => {
  await commit('slow', 1);
  await commit(group, 2);
  const lowest = async (filterGroups?: string): Promise<string> =>
    String((await ask(Requests.QueryCorrectionOffset.request({ topic, compareGroup: group, filterGroups }))).body);
  expect(await lowest('slow,unknown')).toMatch(/^{"correctionOffsets":{"?0"?:2}}$/);
  expect(await lowest()).toMatch(/:1}}$/);
});

it('deletes all topics of a list, or none (5002)', async () => {
  await cluster.createTopic('Other', 1);
  const remove = (...topicList: string[]) => codeOf(Requests.DeleteTopicInBrokerList.request({}, { topicList }));
  const remaining = () => cores().map((core) => [topic, 'Other'].filter((name) => core?.topics.get(name)).length);
  expect([await remove(), await remove(topic, 'TBW102')]).toEqual([INVALID_PARAMETER, INVALID_PARAMETER]);
  expect(cluster.master?.service?.core.topics.get(topic)).toBeDefined();
  expect(await remove(topic, 'Other', topic)).toBe(SUCCESS);
  await cluster.until('all replicas have deleted both', 5000, () => remaining().every((count) => count === 0));
});

it.each([
  [false, 1],
  [true, undefined],
])('deletes a list of groups with cleanOffset=%s (5003)', async (cleanOffset, offset) => {
  const groupNameList = [group, 'others'];
  for (const name of groupNameList) await commit(name, 1);
  expect(await codeOf(Requests.DeleteSubscriptionGroupList.request({}, {}))).toBe(INVALID_PARAMETER);
  expect(await codeOf(Requests.DeleteSubscriptionGroupList.request({}, { groupNameList, cleanOffset }))).toBe(SUCCESS);
  const core = cluster.master?.service?.core;
  expect(groupNameList.map((name) => core?.groups.get(name))).toEqual([undefined, undefined]);
  expect(groupNameList.map((name) => core?.offsets.query(topic, name, 0))).toEqual([offset, offset]);
});

it('assigns the queue of an LMQ, which has no route (400)', async () => {
  const query = { topic: '%LMQ%room', consumerGroup: group, clientId: 'worker', strategyName: 'AVG' };
  await ask(Requests.Heartbeat.request({}, { clientID: 'worker', consumerDataSet: [{ groupName: group }] }));
  const response = await ask(Requests.QueryAssignment.request({}, { ...query, messageModel: 'CLUSTERING' }));
  expect(decodeReply(Requests.QueryAssignment, response).body.messageQueueAssignments).toMatchObject([
    { messageQueue: { topic: '%LMQ%room', brokerName: 'broker-a', queueId: 0 } },
  ]);
});
