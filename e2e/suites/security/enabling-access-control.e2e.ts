import { join } from 'node:path';
import { javaProgram } from '../../harness/client-programs';
import { eventually } from '../../harness/deadline';
import { Deployment, groupWhen, inSync, masterOf, startAll, type ServerProcess } from '../../harness/deployment';
import { MqAdmin } from '../../harness/mqadmin';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { interopSuite } from '../../harness/jest/interop-suite';

const TOPIC = 'orders';
const administrator = { accessKey: 'admin', secretKey: 'admin-secret' };
const shop = { accessKey: 'shop', secretKey: 'shop-secret' };
const SIGNING = { innerClientAuthenticationCredentials: '{"accessKey":"cluster","secretKey":"cluster-secret"}' };
const ENFORCING = {
  ...SIGNING,
  authenticationEnabled: true,
  authorizationEnabled: true,
  initAuthenticationUser: JSON.stringify({ username: administrator.accessKey, password: administrator.secretKey }),
};
/** Long enough that the producer still uses a stopping master after its successor has taken over. */
const ROUTE_REFRESH_MS = 10_000;

// Follows "In a running cluster" in docs/operations/access-control.md, for a cluster without proxies.
interopSuite('enabling access control in a running cluster', ['jdk', 'maven'], () => {
  let directory: string;
  let deployment: Deployment;

  beforeAll(async () => {
    directory = await temporaryDirectory('enabling-access');
    deployment = new Deployment(directory);
  });
  afterAll(async () => {
    await deployment.stop();
    await removeTemporaryDirectory(directory);
  });

  it('never denies a Java producer that has credentials, and denies other clients afterwards', async () => {
    const { names, controllers } = await deployment.nameServers(3, 3);
    const namesrv = names.map(({ address }) => address).join(';');
    const brokers = await deployment.brokers(3, namesrv, controllers, { minInSyncReplicas: 2 });
    await startAll([...names, ...brokers]);
    const admin = deployment.admin(namesrv, controllers, { credentials: administrator });
    const { masterAddress } = await groupWhen(admin, '3 in sync', inSync(3));
    await admin.createTopic(masterAddress!, TOPIC, 4);

    const tool = await MqAdmin.in(join(directory, 'mqadmin'));
    const run = (command: string, ...args: string[]) => tool.run(command, '-n', namesrv, '-b', masterAddress!, ...args);
    await run('createUser', '-u', administrator.accessKey, '-p', administrator.secretKey, '-t', 'Super');
    await run('createUser', '-u', shop.accessKey, '-p', shop.secretKey, '-t', 'Normal');
    await run('createAcl', '-s', `User:${shop.accessKey}`, '-r', `Topic:${TOPIC}`, '-a', 'Pub', '-d', 'Allow');

    let acknowledged = 0;
    const failures: string[] = [];
    const start = await javaProgram('client-5.4.0', directory);
    const load = { count: 1_000_000, rate: 10, threads: 1, pollNameServerInterval: ROUTE_REFRESH_MS };
    const producer = start('Producer', { namesrv, topic: TOPIC, group: 'writers', ...shop, ...load }, (event) => {
      if (event.event === 'ack') acknowledged += 1;
      if (event.event === 'rejected') failures.push(String(event['why']));
    });
    const untilMoreAreSent = async (): Promise<void> => {
      const before = acknowledged;
      await producer.whileRunning(eventually(120_000, 'further sends', () => acknowledged > before + 5));
    };
    const restart = async (servers: readonly ServerProcess[], keys: typeof SIGNING): Promise<void> => {
      for (const server of servers) {
        server.configure(keys);
        await server.kill('SIGTERM');
        await server.start();
        await groupWhen(admin, '3 in sync', inSync(3), 120_000);
        await untilMoreAreSent();
      }
    };
    try {
      await untilMoreAreSent();
      for (const keys of [SIGNING, ENFORCING]) {
        const master = await masterOf(admin, brokers);
        await restart([...brokers.filter((broker) => broker !== master), master], keys);
      }
      await restart(names, ENFORCING);
    } finally {
      producer.kill();
    }

    expect(failures.filter((why) => /CODE: 16\b/.test(why))).toEqual([]);
    await expect(deployment.producer(namesrv).send({ topic: TOPIC, body: 'anonymous' })).rejects.toThrow(/code 16/);
  });
});
