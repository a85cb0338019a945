import type { NodeProxy } from '@batonmq/mqproxy';
import { LocalCluster } from 'batonmq';
import { grpcClients } from '../../harness/grpc-clients';
import { interopSuite } from '../../harness/jest/interop-suite';
import type { ProgramEvent } from '../../harness/line-program';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { startProxy, typedTopics } from '../../harness/proxied-cluster';
import { KINDS } from './support/grpc-message-types';

const INVISIBLE_MS = 12_000;
const SLOW_BODY = 'in 2 s';

/** The program for Rust has a simple consumer, whose messages no proxy renews. */
const clients = grpcClients
  .filter(({ language }) => language !== 'Rust')
  .slice(0, process.env['BATONMQ_E2E_LONG'] === '1' ? undefined : 1);

let directory: string;
let cluster: LocalCluster;
let proxy: NodeProxy;

beforeAll(async () => {
  directory = await temporaryDirectory('renewals');
  cluster = new LocalCluster({ directory, nameServers: 1, brokers: 1 });
  await cluster.start();
  const keys = { defaultInvisibleTimeMills: String(INVISIBLE_MS), renewSchedulePeriodMillis: '1000' };
  proxy = await startProxy(cluster.namesrvAddress, keys);
}, 300_000);

afterAll(async () => {
  await proxy?.stop();
  await cluster?.stop();
  await removeTemporaryDirectory(directory);
}, 60_000);

for (const [index, client] of clients.entries()) {
  interopSuite(`the push consumer of ${client.name}`, client.needs, () => {
    it('gets a message once, although its handler runs for several invisible times', async () => {
      const suffix = `-${index}`;
      const topics = Object.entries(KINDS).map(([topic, kind]) => [topic + suffix, kind] as const);
      await typedTopics(cluster.namesrvAddress, Object.fromEntries(topics));
      const attempts: unknown[] = [];
      const onEvent = ({ event, body, attempt }: ProgramEvent): void => {
        if (event === 'received' && body === SLOW_BODY) attempts.push(attempt);
      };

      const args = { endpoint: `127.0.0.1:${proxy.port}`, group: `group-${index}`, suffix };
      const program = await client.start('client', directory, { ...args, slowMs: String(3 * INVISIBLE_MS) }, onEvent);
      try {
        await program.first('handled', 180_000);
        expect(attempts).toEqual([1]);
      } finally {
        program.kill();
      }
    });
  });
}
