import { nodeHost, silentLog } from '@batonmq/host';
import { Requests, standardRequests, type RequestDeclaration } from '@batonmq/protocol';
import { RemotingClient, ResponseCode, readJson, type RemotingCommand } from '@batonmq/remoting';
import { LocalCluster } from 'batonmq';
import { brokersOf, masterOf } from '../../../../harness/cluster';
import { eventually } from '../../../../harness/deadline';
import { JavaCluster } from '../../../../harness/java-cluster';
import { recordOmissions, type Omissions } from './omissions';
import { QUICK_CHECKS, recordSentRequests, type SentRequests } from './sent-requests';
import { deletionSteps, steps, type Responses, type Step } from './steps';

const TIMEOUT_MS = 60_000;

/** What one implementation has answered, and what it has sent to a client. */
export interface Recording {
  readonly responses: Responses;
  readonly sentRequests: SentRequests;
  readonly omissions: Omissions;
}

/** Starts a cluster with a master and a slave, sends it all steps and stops it. */
export async function record(implementation: 'batonmq' | 'java', directory: string): Promise<Recording> {
  const brokerProperties = { recallMessageEnable: 'true', ...QUICK_CHECKS };
  const options = { directory, nameServers: 1, brokers: 2, brokerProperties };
  const userStores = {
    authenticationMetadataProvider:
      'org.apache.rocketmq.auth.authentication.provider.LocalAuthenticationMetadataProvider',
    authorizationMetadataProvider: 'org.apache.rocketmq.auth.authorization.provider.LocalAuthorizationMetadataProvider',
  };
  const cluster =
    implementation === 'java'
      ? new JavaCluster({
          ...options,
          artifacts: 'server-5.5.1',
          brokerProperties: { ...options.brokerProperties, ...userStores },
        })
      : new LocalCluster(options);
  const client = new RemotingClient(nodeHost(silentLog));
  for (const { code, servedBy } of standardRequests.values()) {
    if (servedBy === 'client') {
      client.handle(code, () => Requests.GetConsumerStatusFromClient.reply({}, { messageQueueTable: new Map() }));
    }
  }
  try {
    await cluster.start();
    const { address: master } = await masterOf(cluster);
    const slave = brokersOf(cluster).find(({ address }) => address !== master)!.address;
    const addresses = { master, slave, namesrv: cluster.namesrvAddress, controller: cluster.controllerAddress };
    const sentRequests = await recordSentRequests(master);
    const responses = new Map<string, RemotingCommand>();
    const run = async (step: Step): Promise<void> => {
      const attempt = async (): Promise<boolean> => {
        const response = await client.invoke(addresses[step.to], step.request(responses), TIMEOUT_MS);
        responses.set(step.name, response);
        return response.code === ResponseCode.SUCCESS;
      };
      await (step.eventually ? eventually(TIMEOUT_MS, `${step.name} at ${implementation}`, attempt) : attempt());
    };

    for (const step of steps.filter((one) => !deletionSteps.includes(one))) await run(step);
    const omissions = await recordOmissions(client, addresses, responses);
    for (const step of deletionSteps) await run(step);
    return { responses, sentRequests, omissions };
  } finally {
    await client.stop();
    await cluster.stop();
  }
}

/** Members whose keys are data (topics, groups, broker IDs), not field names. */
const KEYED_BY_DATA = /(Table|Map|Addrs|\.data|timingCount|consumeStatsList\[\])$/;

function* pathsOf(value: unknown, path: string): Generator<string> {
  if (value === null || value === undefined) return;
  if (typeof value !== 'object') return yield `${path} (${typeof value})`;
  yield path;
  for (const [key, item] of Object.entries(value)) {
    yield* pathsOf(
      item,
      Array.isArray(value)
        ? `${path}[]`
        : `${path}.${KEYED_BY_DATA.test(path) ? '*' : key.replace(/_\/.*/, '_<path>')}`,
    );
  }
}

function fieldsOf(type: RequestDeclaration, { extFields, body }: RemotingCommand): Set<string> {
  const content = body && (type.response.body.opaque ? 'bytes' : readJson(body));
  return new Set([...Object.keys(extFields), ...pathsOf(content, 'body')]);
}

/** Describes, by step, a different response code, or Java's fields that are missing from ours or have another type. */
export function responseDifferences(java: Responses, ours: Responses): Record<string, string> {
  const differences: Record<string, string> = {};
  for (const { name, type } of steps) {
    const expected = java.get(name)!;
    const found = ours.get(name)!;
    if (expected.code !== found.code) {
      differences[name] = `code ${found.code}, Java ${expected.code}`;
      continue;
    }
    const present = fieldsOf(type, found);
    const missing = [...fieldsOf(type, expected)].filter((path) => !present.has(path));
    const outermost = missing.filter(
      (path) => !missing.some((outer) => path.startsWith(`${outer}.`) || path.startsWith(`${outer}[`)),
    );
    if (outermost.length > 0) differences[name] = `lacks ${outermost.sort().join(', ')}`;
  }
  return differences;
}
