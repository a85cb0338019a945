import { grpcClients } from '../../harness/grpc-clients';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { proxiedCluster, type ProxiedCluster } from '../../harness/proxied-cluster';
import { KINDS, expectEveryKind } from './support/grpc-message-types';
import { interopSuite } from '../../harness/jest/interop-suite';

const clients = grpcClients.slice(0, process.env['BATONMQ_E2E_LONG'] === '1' ? undefined : 1);
/** Each client has its own. */
const TOPICS = Object.fromEntries(
  clients.flatMap((_, index) => Object.entries(KINDS).map(([topic, kind]) => [`${topic}-${index}`, kind])),
);

let directory: string;
let proxied: ProxiedCluster;

beforeAll(async () => {
  directory = await temporaryDirectory('grpc');
  proxied = await proxiedCluster(directory, TOPICS);
}, 300_000);

afterAll(async () => {
  await proxied?.stop();
  await removeTemporaryDirectory(directory);
}, 60_000);

for (const [index, client] of clients.entries()) {
  interopSuite(`${client.name}, with ${client.connection}`, client.needs, () => {
    it('receives ordered, delayed, transactional and redelivered messages', () =>
      expectEveryKind(client, directory, {
        endpoint: proxied.endpoint,
        group: `group-${index}`,
        suffix: `-${index}`,
      }));
  });
}
