import { pair, parseOffsetMessageId } from '@batonmq/message';
import {
  RemotingClient,
  RequestCode,
  ResponseCode,
  signWith,
  writeJson,
  type OutgoingRequest,
} from '@batonmq/remoting';
import { settle } from '../support/raw-client';
import { TOPIC } from '../support/proxied-run';
import { SecuredProxy } from '../support/secured-proxy';

const HALF = 4;
const LARGE = { mappedFileSizeCommitLog: String(64 << 20), maxMessageSize: String(4 << 20) };
const HOSTILE_TOPICS = ['hostile', 'hostile1', 'hostile2'];
const publishing = (...names: string[]) => ({ publishing: { topics: names.map((name) => ({ name })) } });
const allow = (resource: string) => ({ resource, actions: ['Pub'], decision: 'Allow' });

const half = (topic: string, group: string, bytes = 1): OutgoingRequest => ({
  code: RequestCode.SEND_MESSAGE_V2,
  header: {
    a: group,
    b: topic,
    c: 'TBW102',
    d: 1,
    e: 0,
    f: HALF,
    g: 1,
    h: 0,
    i: pair('TRAN_MSG', 'true') + pair('PGROUP', group) + pair('UNIQ_KEY', 'id'),
  },
  body: Buffer.alloc(bytes),
});

async function startTenants(keys: Record<string, string>) {
  const at = await new SecuredProxy(keys).start();
  const queues = { defaultTopic: 'TBW102', readQueueNums: '1', writeQueueNums: '1', perm: '6' };
  for (const topic of HOSTILE_TOPICS) {
    await at.operate(RequestCode.UPDATE_AND_CREATE_TOPIC, { topic, ...queues, attributes: '+message.type=MIXED' });
  }
  await at.user('honest', allow(`Topic:${TOPIC.name}`));
  await at.user('hostile', allow('Topic:hostile*'));
  const connect = (user: string, address = at.cluster.master?.address ?? '') => {
    const sign = signWith(at.clientHost.checksums, { accessKey: user, secretKey: `${user}-secret` });
    const client = new RemotingClient(at.clientHost, { sign });
    const checked: string[] = [];
    client.handle(RequestCode.CHECK_TRANSACTION_STATE, ({ extFields }) => void checked.push(`${extFields['topic']}`));
    const invoke = (request: OutgoingRequest) => settle(at.cluster, client.invoke(address, request, 60_000));
    const join = (groupName: string) =>
      invoke({ code: RequestCode.HEART_BEAT, body: writeJson({ clientID: user, producerDataSet: [{ groupName }] }) });
    return { checked, invoke, join };
  };
  return { at, world: at.cluster.world, connect };
}

async function behindWhitelistedProxy() {
  const { at, world, connect } = await startTenants({
    aclEnable: 'true',
    rocketmqHome: '/home',
    enableLmq: 'true',
    enableMultiDispatch: 'true',
  });
  for (const { service } of at.cluster.brokers) {
    const { files } = service!.core.host;
    files.makeDirs('/home/conf');
    files.replace('/home/conf/plain_acl.yml', `globalWhiteRemoteAddresses: [${at.proxy.host.machine.address}]`);
  }
  await world.run(2000);
  return {
    at,
    world,
    honest: connect('honest', at.proxy.nameServer),
    hostile: connect('hostile', at.proxy.nameServer),
  };
}

it('authorizes the clients of a whitelisted proxy again at the broker, and tells their connections apart', async () => {
  const { at, hostile } = await behindWhitelistedProxy();
  const send = async (i: string) => {
    const request = half('hostile', 'shop');
    return (await hostile.invoke({ ...request, header: { ...request.header, f: 0, i } })).code;
  };
  expect([await send(''), await send(pair('INNER_MULTI_DISPATCH', '%LMQ%honest'))]).toEqual([
    ResponseCode.SUCCESS,
    ResponseCode.NO_PERMISSION,
  ]);
  await at.client('honest').tell(publishing(TOPIC.name));
  await hostile.join('shop');
  await at.cluster.world.run(1000);
  const members = [...at.cluster.master!.service!.core.clients.producerGroups()].flatMap(([, group]) => [
    ...group.values(),
  ]);
  expect(members.map(({ peer }) => peer.user)).toEqual(expect.arrayContaining(['hostile']));
  expect(members.map(({ peer }) => peer.user)).not.toContain('');
});

