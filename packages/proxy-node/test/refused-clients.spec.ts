import { once } from 'node:events';
import { connect } from 'node:net';
import { nodeHost, nodeNetwork, silentLog } from '@batonmq/host';
import { selfSigned } from '@batonmq/host/internals';
import { RemotingClient, RequestCode, ResponseCode } from '@batonmq/remoting';
import { RawGrpcClient, framed } from './raw-grpc-client';
import { standaloneProxy } from './standalone-proxy';

const REFUSAL = 'set bindAddress';
const certificate = selfSigned();

/** Its gate refuses every peer, including those on loopback. */
function closedHost() {
  const peers: string[] = [];
  const refusalOf = async (remote: string) => {
    peers.push(remote);
    return REFUSAL;
  };
  const tls = { server: () => ({ mode: 'permissive', certificate }) as const, client: () => undefined };
  const network = nodeNetwork(silentLog, { tls, gate: { refusalOf }, trustedProxies: ['127.0.0.1'] });
  return { host: { ...nodeHost(silentLog), network }, peers };
}

it.each([
  ['grpc', 'http'],
  ['grpc', 'https'],
  ['remoting', 'http'],
] as const)('a refused 5.x client is told why at the %s port, over %s', async (which, scheme) => {
  const client = new RawGrpcClient(scheme, (await standaloneProxy(closedHost().host))[which]);
  const [headers] = await once(client.begin('QueryRoute').end(framed('QueryRoute', {})), 'response');
  expect([headers['grpc-status'], decodeURIComponent(headers['grpc-message'])]).toEqual(['7', REFUSAL]);
  client.session.destroy();
});

it('a refused remoting client is told why', async () => {
  const { remoting } = await standaloneProxy(closedHost().host);
  const client = new RemotingClient(nodeHost(silentLog));
  const response = await client.invoke(`127.0.0.1:${remoting}`, { code: RequestCode.HEART_BEAT }, 60_000);
  await client.stop();
  expect(response).toMatchObject({ code: ResponseCode.NO_PERMISSION, remark: REFUSAL });
});

it("a port that cannot say why closes the connection, and the socket's peer decides", async () => {
  const { host, peers } = closedHost();
  const onConnection = jest.fn();
  const listener = await host.network.listen({ host: '127.0.0.1', port: 0, tls: 'host' }, onConnection);
  const socket = connect(listener.port, '127.0.0.1').on('error', () => {});
  await new Promise((resolve) => socket.resume().once('close', resolve).write('PROXY TCP4 10.0.0.1 10.0.0.2 1 2\r\nx'));
  await listener.close();
  expect(peers).toEqual([expect.stringMatching(/^127\.0\.0\.1:/)]);
  expect(onConnection).not.toHaveBeenCalled();
});
