import { sendRequest, type Session } from '@batonmq/client/internals';
import { ClientError, responseCodeOf, succeeded } from '@batonmq/cluster-client';
import { parseAddress, textOf } from '@batonmq/host';
import { decodeMessages, topicNameProblem } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { mapLimited } from '../concurrency';
import { isDenied } from '../errors';
import { WRITE, acceptsWrites } from './checks/write-permissions';
import { finding, type Finding } from './finding';
import { grpcHandshake } from './grpc-handshake';
import { shortList } from './short-list';
import type { BrokerSnapshot, ProxySnapshot, Snapshot } from './snapshot';

/** Longer than a broker waits for its disk or its slaves, so that the response names the reason. */
const TIMEOUT_MS = 6000;
const READ_WAIT_MS = 3000;
const RETRY_MS = 100;
/** The pull may be suspended, and carries its own subscription. */
const PULL_FLAGS = 2 | 4;

/** What the test messages have shown. */
export interface ProbeResult {
  readonly findings: readonly Finding[];
  readonly warnings: readonly Finding[];
  readonly notChecked: readonly Finding[];
  /** The number of test messages. */
  readonly count: number;
}

/** Sends one message to each master and reads it back: first directly, and then through each proxy that responds. */
export async function probeCluster(session: Session, { brokers, proxies }: Snapshot): Promise<ProbeResult> {
  const masters = brokers.filter(({ brokerId }) => brokerId === 0);
  const direct = await mapLimited(masters, (master) => probeMaster(session, master));
  // If a group fails without a proxy too, its failure says nothing about the proxy.
  const working = masters.filter((_, index) => direct[index]?.findings === undefined);
  const responding = proxies.filter(({ problem }) => problem === undefined);
  const proxied = await mapLimited(responding, (proxy) =>
    probeProxy(
      session,
      proxy.address,
      servedBy(proxy, masters).filter((master) => working.includes(master)),
    ),
  );
  const grpc = await mapLimited(responding, (proxy) => probeGrpc(session, proxy));
  const all = [...direct, ...proxied, ...grpc];
  return {
    findings: all.flatMap(({ findings = [] }) => findings),
    warnings: all.flatMap(({ warnings = [] }) => warnings),
    notChecked: all.flatMap(({ notChecked = [] }) => notChecked),
    count: all.reduce((sum, { count = 0 }) => sum + count, 0),
  };
}

async function probeMaster(session: Session, master: BrokerSnapshot): Promise<Partial<ProbeResult>> {
  const { address, brokerName: name } = master;
  try {
    await sendAndRead(session, master, address);
    return { count: 1 };
  } catch (error) {
    const problem = textOf(error);
    const failure =
      isDenied(error) && acceptsWrites(master)
        ? finding('unchecked', `probe of ${name}`, { subject: `a send to ${name}`, problem })
        : finding('probe-failed', `probe of ${name}`, { name, address, problem });
    return { findings: [failure], count: 1 };
  }
}

/** A proxy serves one cluster. One that names no master is tried with all, so that it cannot pass untested. */
function servedBy({ info }: ProxySnapshot, masters: readonly BrokerSnapshot[]): readonly BrokerSnapshot[] {
  const own = masters.filter(({ cluster }) => info?.clusters.has(cluster));
  return own.length > 0 ? own : masters;
}

/** The masters have accepted the same message from the same user, so even a denial is a failure of the proxy. */
async function probeProxy(
  session: Session,
  proxy: string,
  masters: readonly BrokerSnapshot[],
): Promise<Partial<ProbeResult>> {
  const outcomes = await mapLimited(masters, (master) =>
    sendAndRead(session, master, proxy).then(
      () => [],
      (error: unknown) => [{ name: master.brokerName, error }],
    ),
  );

  const failures = outcomes.flat();
  const key = `probe through ${proxy}`;
  const count = masters.length;
  const [first] = failures;
  if (first === undefined) return { ...(await probeAdvertised(session, proxy, masters[0], true)), count };

  const problem = textOf(first.error);
  // RocketMQ's proxy rejects every send to a topic without a message type, which system topics lack (proxy.md 7.3).
  if (failures.every(({ error }) => responseCodeOf(error) === ResponseCode.MESSAGE_ILLEGAL)) {
    return {
      ...(await probeAdvertised(session, proxy, masters[0], false)),
      notChecked: [finding('proxy-sends-unknown', key, { proxy, problem })],
      count,
    };
  }

  const names = shortList(failures.map(({ name }) => name));
  const failed = finding('proxy-probe-failed', key, { proxy, names, problem }, [`unchecked the proxy ${proxy}`]);
  return { findings: [failed], count };
}

/**
 * A client asks the address that it was given only for routes, and sends to the address in them. That is the same for
 * all replica groups, so one is enough. It may be that of a load balancer which only applications can reach.
 * @param canSend false if the proxy rejects test messages; the advertised address is then asked for a route
 */
