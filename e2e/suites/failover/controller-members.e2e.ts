import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../../harness/deadline';
import { Deployment, GROUP, bodyOf, groupWhen, inSync, masterOf, startAll } from '../../harness/deployment';
import { withTemporaryDirectory } from '../../harness/paths';
import { cliOf } from '../../harness/test-process';

const TOPIC = 'Orders';
const MQADMIN = cliOf('mqadmin');

test('a controller is replaced online, and controller state is backed up and restored', () =>
  withTemporaryDirectory('members', async (directory) => {
    const deployment = new Deployment(directory);
    try {
      const { names } = await deployment.nameServers(1, 0);
      const { processes: peers, controllers } = await deployment.controllers(3);
      const newController = await deployment.nonMemberController(controllers);
      const nameServers = names.map(({ address }) => address).join(';');
      const all = `${controllers};${newController.address}`;
      const brokers = await deployment.brokers(3, nameServers, all);
      await startAll([...names, ...peers, ...brokers]);
      const admin = deployment.admin(nameServers, all);
      const { masterAddress } = await groupWhen(admin, '3 in sync', inSync(3));
      await admin.createTopic(masterAddress as string, TOPIC, 4);
      const mqadmin = (...args: string[]): string => {
        const command = [MQADMIN, ...args, '-n', nameServers, '-a', all];
        const { status, stdout, stderr } = spawnSync(process.execPath, command, { encoding: 'utf8' });
        return `${stdout}${stderr}exit ${status}`;
      };
      const members = async (): Promise<string> => {
        const { peers: known = '' } = await admin.controllers.metadata(await admin.controllers.leader());
        return (known.match(/n\d+(?=:)/g) ?? []).sort().join();
      };

      // Add n3, remove n0.
      await newController.start();
      expect(mqadmin('addControllerPeer', '-i', 'n3', '-p', newController.address)).toMatch(/exit 0$/);
      await eventually(30_000, 'n3 votes', () => mqadmin('isSafeToStop', peers[0]?.address ?? '').endsWith('exit 0'));
      expect(mqadmin('removeControllerPeer', '-i', 'n0', '-y')).toMatch(/exit 0$/);
      await peers[0]?.kill();
      await eventually(30_000, 'the others are the group', async () => (await members()) === 'n1,n2,n3');

      // Only two controllers are left, so this failover needs n3.
      await peers[1]?.kill();
      const sent: string[] = [];
      const producer = deployment.producer(nameServers, 60_000);
      const send = async (text: string): Promise<void> => {
        await producer.send({ topic: TOPIC, body: bodyOf(text) });
        sent.push(text);
      };
      await send('before');
      const master = await masterOf(admin, brokers);
      const { masterEpoch } = await groupWhen(admin, 'there is a master', inSync(3));
      await master.kill();
      await groupWhen(admin, 'there is another', (group) => group.masterEpoch > masterEpoch && inSync(2)(group));
      await send('after');
      expect(mqadmin('electionHistory', '-b', GROUP)).toMatch(/master-disconnected[^]*exit 0$/);

      // Erase and restore the controller state.
      await master.start();
      await groupWhen(admin, 'all are in sync', inSync(3));
      const file = join(directory, 'state.json');
      expect(mqadmin('saveControllerState', '-f', file)).toMatch(/exit 0$/);
      expect(readFileSync(file, 'utf8')).toContain(GROUP);
      expect(mqadmin('cleanBrokerMetadata', '-bn', GROUP, '-c', 'DefaultCluster', '-l', '-y')).toMatch(/exit 0$/);
      expect(mqadmin('restoreControllerState', '-f', file, '--overwrite', '-y')).toMatch(/restored 1 groups\nexit 0$/);
      await groupWhen(admin, 'all are in sync once more', inSync(3));
      await send('in the end');
      await deployment.read(nameServers, TOPIC, (bodies) => sent.every((body) => bodies.has(body)));
    } finally {
      await deployment.stop();
    }
  }));
