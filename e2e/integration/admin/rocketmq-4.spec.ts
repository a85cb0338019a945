import { Admin } from '@batonmq/admin';
import { Producer } from '@batonmq/client';
import { RemotingServer, RequestCode, ResponseCode } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { coreOf } from '../support/metadata-group';
import { settle } from '../support/traffic';

/** A classic pair that, like RocketMQ 4, does not know the requests for one topic and for the state of replication. */
async function oldPair(brokerRole: string) {
  const keys = new Map<string, Record<string, string>>();
  const brokerPropertiesAt = (address: string) => ({ enableControllerMode: 'false', ...keys.get(address) });
  const cluster = new SimulatedCluster({ seed: 1, brokers: 2, controllers: 1, brokerPropertiesAt });
  const master = cluster.brokers[0]!;
  const slave = cluster.brokers[1]!;
  keys.set(master.machine.address, { brokerRole, brokerId: '0' });
  keys.set(slave.machine.address, { brokerRole: 'SLAVE', brokerId: '1' });
  for (const node of [...cluster.nameServers, ...cluster.controllers, master, slave]) node.start();
  await cluster.world.run(8000);

  const respond = (requestCode: number, code: number): void => {
    for (const node of cluster.brokers) {
      coreOf(node).requests.intercept((request) => (request.code === requestCode ? { code, remark: 'no' } : undefined));
    }
  };
  respond(RequestCode.GET_BROKER_HA_STATUS, ResponseCode.REQUEST_CODE_NOT_SUPPORTED);
  respond(RequestCode.GET_TOPIC_CONFIG, ResponseCode.REQUEST_CODE_NOT_SUPPORTED);
  const admin = new Admin({ host: cluster.client('tool'), nameServers: cluster.namesrvAddress });
  const doctor = () => settle(cluster, admin.doctor({ gracePeriodMs: 0 }));
  return { cluster, master, slave, admin, respond, doctor };
}

it('doctor finds no problem, and says that it could not check replication', async () => {
  const { findings, notChecked } = await (await oldPair('ASYNC_MASTER')).doctor();

  expect(findings).toEqual([]);
  expect(notChecked.map(({ kind }) => kind)).toContain('replication-unknown');
});

it('doctor does not report a broker as down that denies access as ACL 1.0 does', async () => {
  const { respond, doctor } = await oldPair('ASYNC_MASTER');
  respond(RequestCode.GET_BROKER_RUNTIME_INFO, ResponseCode.SYSTEM_ERROR);

  const { findings } = await doctor();

  expect(findings.map(({ kind }) => kind)).toEqual(['unchecked', 'unchecked']);
});

it.each([
  ['ASYNC_MASTER', []],
  ['SYNC_MASTER', ['unchecked']],
])('stopping the slave of an %s has the risks %j', async (role, kinds) => {
  const { cluster, admin, slave } = await oldPair(role);

  const risks = await settle(cluster, admin.stopRisks(slave.address));

  expect(risks.map(({ kind }) => kind)).toEqual(kinds);
});

it('judges the stop of a name server that ignores the requests that it does not know', async () => {
  const { cluster, admin } = await oldPair('ASYNC_MASTER');
  const host = cluster.client('old name server');
  const server = new RemotingServer(host, { host: '0.0.0.0', port: 9876 });
  server.handle(RequestCode.GET_BROKER_CONFIG, () => new Promise(() => {}));
  server.handle(RequestCode.GET_BROKER_CLUSTER_INFO, () => ({ code: ResponseCode.SUCCESS, body: Buffer.from('{}') }));
  await settle(cluster, server.start());

  const risks = await settle(cluster, admin.stopRisks(`${host.machine.address}:9876`));

  expect(risks).toEqual(await settle(cluster, admin.stopRisks(cluster.namesrvAddress)));
});

it('finds the settings of a topic in the list of all topics', async () => {
  const { cluster, master, admin } = await oldPair('ASYNC_MASTER');

  const find = (topic: string) => settle(cluster, admin.topics.findConfig(master.address, topic));

  expect(await find('SELF_TEST_TOPIC')).toMatchObject({ readQueueNums: 1 });
  expect(await find('Missing')).toBeUndefined();
});

it('dead letters in a write-only topic are counted, and the redrive names the permission', async () => {
  const { cluster, master, admin } = await oldPair('ASYNC_MASTER');
  const topic = '%DLQ%billing';
  const sizes = { readQueueNums: 1, writeQueueNums: 1, topicFilterType: 'SINGLE_TAG', topicSysFlag: 0, order: false };
  coreOf(master).topics.put({ topicName: topic, perm: 2, attributes: {}, ...sizes });
  await cluster.world.run(2000);
  const producer = new Producer({ host: cluster.client('shop'), nameServers: cluster.namesrvAddress });
  await settle(cluster, producer.send({ topic, body: 'poison' }));

  expect(await settle(cluster, admin.deadLetters.count('billing'))).toBe(1);
  await expect(settle(cluster, admin.deadLetters.redrive('billing'))).rejects.toThrow(/updateTopicPerm.*-p 6/);
});
