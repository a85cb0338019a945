import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { defaultsOf } from '@batonmq/config';
import { RemotingServer, RequestCode, ResponseCode, writeJson } from '@batonmq/remoting';
import { World } from '@batonmq/simulator';
import { Mutator, fuzzEffort } from '@batonmq/simulator/internals';
import { Proxy, messagingService, proxyConfig, type GrpcMethod, type ProxySettings } from '../src';
import { FakeCall, FakeTransport } from './fake-transport';

/**
 * Feeds every RPC mutations of requests recorded from an official client (data/calls.txt: method and hex message) and
 * of some handwritten ones. FUZZ sets the number of inputs.
 */
const LEAST = 4000; // Fewer do not produce a response from every call.
const { inputs: wanted, seed = 1 } = fuzzEffort(process, LEAST);
const inputs = Math.max(wanted, LEAST);
const AT_ONCE = 40;

const encoded = (method: string, value: object): Buffer => messagingService[method]?.requestSerialize(value) as Buffer;
const resource = { name: 'T' };
const messageQueue = { topic: resource, id: 0, broker: { name: 'broker-a' } };
const alsoMade = {
  Heartbeat: { group: resource, clientType: 2 },
  NotifyClientTermination: { group: resource },
  RecallMessage: { topic: resource, recallHandle: 'djEgVCBicm9rZXItYSAxIHg=' },
  PullMessage: { group: resource, messageQueue, offset: 1, batchSize: 3 },
  GetOffset: { group: resource, messageQueue },
  UpdateOffset: { group: resource, messageQueue, offset: 1 },
  QueryOffset: { messageQueue, queryOffsetPolicy: 2, timestamp: { seconds: 1 } },
  ForwardMessageToDeadLetterQueue: { group: resource, topic: resource, receiptHandle: '1 2 3' },
};
const samples = new Map<string, Buffer[]>();
for (const [method, value] of Object.entries(alsoMade)) samples.set(method, [encoded(method, value)]);
for (const line of readFileSync(join(__dirname, 'data/calls.txt'), 'utf8').trimEnd().split('\n')) {
  const [method = '', hex = ''] = line.split(' ');
  samples.set(method, [...(samples.get(method) ?? []), Buffer.from(hex, 'hex')]);
}

/** Error texts that indicate a programming error. */
const OWN_MISTAKE =
  /cannot read prop|is not a function|is not iterable|of undefined|is not defined|ERR_|call stack|mix BigInt/i;

/** A combined name server and broker that has every topic and accepts every request. */
function serveCluster(world: World): string {
  const host = world.machine('cluster').boot();
  const address = `${host.machine.address}:9876`;
  const group = { brokerName: 'broker-a', cluster: 'c', brokerAddrs: { 0: address } };
  const queues = { brokerName: 'broker-a', perm: 6, readQueueNums: 4, writeQueueNums: 4, topicSysFlag: 0 };
  const server = new RemotingServer(host, { host: '0.0.0.0', port: 9876 });
  const tell = (body: object) => () => ({ code: ResponseCode.SUCCESS, body: writeJson(body) });
  server.handle(RequestCode.GET_ROUTEINFO_BY_TOPIC, tell({ brokerDatas: [group], queueDatas: [queues] }));
  const clusters = { brokerAddrTable: { 'broker-a': group }, clusterAddrTable: { c: ['broker-a'] } };
  server.handle(RequestCode.GET_BROKER_CLUSTER_INFO, tell(clusters));
  server.handle(RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG, () => ({ code: ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST }));
  const header = {
    msgId: '0'.repeat(32),
    queueId: '0',
    queueOffset: '0',
    offset: '0',
    popTime: '1',
    invisibleTime: '1',
  };
  server.handleDefault(() => ({
    code: ResponseCode.SUCCESS,
    header: { ...header, reviveQid: '0', nextBeginOffset: '1' },
  }));
  void server.start();
  return address;
}

jest.setTimeout(24 * 3600_000);

it('malformed calls cause no internal error, and the proxy keeps working', async () => {
  const world = new World({ seed, network: { lossRate: 0 } });
  const namesrvAddr = serveCluster(world);
  const host = world.machine('proxy').boot();
  const config = { ...(defaultsOf(proxyConfig) as ProxySettings), namesrvAddr };
  const transport = new FakeTransport();
  void new Proxy(host, config, { transport: transport.create }).start();

  const mistakes: string[] = [];
  const invoke = (name: string, request: Buffer, heard: (response: object) => void): FakeCall => {
    const { path, responseDeserialize } = messagingService[name] as (typeof messagingService)[string];
    const call = new FakeCall(host.clock.monotonicMs() + 3000, (bytes) => heard(responseDeserialize(bytes)));
    const method = transport.methods.get(path) as GrpcMethod;
    const served = method.requestStream
      ? method.open(call).then((receive) => receive(request))
      : method.respond(call, request).then((messages) => messages.forEach((message) => call.write(message)));
    served.catch((error: unknown) => mistakes.push(`${String(error)} for ${name} ${request.toString('hex')}`));
    return call;
  };

  const mutators = [...samples].map(([method, own]) => [method, new Mutator(seed, own)] as const);
  const codes = new Map<string, Set<number>>();
  for (let left = inputs; left > 0; left -= AT_ONCE) {
    const calls: FakeCall[] = [];
    for (let at = 0; at < AT_ONCE; at += 1) {
      const [method, mutator] = mutators[(left + at) % mutators.length] as (typeof mutators)[number];
      const bytes = mutator.next();
      const heard = (response: { status?: { code: number; message: string } }): void => {
        const { code = 0, message = '' } = response.status ?? {};
        codes.set(method, (codes.get(method) ?? new Set()).add(code));
        if (OWN_MISTAKE.test(message)) mistakes.push(`${message} for ${method} ${bytes.toString('hex')}`);
      };
      calls.push(invoke(method, bytes, heard));
    }
    await world.run(100);
    for (const call of calls) call.cancelled = true;
    expect(mistakes).toEqual([]);
  }
  expect(codes.size).toBe(samples.size);
  // Nearly all RPCs get past validation; two need features that the fake broker lacks.
  expect([...codes].filter(([, found]) => found.has(20000) || found.has(0)).length).toBeGreaterThan(samples.size - 3);

  let route: object | undefined;
  invoke('QueryRoute', encoded('QueryRoute', { topic: resource }), (response) => {
    route = response;
  });
  await world.run(10_000, () => route !== undefined);
  expect(route).toMatchObject({ status: { code: 20000 } });
});
