import { Requests } from '@batonmq/protocol';
import { RequestCode, ResponseCode, writeJson } from '@batonmq/remoting';
import { SecuredProxy } from '../support/secured-proxy';

/** The proxy signs for a user with such a rule, so the broker does not check that user again. */
const anyTopic = { resource: 'Topic:*', actions: ['Pub', 'Sub'], decision: 'Allow', sourceIps: ['0.0.0.0/0'] };

describe('a proxy whose name server also has another cluster, with the same cluster credentials', () => {
  const at = new SecuredProxy();
  const [other] = at.cluster.addReplicaGroup('a-second', 1, { brokerClusterName: 'Second' });

  beforeAll(async () => {
    await at.start();
    const operate = async (code: number, header: Record<string, string>, body = {}) =>
      expect(await at.invoke('cluster', { code, header, body: writeJson(body) }, other?.address)).toBe(0);
    await operate(RequestCode.AUTH_CREATE_USER, { username: 'outsider' }, { password: 'outsider-secret' });
    await operate(RequestCode.AUTH_CREATE_ACL, { subject: 'User:outsider' }, { policies: [{ entries: [anyTopic] }] });
    await operate(RequestCode.AUTH_CREATE_USER, { username: 'shop' }, { password: 'another' });
    const queues = { defaultTopic: 'TBW102', readQueueNums: '1', writeQueueNums: '1', perm: '6' };
    for (const topic of ['Orders', 'Foreign']) await operate(RequestCode.UPDATE_AND_CREATE_TOPIC, { topic, ...queues });
    await at.user('shop', anyTopic);
    await at.cluster.world.run(11_000);
  });

  it("rejects the other cluster's users", async () => {
    expect(await at.client('outsider').send()).toBe('UNAUTHORIZED');
    const route = Requests.GetRouteInfoByTopic.request({ topic: 'Orders' });
    expect(await at.invoke('outsider', route)).toBe(ResponseCode.NO_PERMISSION);
  });

  it('serves its own users, and only with its own brokers', async () => {
    for (let n = 0; n < 4; n += 1) expect(await at.client('shop').send()).toBe('OK');
    expect(at.cluster.master?.service?.core.store.maxOffsetInQueue('Orders', 0)).toBe(4);
    const route = Requests.GetRouteInfoByTopic.request({ topic: 'Foreign' });
    expect(await at.invoke('shop', route)).toBe(ResponseCode.TOPIC_NOT_EXIST);
  });

  it('assigns only its own queues to a consumer, which gets those of both clusters if it connects directly', async () => {
    const query = {
      topic: 'Orders',
      consumerGroup: 'billing',
      messageModel: 'BROADCASTING',
      clientId: '',
      strategyName: 'AVG',
    };
    const assignedAt = async (address: string | undefined) => {
      const response = await at.response('cluster', Requests.QueryAssignment.request({}, query), address);
      const { messageQueueAssignments } = Requests.QueryAssignment.response.body.of(response);
      return messageQueueAssignments?.map(({ messageQueue }) => messageQueue.brokerName);
    };

    expect(await assignedAt(at.proxy.nameServer)).toEqual(['broker-a']);
    expect(await assignedAt(at.cluster.master?.address)).toEqual(['a-second', 'broker-a']);
  });

  it('does not reach a broker of the other cluster that a call names', async () => {
    const queryAt = (name: string) =>
      at.client('shop').invoke('QueryOffset', { messageQueue: { topic: { name: 'Orders' }, broker: { name } } });
    expect([await queryAt('broker-a'), await queryAt('a-second')]).toEqual(['OK', 'HA_NOT_AVAILABLE']);
  });
});
