import { Admin } from '@batonmq/admin';
import { prometheusText } from '@batonmq/metrics';
import { Proxy, type GrpcTransport } from '@batonmq/proxy';
import { CallLatencies } from '@batonmq/proxy/internals';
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
  ['REQUEST_CODE_NOT_SUPPORTED', 'MESSAGE_ILLEGAL', [], [], ['proxy-sends-unknown']],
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
