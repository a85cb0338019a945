import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { ORDER_TOPIC_CONFIG } from '../src/kv-config';
import { ADDRESS, SimulatedNameServer } from './simulated-name-server';

const KEY = { namespace: ORDER_TOPIC_CONFIG, key: 'T' };
const SLOW_SYNC_MS = 1000;

let fixture: SimulatedNameServer;
beforeEach(async () => {
  fixture = new SimulatedNameServer();
  await fixture.start({ orderMessageEnable: true, configBlackList: 'enableTopicList' });
  await fixture.send(Requests.PutKvConfig.request({ ...KEY, value: 'b:4' }));
});

async function storedValue(key = KEY.key): Promise<string | undefined> {
  const response = await fixture.send(Requests.GetKvConfig.request({ ...KEY, key }), 'reader');
  return response.extFields['value']?.toString();
}

describe.each([
  ['a put', Requests.PutKvConfig.request({ ...KEY, value: 'b:8' }), 'b:8'],
  ['a deletion', Requests.DeleteKvConfig.request(KEY), undefined],
])('%s in the KV configuration', (_name, change, changedValue) => {
  it('survives a power loss right after its response', async () => {
    fixture.namesrv.disk.hangSyncs(fixture.world.now() + SLOW_SYNC_MS);
    await fixture.send(change);

    fixture.namesrv.crash();
    await fixture.start();

    expect(await storedValue()).toBe(changedValue);
  });

  it.each([
    ['file', (path: string) => path.includes('kvConfig')],
    ['directory', (path: string) => !path.includes('kvConfig')],
  ])('fails and takes no effect if the %s cannot be synced', async (_what, matchesPath) => {
    fixture.namesrv.disk.failSyncs(matchesPath);

    const response = await fixture.send(change);

    expect(response.code).toBe(ResponseCode.SYSTEM_ERROR);
    expect(await storedValue()).toBe('b:4');
  });

  it('shows in the route once it is durable, and not before', async () => {
    await fixture.register('m', 0);
    fixture.namesrv.disk.hangSyncs(fixture.world.now() + SLOW_SYNC_MS);

    await fixture.client('observer').oneway(ADDRESS, change);
    expect((await fixture.route())?.orderTopicConf).toBe('b:4');

    await fixture.pass(2 * SLOW_SYNC_MS);
    expect((await fixture.route())?.orderTopicConf).toBe(changedValue);
  });

  it('is not undone by a concurrent change of another key', async () => {
    fixture.namesrv.disk.hangSyncs(fixture.world.now() + SLOW_SYNC_MS);

    await fixture.client('observer').oneway(ADDRESS, change);
    await fixture.send(Requests.PutKvConfig.request({ ...KEY, key: 'U', value: 'b:1' }));

    expect(await storedValue('T')).toBe(changedValue);
    expect(await storedValue('U')).toBe('b:1');
  });
});

it('rejects a put without a key', async () => {
  const response = await fixture.send(Requests.PutKvConfig.request({ namespace: 'ns', value: 'v' }));

  expect(response.code).toBe(ResponseCode.SYSTEM_ERROR);
});

it.each(['configBlackList', 'configStorePath', 'kvConfigPath', 'rocketmqHome', 'enableTopicList'])(
  'refuses to change %s, which is on the built-in or the configured black list',
  async (key) => {
    const response = await fixture.send(Requests.UpdateNamesrvConfig.request({}, `${key}=false`));

    expect(response.code).toBe(ResponseCode.NO_PERMISSION);
  },
);
