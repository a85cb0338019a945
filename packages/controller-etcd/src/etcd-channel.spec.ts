import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { Metadata, Server, ServerCredentials, credentials, status, type handleUnaryCall } from '@grpc/grpc-js';
import { etcdApi } from './etcd-api';
import { EtcdChannel } from './etcd-channel';

const cleanups: (() => unknown)[] = [];
afterEach(() => Promise.all(cleanups.splice(0).map((cleanup) => cleanup())));

/** A channel to a balancer in front of an etcd that grants leases. */
async function behindBalancer() {
  const etcd = { failure: undefined as status | undefined };
  const server = new Server();
  const same = (bytes: Buffer): Buffer => bytes;
  const grant: handleUnaryCall<Buffer, Buffer> = (_, respond) =>
    etcd.failure === undefined ? respond(null, Buffer.from('1803', 'hex')) : respond({ code: etcd.failure });
  server.register(etcdApi.grant.path, grant, same, same, 'unary');
  const port = await new Promise<number>((resolve) =>
    server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (_, bound) => resolve(bound)),
  );

  const accepted: Socket[] = [];
  const forward = (client: Socket): void => {
    const member = connect(port, '127.0.0.1').on('error', () => {});
    client.pipe(member).pipe(client);
    cleanups.push(() => member.destroy());
  };
  const balancer = Object.assign(createServer(), { isStalled: false });
  balancer.on('connection', (client) => {
    accepted.push(client.on('error', () => {}));
    if (!balancer.isStalled) forward(client);
  });
  await once(balancer.listen(0, '127.0.0.1'), 'listening');

  const time = { nowMs: 0 };
  const endpoint = `127.0.0.1:${(balancer.address() as AddressInfo).port}`;
  const channel = new EtcdChannel({ monotonicMs: () => time.nowMs }, endpoint, credentials.createInsecure());
  cleanups.push(() => {
    channel.close();
    for (const client of accepted) client.destroy();
    balancer.close();
    server.forceShutdown();
  });
  const send = (timeoutMs = 60_000) => channel.send(etcdApi.grant, { ttl: 3 }, new Metadata(), Date.now() + timeoutMs);
  const timesOut = () => expect(send(10)).rejects.toMatchObject({ code: status.DEADLINE_EXCEEDED });
  return { etcd, balancer, accepted, forward, time, channel, send, timesOut };
}

it('leaves a member that has gone silent for another one behind the same address', async () => {
  const { accepted, time, send, timesOut } = await behindBalancer();
  await send();
  accepted[0]?.unpipe();
  time.nowMs = 2000;
  await timesOut();
  expect(await send()).toMatchObject({ ttl: '3' });
  expect(accepted).toHaveLength(2);
});

it.each([
  ['UNAVAILABLE', [1, 1, 1, 2, 2, 3]],
  ['PERMISSION_DENIED', [1, 1, 1, 1, 1, 1]],
] as const)('connects again at most every 2 s, and only if that may help: %s', async (name, expected) => {
  const { etcd, accepted, time, send } = await behindBalancer();
  etcd.failure = status[name];
  const connections: number[] = [];
  for (time.nowMs of [0, 1999, 2000, 2000, 4000, 4000]) {
    await expect(send()).rejects.toMatchObject({ code: status[name] });
    connections.push(accepted.length);
  }
  expect(connections).toEqual(expected);
});

it('gives each handshake more time than the last, so that a slow one finishes', async () => {
  const { balancer, accepted, forward, time, send, timesOut } = await behindBalancer();
  balancer.isStalled = true;
  await Promise.all([once(balancer, 'connection'), timesOut()]);
  time.nowMs = 2000;
  await timesOut();

  await Promise.all([once(balancer, 'connection'), timesOut()]);
  time.nowMs = 5999;
  await timesOut();
  balancer.isStalled = false;
  forward(accepted[1]!);
  await send();
  expect(accepted).toHaveLength(2);
});

it('does not connect once it is closed', async () => {
  const { channel, send } = await behindBalancer();
  channel.close();
  await expect(send()).rejects.toThrow('stopped');
});
