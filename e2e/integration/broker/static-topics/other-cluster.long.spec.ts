import { Requests } from '@batonmq/protocol';
import {
  RemotingClient,
  RequestCode,
  ResponseCode,
  signWith,
  writeJson,
  type OutgoingRequest,
} from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { bodiesOf, settle } from '../../support/raw-client';
import { innerClientAuthenticationCredentials } from '../../support/secured-proxy';

const SECURED = { authenticationEnabled: 'true', authorizationEnabled: 'true', innerClientAuthenticationCredentials };
const topic = 'Orders';
const TOPIC_FIELDS = { topic, defaultTopic: 'TBW102', readQueueNums: '1', writeQueueNums: '1', perm: '6' };
const QUEUE = { topic, consumerGroup: 'billing', queueId: 0 };

/** `broker-a` has a message of the topic. The user `team` exists only at `broker-b`, in another cluster. */
async function twoClusters(brokerProperties: Record<string, string>, userType = 'Normal') {
  const cluster = new SimulatedCluster({ seed: 1, brokers: 1, controllers: 1, brokerProperties });
  const [second] = cluster.addReplicaGroup('broker-b', 1, { brokerClusterName: 'Second' });
  await cluster.start();
  const [first] = cluster.brokers;
  const host = cluster.client('office');
  const client = new RemotingClient(host);
  const caller = (user: string, address: string) => (request: OutgoingRequest) => {
    const sign = signWith(host.checksums, { accessKey: user, secretKey: `${user}-secret` });
    return settle(cluster, client.invoke(address, sign(request), 20_000));
  };

  const atFirst = caller('cluster', first!.address);
  const atSecond = caller('cluster', second!.address);
  const entries = ['Topic:Orders', 'Group:billing'].map((resource) => ({
    resource,
    actions: ['Create', 'Sub'],
    decision: 'Allow',
  }));
  const message = { a: 'shop', b: topic, c: 'TBW102', d: '1', e: '0', f: '0', g: '1', h: '0' };
  const user = writeJson({ password: 'team-secret', userType });
  const acl = writeJson({ policies: [{ entries }] });
  const responses = [
    await atFirst({ code: RequestCode.UPDATE_AND_CREATE_TOPIC, header: TOPIC_FIELDS }),
    await atFirst({ code: RequestCode.SEND_MESSAGE_V2, header: message, body: Buffer.from('private') }),
    await atFirst({ code: RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, body: writeJson({ groupName: 'billing' }) }),
    await atFirst(Requests.UpdateConsumerOffset.request({ ...QUEUE, commitOffset: 0 })),
    await atSecond({ code: RequestCode.AUTH_CREATE_USER, header: { username: 'team' }, body: user }),
    await atSecond({ code: RequestCode.AUTH_CREATE_ACL, header: { subject: 'User:team' }, body: acl }),
  ];
  expect(responses.filter(({ code }) => code !== ResponseCode.SUCCESS)).toEqual([]);
  await cluster.world.run(1000);

  const team = caller('team', second!.address);
  return {
    cluster,
    first: first!,
    second: second!,
    team,
    /** Makes a static topic whose queue has been at these groups, oldest first. */
    map(...brokerNames: string[]) {
      const items = brokerNames.map((bname, gen) => ({ gen, bname, queueId: 0, logicOffset: gen * 1000 }));
      const body = writeJson({ topic, bname: 'broker-b', epoch: 1, totalQueues: 1, hostedQueues: { 0: items } });
      return team({ code: RequestCode.UPDATE_AND_CREATE_STATIC_TOPIC, header: TOPIC_FIELDS, body });
    },
    pull(queueOffset = 0) {
      const range = { queueOffset, maxMsgNums: 4, commitOffset: 0, suspendTimeoutMillis: 0 };
      return team(Requests.PullMessage.request({ ...QUEUE, ...range, sysFlag: 4, subscription: '*', subVersion: 0 }));
    },
  };
}

describe('a broker with access control, whose name server also has another cluster', () => {
  it('rejects the move of a queue from that cluster, and creates nothing', async () => {
    const { map, second } = await twoClusters(SECURED);
    expect(await map('broker-a', 'broker-b')).toMatchObject({
      code: ResponseCode.NO_PERMISSION,
      remark: expect.stringContaining('cannot use broker-a, which is not in the cluster Second'),
    });
    expect(second.service!.core.topics.get(topic)).toBeUndefined();
  });

  it('neither reads nor commits there for an older range of a static topic', async () => {
    const { map, pull, team, first } = await twoClusters(SECURED);
    expect((await map('broker-a', 'broker-b', 'broker-b')).code).toBe(ResponseCode.SUCCESS);

    const pulled = await pull();
    expect(pulled).toMatchObject({ code: ResponseCode.PULL_OFFSET_MOVED, extFields: { nextBeginOffset: '1000' } });
    expect(bodiesOf(pulled)).toEqual([]);

    const committed = await team(Requests.UpdateConsumerOffset.request({ ...QUEUE, commitOffset: 1 }));
    expect(committed.code).toBe(ResponseCode.NO_PERMISSION);
    expect(first.service!.core.offsets.query(topic, 'billing', 0)).toBe(0);
  });

  it('sends a pull past such a range in the middle of a queue, without an offset reset', async () => {
    const { map, pull } = await twoClusters(SECURED);
    await map('broker-b', 'broker-a', 'broker-b', 'broker-b');

    const pulled = await pull(1000);

    expect(pulled).toMatchObject({ code: ResponseCode.PULL_RETRY_IMMEDIATELY, extFields: { nextBeginOffset: '2000' } });
  });

  it('answers queries as if such a range had expired, so that a consumer group can start', async () => {
    const { map, team } = await twoClusters(SECURED);
    await map('broker-a', 'broker-b', 'broker-b');
    const startOfOwnRanges = { code: ResponseCode.SUCCESS, extFields: { offset: '1000' } };

    expect(await team(Requests.QueryConsumerOffset.request(QUEUE))).toMatchObject(startOfOwnRanges);
    expect(await team(Requests.GetMinOffset.request(QUEUE))).toMatchObject(startOfOwnRanges);
    expect((await team(Requests.SearchOffsetByTimestamp.request({ ...QUEUE, timestamp: 0 }))).code).toBe(
      ResponseCode.SUCCESS,
    );
    expect(await team(Requests.GetEarliestMsgStoreTime.request(QUEUE))).toMatchObject({
      extFields: { timestamp: '-1' },
    });
  });

  it('does not follow a master there that its own Super user names', async () => {
    const { cluster, team, first, second } = await twoClusters(SECURED, 'Super');
    const header = { masterAddress: first.address, masterBrokerId: 7, masterEpoch: 9, syncStateSetEpoch: 9 };
    await team(Requests.NotifyBrokerRoleChanged.request(header, { syncStateSet: [7], syncStateSetEpoch: 9 }));
    await cluster.world.run(1000);
    expect(second.service!.role).toMatchObject({ isMaster: true, epoch: 1 });
  });
});

it('without access control, a static topic spans clusters', async () => {
  const { map, pull } = await twoClusters({});
  expect((await map('broker-a', 'broker-b')).code).toBe(ResponseCode.SUCCESS);
  expect(bodiesOf(await pull())).toEqual(['private']);
});

it('with access control, a static topic spans the groups of one cluster', async () => {
  const { map, pull } = await twoClusters({ ...SECURED, brokerClusterName: 'Second' });
  expect((await map('broker-a', 'broker-b')).code).toBe(ResponseCode.SUCCESS);
  expect(bodiesOf(await pull())).toEqual(['private']);
});