it("hides others' transactions from the clients of a proxy whose address is whitelisted", async () => {
  const { world, honest, hostile } = await behindWhitelistedProxy();
  for (const one of [honest, hostile]) await one.join('shop');
  const { extFields } = await honest.invoke(half(TOPIC.name, 'shop'));
  await world.run(5000);
  const header = {
    producerGroup: 'shop',
    tranStateTableOffset: 0,
    commitOrRollback: 12,
    msgId: 'id',
    commitLogOffset: parseOffsetMessageId(String(extFields['msgId'])).physicalOffset,
  };
  const codes: number[] = [];
  for (const one of [hostile, honest]) {
    codes.push((await one.invoke({ code: RequestCode.END_TRANSACTION, header })).code);
  }
  expect({ honest: honest.checked[0], hostile: hostile.checked, codes }).toEqual({
    honest: TOPIC.name,
    hostile: [],
    codes: [ResponseCode.NO_PERMISSION, ResponseCode.SUCCESS],
  });
});

it('spends no checks on a proxy that serves a topic with the name of the producer group', async () => {
  const { at, world, connect } = await startTenants({ transactionCheckMax: '3' });
  await at.client('hostile').tell(publishing('hostile'));
  const honest = connect('honest');
  await honest.invoke(half(TOPIC.name, 'hostile'));
  await world.run(8000);
  await honest.join('hostile');
  await world.run(3000);
  expect(honest.checked[0]).toBe(TOPIC.name);
});

it("delivers a check although another tenant's checks fill the proxy's connection", async () => {
  const { at, world, connect } = await startTenants({
    ...LARGE,
    transactionCheckInterval: '5000',
    transactionCheckMax: '1',
  });
  const hostile = connect('hostile');
  const sizes = [...Array<number>(7).fill(4 << 20), ...Array.from({ length: 22 }, (_, index) => (2 << 20) >> index)];
  for (const [index, bytes] of sizes.entries()) {
    const topic = HOSTILE_TOPICS[index % HOSTILE_TOPICS.length] as string;
    expect((await hostile.invoke(half(topic, topic, bytes))).code).toBe(ResponseCode.SUCCESS);
  }
  await connect('honest').invoke(half(TOPIC.name, TOPIC.name, 1000));
  await world.run(2000);
  await at.client('hostile').tell(publishing(...HOSTILE_TOPICS));
  const honest = at.client('honest');
  await honest.tell(publishing(TOPIC.name));
  await world.run(12_000);
  expect(honest.told.filter((one) => one.recoverOrphanedTransactionCommand)).toHaveLength(1);
});

it("charges a proxy's connection to no tenant, whoever uses it first after a failover", async () => {
  const { at, world } = await startTenants({});
  const hostile = at.client('hostile');
  const messageQueue = { topic: { name: 'hostile' }, broker: { name: 'broker-a' } };
  await at.user('hostile', { resource: 'Topic:hostile', actions: ['Pub', 'Get'], decision: 'Allow' });
  expect(await hostile.invoke('QueryOffset', { messageQueue })).toBe('OK');
  at.cluster.kill(at.cluster.master?.name ?? '');
  expect(await hostile.invoke('QueryOffset', { messageQueue })).toBe('OK');
  await at.client('honest').tell(publishing(TOPIC.name));
  await world.run(1000);
  const members = at.cluster.master?.service?.core.clients.producerGroup(TOPIC.name)?.values() ?? [];
  expect([...members].map(({ peer }) => peer.user)).toEqual(['cluster']);
});
