import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDenied } from '@batonmq/admin';
import { eventually } from '../../harness/deadline';
import { Deployment, groupWhen, inSync, masterOf, startAll } from '../../harness/deployment';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { mustRun, runCommand } from '../../harness/run-command';
import { cliOf } from '../../harness/test-process';

const LIMIT_MS = 120_000;
const ADMIN = { accessKey: 'admin', secretKey: 'admin-secret' };
const SHOP = { accessKey: 'shop', secretKey: 'shop-secret' };
const KEYS = {
  authenticationEnabled: true,
  authorizationEnabled: true,
  innerClientAuthenticationCredentials: '{"accessKey":"cluster","secretKey":"cluster-secret"}',
  initAuthenticationUser: JSON.stringify({ username: ADMIN.accessKey, password: ADMIN.secretKey }),
};

/** The arguments of each `mqadmin` command in "While too few replicas are in sync". */
function commandsOfGuide(master: string): string[][] {
  const page = readFileSync(join(__dirname, '../../../docs/operations/access-control.md'), 'utf8');
  const [, script = ''] = /### While too few replicas are in sync.*?```sh\n(.*?)\n```/s.exec(page) ?? [];
  return script.split('\n').map((line) => line.replaceAll('"$MASTER"', master).split(' ').slice(1));
}

describe('a master whose only slave has stopped', () => {
  let directory: string;
  let deployment: Deployment;

  beforeAll(async () => {
    directory = await temporaryDirectory('revoking');
    deployment = new Deployment(directory);
  });
  afterAll(async () => {
    await deployment.stop();
    await removeTemporaryDirectory(directory);
  });

  it('revokes a user by the commands of the access guide', async () => {
    const { names, controllers } = await deployment.nameServers(1, 1, KEYS);
    const nameServers = names.map(({ address }) => address).join(';');
    const brokerKeys = { ...KEYS, allAckInSyncStateSet: true, minInSyncReplicas: 2 };
    const brokers = await deployment.brokers(2, nameServers, controllers, brokerKeys);
    await startAll([...names, ...brokers]);
    const admin = deployment.admin(nameServers, controllers, { credentials: ADMIN });
    const shop = deployment.admin(nameServers, controllers, { credentials: SHOP });
    const isShopDeniedAt = (address: string) => shop.brokers.status(address).then(() => false, isDenied);
    await groupWhen(admin, '2 in sync', inSync(2), LIMIT_MS);
    const master = await masterOf(admin, brokers);
    await admin.access.createUser(master.address, { username: 'shop', password: SHOP.secretKey, userType: 'Super' });

    const slave = brokers.find((broker) => broker !== master)!;
    await slave.kill();
    const rejectsChanges = () =>
      admin.createTopic(master.address, 'probe', 1).then(
        () => false,
        (error: unknown) => String(error).includes('IN_SYNC_REPLICAS_NOT_ENOUGH'),
      );
    await eventually(LIMIT_MS, 'the master rejects changes', rejectsChanges);

    const signer = ['-n', nameServers, '--accessKey', ADMIN.accessKey, '--secretKey', ADMIN.secretKey];
    const options = { cwd: directory, limitMs: LIMIT_MS };
    const commands = commandsOfGuide(master.address).map((args) => [cliOf('mqadmin'), ...args, ...signer]);
    const deletion = commands.find((args) => args.includes('deleteUser'))!;

    const rejected = await runCommand(process.execPath, deletion, options);
    expect(rejected).toMatchObject({ code: 1, stderr: expect.stringContaining('-k minInSyncReplicas -v 1') });
    expect(await isShopDeniedAt(master.address)).toBe(false);

    for (const args of commands) await mustRun(process.execPath, args, options);
    expect(await isShopDeniedAt(master.address)).toBe(true);
    expect((await admin.brokers.config(master.address)).get('minInSyncReplicas')).toBe('2');

    await slave.start();
    await groupWhen(admin, '2 in sync', inSync(2), LIMIT_MS);
    expect(await isShopDeniedAt(slave.address)).toBe(true);
  }, 600_000);
});
