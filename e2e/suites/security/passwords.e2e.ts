import { statSync } from 'node:fs';
import { join } from 'node:path';
import { isDenied, type Admin } from '@batonmq/admin';
import { Producer } from '@batonmq/client';
import { eventually } from '../../harness/deadline';
import { Deployment, GROUP, groupWhen, inSync, masterOf, startAll, type ServerProcess } from '../../harness/deployment';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { mustRun } from '../../harness/run-command';
import { cliOf } from '../../harness/test-process';

const LIMIT_MS = 120_000;
const TOPIC = 'orders';
const OLD = '{"accessKey":"cluster","secretKey":"old-secret"}';
const NEW = '{"accessKey":"cluster","secretKey":"new-secret"}';
const FIRST = { accessKey: 'admin', secretKey: 'first-secret' };
const KEYS = {
  authenticationEnabled: true,
  authorizationEnabled: true,
  innerClientAuthenticationCredentials: OLD,
  initAuthenticationUser: JSON.stringify({ username: FIRST.accessKey, password: FIRST.secretKey }),
};

// Follows "Changing passwords" in docs/operations/access-control.md.
describe('changing passwords', () => {
  let directory: string;
  let deployment: Deployment;
  let names: ServerProcess[];
  let brokers: ServerProcess[];
  let nameServers: string;
  let controllers: string;
  let admin: Admin;

  const as = (accessKey: string, secretKey: string): Admin =>
    deployment.admin(nameServers, controllers, { credentials: { accessKey, secretKey } });
  const isDeniedAtControllers = async (user: Admin): Promise<boolean> => {
    const asked = controllers
      .split(';')
      .map((address) => user.controllers.metadata(address).then(() => false, isDenied));
    return (await Promise.all(asked)).every(Boolean);
  };

  beforeAll(async () => {
    directory = await temporaryDirectory('passwords');
    deployment = new Deployment(directory);
    ({ names, controllers } = await deployment.nameServers(3, 3, KEYS));
    nameServers = names.map(({ address }) => address).join(';');
    brokers = await deployment.brokers(3, nameServers, controllers, { ...KEYS, minInSyncReplicas: 2 });
    await startAll([...names, ...brokers]);
    admin = as(FIRST.accessKey, FIRST.secretKey);
    const { masterAddress } = await groupWhen(admin, '3 in sync', inSync(3), LIMIT_MS);
    await admin.createTopic(masterAddress!, TOPIC, 4);
  });
  afterAll(async () => {
    await deployment.stop();
    await removeTemporaryDirectory(directory);
  });

  it('rotates the cluster credentials without a failed send', async () => {
    const producer = new Producer({ nameServers, credentials: FIRST, sendTimeoutMs: 60_000 });
    const failures: unknown[] = [];
    const sends: Promise<unknown>[] = [];
    const send = () => producer.send({ topic: TOPIC, body: 'an order' }).catch((error) => failures.push(error));
    const traffic = setInterval(() => sends.push(send()), 100);
    try {
      for (const [signs, accepts] of [
        [OLD, NEW],
        [NEW, OLD],
        [NEW, ''],
      ] as const) {
        const master = await masterOf(admin, brokers);
        for (const server of [...names, ...brokers.filter((broker) => broker !== master), master]) {
          server.configure({ innerClientAuthenticationCredentials: signs, innerClientAcceptedCredentials: accepts });
          await server.kill('SIGTERM');
          await server.start();
          await groupWhen(admin, '3 in sync', inSync(3), LIMIT_MS);
          for (const { address } of names) {
            await eventually(
              LIMIT_MS,
              'all registrations',
              async () => (await admin.nameServers.clusterInfo(address)).brokers.get(GROUP)?.size === 3,
            );
          }
          await send();
        }
      }
    } finally {
      clearInterval(traffic);
      await Promise.all(sends);
      await producer.stop();
    }
    expect(failures).toEqual([]);
    const lines = deployment.processes.flatMap(({ output }) => output.split('\n'));
    expect(lines.filter((line) => /"audit":"\w+","user":"cluster"/.test(line))).toEqual([]);
    expect(await isDeniedAtControllers(as('cluster', 'old-secret'))).toBe(true);
  }, 900_000);

  it("takes an administrator's own new password to the controllers, where it elects a master while no broker serves", async () => {
    const signer = ['--accessKey', FIRST.accessKey, '--secretKey', FIRST.secretKey];
    const update = ['updateUser', '-n', nameServers, '-c', 'DefaultCluster', '-u', 'admin', '-p', 'second-secret'];
    await mustRun(process.execPath, [cliOf('mqadmin'), ...update, ...signer], { cwd: directory, limitMs: LIMIT_MS });
    await eventually(LIMIT_MS, 'the revocation', () => isDeniedAtControllers(admin));
    expect(brokers.flatMap(({ output }) => output.match(/AUTH_UPDATE_USER/g) ?? [])).toHaveLength(1);
    const { findings } = await admin.doctor({ gracePeriodMs: 0 });
    expect(new Set(findings.map(({ kind }) => kind))).toEqual(new Set(['unchecked']));

    const operator = as('admin', 'second-secret');
    const master = await masterOf(operator, brokers);
    const stale = brokers.find((broker) => broker !== master)!;
    await stale.kill();
    const { notInSync } = await groupWhen(operator, '2 in sync', inSync(2), LIMIT_MS);
    await operator.createTopic(master.address, 'missed', 1);
    await Promise.all(deployment.processes.map((server) => server.kill()));
    await startAll([...names, stale]);
    await groupWhen(
      operator,
      'no master',
      (group) => !group.masterAddress && group.notInSync.some(({ alive }) => alive),
      LIMIT_MS,
    );
    expect(await isDeniedAtControllers(admin)).toBe(true);
    expect(statSync(join(names[0]!.directory, 'controller', 'users-n0.json')).mode & 0o777).toBe(0o600);
    expect(await operator.controllers.saveState()).not.toContain('secret');
    await operator.controllers.elect('DefaultCluster', GROUP, notInSync[0]!.brokerId, true);
    await groupWhen(operator, 'the elected master', ({ masterAddress }) => masterAddress === stale.address, LIMIT_MS);
  });
});
