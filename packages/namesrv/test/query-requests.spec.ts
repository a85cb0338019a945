import { Requests } from '@batonmq/protocol';
import { decodeReply } from '@batonmq/remoting';
import { DEFAULT_BROKER_TIMEOUT_MS } from '../src/registration';
import { MANY_TOPICS, SimulatedNameServer } from './simulated-name-server';

let fixture: SimulatedNameServer;
beforeEach(() => {
  fixture = new SimulatedNameServer();
});

describe.each([
  ['few', ['T', 'U']],
  ['many', MANY_TOPICS],
])('the cached route of a group with %s topics', (_size, topics) => {
  beforeEach(async () => {
    await fixture.start();
    await fixture.register('old', 0, { epoch: 1, topics });
    await fixture.route();
  });

  it('follows a failover', async () => {
    await fixture.register('new', 0, { epoch: 2 });

    expect(await fixture.members()).toEqual({ 0: 'new:10911' });
  });

  it('is removed with the last broker, as are the topics', async () => {
    fixture.machine('old').kill();
    await fixture.pass(1000);

    expect(await fixture.route()).toBeUndefined();
    const list = await fixture.send(Requests.GetAllTopicListFromNameServer.request({}));
    expect(String(list.body)).toBe('{"topicList":[]}');
  });
});

describe('a route', () => {
  async function groupsIn(zone?: string) {
    const route = await fixture.route('T', zone);
    return route?.brokerDatas.map(({ brokerName }) => brokerName);
  }

  it('is cached separately for each zone', async () => {
    await fixture.start();
    await fixture.register('e', 0, { brokerName: 'e', zoneName: 'East' });
    await fixture.register('w', 0, { brokerName: 'w', zoneName: 'West' });

    expect(await groupsIn('unknown')).toEqual([]);
    expect(await groupsIn('EAST')).toEqual(['e']);
    expect(await groupsIn('west')).toEqual(['w']);
    expect(await groupsIn()).toEqual(['e', 'w']);
  });

  it('follows a group into another zone', async () => {
    await fixture.start();
    await fixture.register('m', 0, { zoneName: 'east' });
    await fixture.route();

    await fixture.register('m', 0, { zoneName: 'west' });

    expect(await fixture.route()).toMatchObject({ brokerDatas: [{ zoneName: 'west' }] });
  });

  it('follows a change of the configuration', async () => {
    await fixture.start();
    await fixture.register('s', 1, { enableActingMaster: true });
    expect(await fixture.members()).toEqual({ 1: 's:10911' });

    await fixture.send(Requests.UpdateNamesrvConfig.request({}, 'supportActingMaster=true'));

    expect(await fixture.members()).toEqual({ 0: 's:10911' });
  });

  it('lists members by id, whatever the order of their registrations', async () => {
    await fixture.start();
    await fixture.register('s', 1);
    await fixture.register('m', 0);

    const response = await fixture.send(Requests.GetRouteInfoByTopic.request({ topic: 'T', zoneMode: false }));

    expect(String(response.body)).toContain('{"0":"m:10911","1":"s:10911"}');
  });

  it('is not served until waitSecondsForService have passed since the start', async () => {
    const host = fixture.namesrv.boot();
    await fixture.pass(60_000);
    await fixture.start({ needWaitForService: true, waitSecondsForService: 10 }, {}, host);

    await fixture.pass(9000);
    await expect(fixture.route()).rejects.toThrow('not ready');

    await fixture.pass(1000);
    expect(await fixture.route()).toBeUndefined();
  });
});

describe('the cluster info', () => {
  const ELECTED = { epoch: 1, heartbeatTimeoutMillis: 2 * DEFAULT_BROKER_TIMEOUT_MS };
  beforeEach(() => fixture.start({ serverChannelMaxIdleTimeSeconds: 600 }));

  async function clusterInfo() {
    const response = await fixture.send(Requests.GetBrokerClusterInfo.request({ withInternalAddresses: true }));
    return decodeReply(Requests.GetBrokerClusterInfo, response).body;
  }
  const displacedMasters = async () => (await clusterInfo()).displacedMasters;

  it('has the internal addresses that differ from the advertised ones', async () => {
    await fixture.register('m', 0, { haServerAddr: 'inside:10912' });
    await fixture.register('s', 1);

    const { internalAddresses } = await clusterInfo();

    expect(internalAddresses).toEqual({ 'm:10911': 'inside:10911' });
  });

  it('names a classic master that an elected one has displaced, until it has been silent for the timeout', async () => {
    await fixture.register('elected', 0, ELECTED);
    await fixture.pass(10_000);
    await fixture.register('classic', 0);

    await fixture.pass(DEFAULT_BROKER_TIMEOUT_MS - 1000);
    expect(await displacedMasters()).toEqual({ b: [{ address: 'classic:10911', isClaiming: true }] });

    await fixture.pass(1000);
    expect(await displacedMasters()).toBeUndefined();
  });

  it('does not name a classic master that has rejoined as a slave', async () => {
    await fixture.register('classic', 0);
    await fixture.register('elected', 0, ELECTED);

    await fixture.register('classic', 2, ELECTED);

    expect(await displacedMasters()).toBeUndefined();
  });

  it('also names a master of another cluster, because it competes for the same route', async () => {
    await fixture.register('elected', 0, ELECTED);

    await fixture.register('classic', 0, { clusterName: 'other' });

    expect(await displacedMasters()).toEqual({ b: [{ address: 'classic:10911', isClaiming: true }] });
  });

  it('does not name a classic master that has stopped', async () => {
    await fixture.register('classic', 0);
    await fixture.register('s', 0, ELECTED);
    expect(await displacedMasters()).toEqual({ b: [{ address: 'classic:10911', isClaiming: false }] });

    fixture.machine('classic').kill();
    await fixture.pass(1000);

    expect(await displacedMasters()).toBeUndefined();
  });
});

it('lists the topics of a cluster as valid JSON when the first topics belong to another one', async () => {
  await fixture.start();
  await fixture.register('other', 0, { clusterName: 'D', brokerName: 'd', topics: ['X', 'Y'] });
  await fixture.register('m', 0);

  const response = await fixture.send(Requests.GetTopicsByCluster.request({ cluster: 'C' }));

  expect(String(response.body)).toBe('{"topicList":["T","U"]}');
});
