import { ClusterUsers } from '@batonmq/auth';
import { RemotingClient, RequestCode, ResponseCode, signWith } from '@batonmq/remoting';
import { clientMemoryOf } from '@batonmq/remoting/internals';
import { send, startTenants } from './tenants';

it('bounds the denied requests that wait for a refresh of the policies', async () => {
  const { at, world } = await startTenants({});
  expect(await at.invoke('hostile', send('hostile', ''))).toBe(ResponseCode.SUCCESS);
  clientMemoryOf(at.proxy.host).requests.capacity = 21 << 20;
  jest.spyOn(ClusterUsers.prototype, 'refresh').mockReturnValue(new Promise(() => {}));
  const sign = signWith(at.clientHost.checksums, { accessKey: 'hostile', secretKey: 'hostile-secret' });
  const client = new RemotingClient(at.clientHost, { sign });
  const denied = {
    code: RequestCode.GET_MAX_OFFSET,
    header: { topic: 'honest', queueId: 0 },
    body: Buffer.alloc(3 << 20),
  };
  const codes: number[] = [];
  for (let count = 0; count < 6; count++) {
    void client.invoke(at.proxy.nameServer, denied, 60_000).then(({ code }) => codes.push(code));
    await world.run(1000);
  }
  expect(codes).toEqual([ResponseCode.NO_PERMISSION]);
});