async function probeAdvertised(
  session: Session,
  proxy: string,
  master: BrokerSnapshot | undefined,
  canSend: boolean,
): Promise<Partial<ProbeResult>> {
  if (master === undefined) return {};
  const key = `advertised address of ${proxy}`;
  let advertised = proxy;
  try {
    advertised = await routedAddress(session, master, proxy);
    // A connection to this address succeeds on the proxy's own machine, but nowhere else.
    if (/^(0\.0\.0\.0|\[?::]?):\d+$/.test(advertised)) {
      return { warnings: [finding('proxy-address-unusable', key, { proxy, advertised, problem: 'it is a wildcard' })] };
    }
    if (advertised !== proxy) await (canSend ? sendAndRead : routedAddress)(session, master, advertised);
    return {};
  } catch (error) {
    const problem = textOf(error);
    if (advertised !== proxy) {
      return { warnings: [finding('proxy-address-unusable', key, { proxy, advertised, problem })] };
    }
    // A proxy that takes no test message is already reported as not checked.
    return canSend
      ? { findings: [finding('proxy-probe-failed', key, { proxy, names: master.brokerName, problem })] }
      : {};
  }
}

/** The address to which a proxy's route sends the clients of a master. */
async function routedAddress(session: Session, master: BrokerSnapshot, proxy: string): Promise<string> {
  const type = Requests.GetRouteInfoByTopic;
  const topic = topicOf(master);
  const response = await session.invoke(proxy, type.request({ topic }), TIMEOUT_MS);
  const { brokerDatas } = type.response.body.of(succeeded(response, `the route of ${topic}`));
  const address = brokerDatas.find(({ brokerName }) => brokerName === master.brokerName)?.brokerAddrs[0];
  if (address === undefined) throw new ClientError('NO_ROUTE', `the route of ${topic} has no master`);
  return address;
}

/** Only a warning, because a firewall or a port mapping may open this port to applications alone. */
async function probeGrpc(
  session: Session,
  { address: proxy, info, rejection }: ProxySnapshot,
): Promise<Partial<ProbeResult>> {
  if (rejection !== undefined) return {};
  const key = `gRPC port of ${proxy}`;
  const port = info?.grpcPort;
  if (!port) return { notChecked: [finding('proxy-grpc-unknown', key, { proxy })] };
  try {
    await grpcHandshake(session, parseAddress(proxy)?.host ?? proxy, port);
    return {};
  } catch (error) {
    return { warnings: [finding('proxy-grpc-unusable', key, { proxy, port, problem: textOf(error) })] };
  }
}

/** Each broker has a system topic of its own name, which RocketMQ's tools also test with, unless it is disabled. */
function topicOf({ brokerName, topics = [] }: BrokerSnapshot): string {
  const isWritable = topics.some(({ topicName, perm }) => topicName === brokerName && (perm & WRITE) !== 0);
  return isWritable && topicNameProblem(brokerName) === undefined ? brokerName : 'BenchmarkTest';
}

/** @param address of the master, or of a proxy */
async function sendAndRead(session: Session, master: BrokerSnapshot, address: string): Promise<void> {
  const { clock, random } = session.host;
  const topic = topicOf(master);
  const body = Buffer.from(`mqadmin doctor ${random.bytes(8).toString('hex')}`);
  const message = { topic, body, sysFlag: 0, properties: '', bornTimestamp: Math.floor(clock.wallMs()) };
  const send = sendRequest('TOOLS_PRODUCER', message, { brokerName: master.brokerName, queueId: 0 });
  const sent = succeeded(await session.invoke(address, send, TIMEOUT_MS), `sending to ${topic}`);
  const { queueOffset } = Requests.SendMessageV2.response.header.of(sent);

  const pull = Requests.PullMessage.request({
    consumerGroup: 'TOOLS_CONSUMER',
    topic,
    queueId: 0,
    queueOffset,
    maxMsgNums: 1,
    sysFlag: PULL_FLAGS,
    commitOffset: 0,
    suspendTimeoutMillis: READ_WAIT_MS,
    subscription: '*',
    subVersion: 0,
    expressionType: 'TAG',
    bname: master.brokerName,
  });

  const deadlineMs = clock.monotonicMs() + READ_WAIT_MS;
  let pulled = await session.invoke(address, pull, TIMEOUT_MS);
  // While earlier messages are not readable yet, the offset lies beyond the queue, and the broker does not wait.
  while (pulled.code === ResponseCode.PULL_OFFSET_MOVED && clock.monotonicMs() < deadlineMs) {
    await session.pause(RETRY_MS);
    pulled = await session.invoke(address, pull, TIMEOUT_MS);
  }

  const [read] = decodeMessages(succeeded(pulled, `reading ${topic}`).body ?? Buffer.alloc(0));
  if (read?.body.equals(body) !== true) {
    throw new ClientError(
      'REQUEST_FAILED',
      `expected the probe at offset ${queueOffset} of ${topic}, found another message`,
    );
  }
}
