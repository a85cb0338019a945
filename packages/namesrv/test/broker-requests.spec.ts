import { Requests, NO_TOPICS } from '@batonmq/protocol';
import { ResponseCode, decodeReply } from '@batonmq/remoting';
import { ADDRESS, HEARTBEAT_TIMEOUT_MS, MANY_TOPICS, SimulatedNameServer, registration } from './simulated-name-server';

const MASTER = { clusterName: 'C', brokerName: 'b', brokerAddr: 'm:10911' };

let fixture: SimulatedNameServer;
beforeEach(() => {
  fixture = new SimulatedNameServer();
});

describe('the address of a registered broker', () => {
  beforeEach(async () => {
    await fixture.start();
    await fixture.register('m', 0);
  });

  it('cannot be registered from another machine', async () => {
    const response = await fixture.send(registration('m', 1), 'stranger');

    expect(response.code).toBe(ResponseCode.NO_PERMISSION);
    expect(await fixture.members()).toEqual({ 0: 'm:10911' });
  });

  it('can be registered on a second connection from its machine', async () => {
    const second = fixture.client('m').forUser('second');

    await fixture.finish(second.invoke(ADDRESS, registration('m', 1), 5000));

    expect(await fixture.members()).toEqual({ 1: 'm:10911' });
  });

  it.each([
    ['is kept in the routes by its own version queries', 'm', { 0: 'm:10911' }],
    ['is not kept in the routes by those of another machine', 'stranger', {}],
  ])('%s', async (_rule, sender, members) => {
    for (let round = 0; round < 4; round += 1) {
      await fixture.send(Requests.QueryDataVersion.request(MASTER), sender);
      await fixture.pass(HEARTBEAT_TIMEOUT_MS / 2);
    }

    expect(await fixture.members()).toEqual(members);
  });
});

describe('an incremental registration', () => {
  beforeEach(async () => {
    await fixture.start({ deleteTopicWithBrokerRegistration: true });
    await fixture.register('m', 0, { topicsSince: NO_TOPICS, topicsUpTo: 'v1' });
  });

  it.each([
    ['is applied and acknowledged if it continues the stored version', 'v1', 'v2', true],
    ['is answered with the stored version if it continues another one', 'v0', 'v1', false],
  ])('%s', async (_rule, topicsSince, acknowledged, isRouted) => {
    const response = await fixture.register('m', 0, { topics: ['V'], topicsSince, topicsUpTo: 'v2' });

    expect(decodeReply(Requests.RegisterBroker, response).header.topicsUpTo).toBe(acknowledged);
    expect((await fixture.route('V')) !== undefined).toBe(isRouted);
  });

  it('of an outdated master is neither applied nor acknowledged', async () => {
    await fixture.register('new', 0, { epoch: 2, topicsSince: 'v1', topicsUpTo: 'v1' });

    const response = await fixture.register('m', 0, { epoch: 1, topics: ['V'], topicsSince: 'v1', topicsUpTo: 'v2' });

    expect(response.extFields).toEqual({});
    expect(await fixture.route('V')).toBeUndefined();
  });

  it('removes only the topics that it reports as deleted', async () => {
    await fixture.register('m', 0, { topics: [], gone: ['T'], topicsSince: 'v1', topicsUpTo: 'v2' });

    expect(await fixture.route('T')).toBeUndefined();
    expect(await fixture.route('U')).toBeDefined();
  });

  it('in chunks removes unnamed topics only with the last chunk', async () => {
    await fixture.register('m', 0, { topics: ['U'], topicsSince: NO_TOPICS, topicsUpTo: 'v2', topicsMore: true });
    expect(await fixture.route('T')).toBeDefined();

    await fixture.register('m', 0, { topics: ['V'], topicsSince: 'v2', topicsUpTo: 'v3' });
    expect(await fixture.route('T')).toBeUndefined();
    expect(await fixture.route('U')).toBeDefined();
  });

  it.each([
    ['b', 'v1'],
    ['unknown', NO_TOPICS],
  ])('of group %s is told by request 322 to continue from %s', async (brokerName, stored) => {
    const query = Requests.QueryDataVersion.request({ ...MASTER, brokerName, topicsUpTo: 'v9' });

    const response = await fixture.send(query, 'm');

    expect(decodeReply(Requests.QueryDataVersion, response).header.topicsUpTo).toBe(stored);
  });
});

describe('with the default configuration', () => {
  beforeEach(() => fixture.start());

  it('a registration keeps the topics that it does not name', async () => {
    await fixture.register('m', 0, { epoch: 1 });

    await fixture.register('m', 0, { epoch: 2, topics: ['U', 'V'] });

    expect(await fixture.route('T')).toBeDefined();
  });

  it('a registration whose connection closes before it is decoded leaves no route', async () => {
    await fixture.register('m', 0);

    fixture.client('m').closeAddress(ADDRESS, registration('m', 0, { topics: MANY_TOPICS }));
    await fixture.pass(1000);

    expect(await fixture.route()).toBeUndefined();
  });

  it('an empty cluster name deletes a topic in all clusters', async () => {
    await fixture.register('m', 0);

    await fixture.send(Requests.DeleteTopicInNamesrv.request({ topic: 'T', clusterName: '' }));

    expect(await fixture.route()).toBeUndefined();
  });
});
