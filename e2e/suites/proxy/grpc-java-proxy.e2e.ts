import { LocalCluster } from 'batonmq';
import { eventually } from '../../harness/deadline';
import { grpcClients, type GrpcClient } from '../../harness/grpc-clients';
import { JavaProxy } from '../../harness/java-proxy';
import type { ProgramEvent } from '../../harness/line-program';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { typedTopics } from '../../harness/proxied-cluster';
import { KINDS, expectEveryKind } from './support/grpc-message-types';
import { interopSuite } from '../../harness/jest/interop-suite';

const BROKER = { transactionTimeOut: '1000', transactionCheckInterval: '1000' };
const MESSAGES = 100;
/** Every fourth message is transactional. */
const TRANSACTION = 3;

interopSuite("RocketMQ's own proxy 5.5.1 in front of our brokers", ['jdk', 'maven'], () => {
  const java = grpcClients.find(({ language }) => language === 'Java') as GrpcClient;
  let directory: string;
  let cluster: LocalCluster;
  let proxy: JavaProxy | undefined;

  beforeAll(async () => {
    directory = await temporaryDirectory('java-proxy');
    cluster = new LocalCluster({ directory, nameServers: 1, brokers: 2, brokerProperties: BROKER });
    await cluster.start();
    // The group `traffic` is new to the brokers: the proxy's lookup must create it.
    await typedTopics(cluster.namesrvAddress, { ...KINDS, traffic: 'MIXED' }, ['java']);
    proxy = await JavaProxy.start(`${directory}/java-proxy`, cluster.namesrvAddress);
  }, 1_500_000);

  afterAll(async () => {
    await proxy?.kill();
    await cluster.stop();
    await removeTemporaryDirectory(directory);
  }, 300_000);

  const endpoint = (): string => proxy?.endpoint ?? '';

  it('serves every kind of message', () =>
    expectEveryKind(java, directory, { endpoint: endpoint(), group: 'java', suffix: '' }));

  it('recovers without loss after the master is killed', async () => {
    const sent = new Set<unknown>();
    const received = new Set<unknown>();
    const take = ({ event, n }: ProgramEvent): void => {
      if (event === 'sent') sent.add(n);
      if (event === 'received') received.add(n);
    };
    const args = { endpoint: endpoint(), group: 'traffic', topic: 'traffic' };
    const client = await java.start('traffic', directory, args, take);
    try {
      await eventually(60_000, 'messages arrive', () => received.size > 10);
      const { masterEpoch } = await cluster.groupState();
      await cluster.kill((await cluster.masterNode()).name);
      await eventually(60_000, 'another master', async () => {
        const state = await cluster.groupState();
        return state.masterBrokerId !== undefined && state.masterEpoch > masterEpoch;
      });
      const before = sent.size;
      await eventually(120_000, 'it sends again', () => sent.size > before + MESSAGES);
      // That proxy does not wait for END_TRANSACTION, and checks back only on topics of type TRANSACTION.
      const promised = [...sent].filter((n) => Number(n) % 4 !== TRANSACTION);
      await eventually(120_000, 'all that was sent until then arrives', () => promised.every((n) => received.has(n)));
    } finally {
      client.kill();
    }
  });
});
