import { Admin } from '@batonmq/admin';
import { prometheusText } from '@batonmq/metrics';
import { Proxy, CallLatencies, type GrpcTransport } from '@batonmq/proxy';
import { RemotingServer, RequestCode, ResponseCode } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { settle } from '../support/traffic';

const done = async (): Promise<void> => {};
const noGrpc = (): GrpcTransport => ({ port: 0, start: done, close: done, stop: done, take: () => {} });

async function start() {
  const cluster = new SimulatedCluster({ seed: 1, brokers: 1, controllers: 1, onErrorLog: () => {} });
  await cluster.start();
  await cluster.createTopic('orders', 1);
  const admin = new Admin({ host: cluster.client('operator'), nameServers: cluster.namesrvAddress });
  const host = cluster.client('proxy');
  const proxies = [`${host.machine.address}:8080`];
  const doctor = (probe: boolean) => settle(cluster, admin.doctor({ gracePeriodMs: 0, proxies, probe }));
  return { cluster, host, doctor };
}

it('finds a proxy that does not reach a master, which also counts the sends that it fails', async () => {
  const { cluster, host, doctor } = await start();
  const latencies = new CallLatencies(host.clock);
  const options = { transport: noGrpc, remoting: true, latencies };
  await settle(cluster, new Proxy(host, { namesrvAddr: cluster.namesrvAddress }, options).start());
  expect(await doctor(true)).toMatchObject({ findings: [], checked: { probes: 2 } });

  cluster.world.partition(['proxy'], [cluster.master!.name]);
  expect((await doctor(true)).findings).toMatchObject([{ kind: 'proxy-probe-failed', values: { names: 'broker-a' } }]);

  async function scrape(): Promise<string> {
    let text = '';
    for await (const piece of prometheusText(host, [latencies.metric()])) text += piece;
    return text;
  }
  const counts = (await settle(cluster, scrape())).matchAll(/_count.*"send_message_v2",response_code="(\w+)".* 1$/gm);
  expect(Array.from(counts, ([, code]) => code)).toEqual(['success', 'system_error']);
});

it.each([
  ['NO_PERMISSION', 'NO_PERMISSION', ['unchecked'], ['proxy-probe-failed'], []],
  ['REQUEST_CODE_NOT_SUPPORTED', 'MESSAGE_ILLEGAL', [], [], ['proxy-sends-unknown', 'proxy-grpc-unknown']],
] as const)('judges a proxy that responds %s, and %s to a send', async (toQuery, toSend, unprobed, probed, gaps) => {
  const { cluster, host, doctor } = await start();
  const server = new RemotingServer(host, { port: 8080 });
  server.handleDefault((request) => ({
    code: ResponseCode[request.code === RequestCode.SEND_MESSAGE_V2 ? toSend : toQuery],
  }));
  await settle(cluster, server.start());
  expect((await doctor(false)).findings.map(({ kind }) => kind)).toEqual(unprobed);
  const { findings, notChecked } = await doctor(true);
  expect(findings.map(({ kind }) => kind)).toEqual(probed);
  expect(notChecked.map(({ kind }) => kind)).toEqual(gaps);
});

const HTTP2_SETTINGS = '\0\0\0\x04\0\0\0\0\0';

it.each([
  ['nothing if all ports work', 8080, HTTP2_SETTINGS, []],
  ['nothing if the advertised port leads to another proxy', 9080, HTTP2_SETTINGS, []],
  ['a wrong remotingAccessPort', 8088, HTTP2_SETTINGS, ['proxy-address-unusable']],
  ['a closed gRPC port', 8080, undefined, ['proxy-grpc-unusable']],
  ['a silent gRPC port', 8080, '', ['proxy-grpc-unusable']],
  ['another server on the gRPC port', 8080, 'HTTP/1.1 400', ['proxy-grpc-unusable']],
])('warns of %s', async (_, remotingAccessPort, greeting, kinds) => {
  const { cluster, host, doctor } = await start();
  const options = { transport: () => ({ ...noGrpc(), port: 8081 }), remoting: true };
  for (const remotingListenPort of [8080, 9080]) {
    const config = { namesrvAddr: cluster.namesrvAddress, remotingListenPort, remotingAccessPort };
    await settle(cluster, new Proxy(host, config, options).start());
  }
  if (greeting !== undefined) {
    await settle(
      cluster,
      host.network.listen({ host: '0.0.0.0', port: 8081 }, (one) => one.write(Buffer.from(greeting))),
    );
  }
  const { findings, notChecked, warnings } = await doctor(true);
  expect([...findings, ...notChecked]).toEqual([]);
  expect(warnings.map(({ kind }) => kind)).toEqual([...kinds, 'replicas-together', 'controllers-together']);
});
