import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { TOPIC, createProxy } from '../support/proxied-run';
import { SecuredProxy, innerClientAuthenticationCredentials } from '../support/secured-proxy';

const { NO_PERMISSION, SERVICE_NOT_AVAILABLE, SUCCESS } = ResponseCode;
const MAY_SEND = { resource: `Topic:${TOPIC.name}`, actions: ['Pub'], decision: 'Allow' };

it('a proxy that starts before the brokers answers with a temporary error, over both protocols', async () => {
  const secured = await new SecuredProxy().start();
  const { cluster } = secured;
  await secured.user('shop', MAY_SEND);
  for (const node of cluster.brokers) node.kill();
  secured.proxy = createProxy(cluster, 'restarted', {
    authenticationEnabled: true,
    innerClientAuthenticationCredentials,
  });
  const route = Requests.GetRouteInfoByTopic.request({ topic: TOPIC.name });
  const answersTo = async (user: string) => [await secured.invoke(user, route), await secured.client(user).send()];

  expect(await answersTo('shop')).toEqual([SERVICE_NOT_AVAILABLE, 'INTERNAL_SERVER_ERROR']);
  expect(await answersTo('unknown')).toEqual([SERVICE_NOT_AVAILABLE, 'INTERNAL_SERVER_ERROR']);
  expect(await secured.invoke(undefined, route)).toBe(NO_PERMISSION);

  await cluster.start();
  await cluster.world.run(5000);
  expect(await answersTo('shop')).toEqual([SUCCESS, 'OK']);
  expect(await answersTo('unknown')).toEqual([NO_PERMISSION, 'UNAUTHORIZED']);
});

describe('a replica that reaches neither a controller nor a master', () => {
  const status = Requests.GetBrokerHaStatus.request({});

  async function restartAlone(secured: SecuredProxy, { isEmpty }: { isEmpty: boolean }): Promise<string> {
    const { cluster } = secured;
    const slave = cluster.brokers.find((node) => node !== cluster.master)!;
    await cluster.world.run(1000);
    slave.kill();
    if (isEmpty) slave.machine.boot().files.removeTree('/store');
    cluster.partition([slave.name], ['controller-1', cluster.master!.name]);
    slave.start();
    await cluster.world.run(1000);
    return slave.address;
  }

  it('answers with a temporary error until it has copied the users, if it is empty', async () => {
    const secured = await new SecuredProxy().start();
    await secured.user('shop', MAY_SEND);
    const address = await restartAlone(secured, { isEmpty: true });

    expect(await secured.invoke('shop', status, address)).toBe(SERVICE_NOT_AVAILABLE);
    expect(await secured.invoke('cluster', status, address)).toBe(SUCCESS);
    expect(await secured.invoke('cluster', Requests.AuthListUser.request({}), address)).toBe(SERVICE_NOT_AVAILABLE);

    secured.cluster.heal();
    await secured.cluster.world.run(10_000);
    expect(await secured.invoke('unknown', status, address)).toBe(NO_PERMISSION);
  });

  it('denies an unknown user at once, if it has its store', async () => {
    const secured = await new SecuredProxy().start();
    await secured.user('shop', MAY_SEND);
    const address = await restartAlone(secured, { isEmpty: false });

    expect(await secured.invoke('unknown', status, address)).toBe(NO_PERMISSION);
  });
});
