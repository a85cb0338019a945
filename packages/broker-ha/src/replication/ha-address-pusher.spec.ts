import { Scope } from '@batonmq/host';
import { World } from '@batonmq/simulator';
import { RemotingClient, RemotingServer, RequestCode } from '@batonmq/remoting';
import { HaAddressPusher } from './ha-address-pusher';

it('pushes the HA address only to unconnected slaves, for a limited time', async () => {
  const world = new World({ seed: 1 });
  const told: string[] = [];
  for (const id of [2, 3]) {
    const server = new RemotingServer(world.machine(`b${id}`, { address: `10.1.0.${id}` }).boot(), {
      host: '0.0.0.0',
      port: 10911,
    });
    server.handle(RequestCode.EXCHANGE_BROKER_HA_INFO, ({ extFields }) => {
      told.push(`${id}: ${extFields['masterHaAddress']}`);
      return { code: 0 };
    });
    void server.start();
  }
  const host = world.machine('b1', { address: '10.1.0.1' }).boot();
  let ids: number[] = [];
  const others = (): [number, string][] => ids.map((id) => [id, `10.1.0.${id}:10911`]);
  const own = { brokerAddr: '10.1.0.1:10911', haServerAddr: '10.1.0.1:10912' };
  const connected = [3];
  const addressPusher = new HaAddressPusher(
    new RemotingClient(host),
    {
      others,
      refresh: async () => {
        ids = [2, 3];
      },
    },
    own,
    {
      selfId: () => 1,
      connected: () => connected,
    },
  );
  addressPusher.begin(new Scope(host, 'master'));
  await world.run(1500);
  expect(told).toEqual(['2: 10.1.0.1:10912']);
  connected.push(2);
  await world.run(5000);
  expect(told).toHaveLength(1);
  connected.pop();
  await world.run(60_000);
  expect(told.length).toBeLessThan(30);
  const before = told.length;
  await world.run(60_000);
  expect(told).toHaveLength(before);
});
