import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ReplicaGroup } from '@batonmq/admin';
import { eventually } from '../../harness/deadline';
import { bodyOf, groupWhen, inSync, masterOf, startAll, type ServerProcess } from '../../harness/deployment';
import {
  TOPIC,
  addresses,
  createTopic,
  failOver,
  onGuideDefaults,
  startDeployment,
} from '../../harness/ready-deployment';

/** The deployment guide's guarantees for individual keys. Test names start with the guarantee's number. */

const filesOf = (directory: string): string[] => (existsSync(directory) ? readdirSync(directory).sort() : []);

describe('G6: controllers with mismatched peer lists are rejected without disrupting the group', () => {
  it.each([
    ['an own id that is not in it', { controllerDLegerSelfId: 'n7' }, /"n7" is not among the ids/],
    ['an id used twice', { controllerDLegerPeers: 'n0-127.0.0.1:1;n0-127.0.0.1:2' }, /n0/],
    ['no address', { controllerDLegerPeers: 'n0' }, /controllerDLegerPeers/],
    ['no list', { controllerDLegerPeers: '' }, /controllerDLegerPeers/],
  ])('a list with %s fails at startup', async (_what, keys, reason) =>
    onGuideDefaults(async (deployment) => {
      const { names } = await deployment.nameServers(1, 1, keys);
      await expect((names[0] as ServerProcess).start()).rejects.toThrow(reason);
    })(),
  );

  it.each([
    [
      'that is of another group',
      { controllerDLegerGroup: 'group2' },
      /"group":"group1","own":"group2".*ignoring a controller of another group/,
    ],
    [
      'that is in no other list',
      {},
      /n3 is not a group member and not among the controllerDLegerPeers.*rejected the readmission of this controller/,
    ],
  ])('one %s logs the reason and does not join', async (_what, keys, reason) =>
    onGuideDefaults(async (deployment) => {
      const all = await startDeployment(deployment, {});
      const nonMember = await deployment.nonMemberController(all.controllers, keys);
      await nonMember.start();
      await eventually(30_000, 'it logs the reason', () => reason.test(nonMember.output));
      await failOver(all);
      const metadata = await deployment
        .admin(nonMember.address, nonMember.address)
        .controllerLeader()
        .catch(() => 'none');
      expect(metadata).not.toBe(nonMember.address);
    })(),
  );
});

describe('G11: storePathEpochFile', () => {
  it(
    'is configurable; a replica that lost the file logs the remedy, never diverges, and resyncs afterwards',
    onGuideDefaults(async (deployment, directory) => {
      const { names, controllers } = await deployment.nameServers(1, 1);
      const nameServer = addresses(names);
      const brokers = await deployment.brokers(2, nameServer, controllers);
      const epochsOf = (broker: ServerProcess): string => join(directory, `${broker.name}-epochs`);
      for (const broker of brokers) broker.configure({ storePathEpochFile: epochsOf(broker) });
      await startAll([...names, ...brokers]);
      const admin = deployment.admin(nameServer, controllers);
      const producer = deployment.producer(nameServer);
      await groupWhen(admin, 'in sync', inSync(2));
      await createTopic(admin, brokers);
      let sent = 0;
      for (const lost of ['slave', 'master'] as const) {
        for (let i = 0; i < 20; i++, sent++) await producer.send({ topic: TOPIC, body: bodyOf(`m${sent}`) });
        const master = await masterOf(admin, brokers);
        const victim = lost === 'master' ? master : (brokers.find((one) => one !== master) as ServerProcess);
        await victim.kill();
        // A replica restores the file from its copy, so it has lost its epochs only if both are gone.
        for (const suffix of ['', '.bak']) rmSync(epochsOf(victim) + suffix);
        const alone = (group: ReplicaGroup): boolean => inSync(1)(group) && group.masterAddress !== victim.address;
        await groupWhen(admin, 'the other one is master', alone);
        await victim.start();
        await eventually(30_000, 'it logs the remedy', () =>
          /no common epoch.*move its store directory aside/.test(victim.output),
        );
        await producer.send({ topic: TOPIC, body: bodyOf('without it') });
        await victim.kill();
        for (const part of readdirSync(join(victim.directory, 'store'))) {
          if (!/identity/i.test(part)) rmSync(join(victim.directory, 'store', part), { recursive: true });
        }
        await victim.start();
        await groupWhen(admin, `in sync again after the ${lost} lost it`, inSync(2));
      }
      await failOver({ admin, brokers, producer });
      const all = Array.from({ length: sent }, (_, i) => `m${i}`);
      await deployment.read(nameServer, TOPIC, (bodies) => all.every((body) => bodies.has(body)));
    }),
  );
});

describe('G13: syncFromLastFile', () => {
  it.each([
    [false, 'an empty slave gets the whole log'],
    [true, 'an empty slave begins with the last file'],
  ])('%s: %s', async (syncFromLastFile) =>
    onGuideDefaults(async (deployment, directory) => {
      // The promise needs five files.
      const broker = { mappedFileSizeCommitLog: String(4 << 20) };
      const all = await startDeployment(deployment, { names: 1, embedded: 1, brokers: 1 }, { broker });
      const { admin, producer } = all;
      const body = randomBytes(256 << 10); // the producer compresses large bodies
      const logOf = (name: string): string => join(directory, name, 'store', 'commitlog');
      while (filesOf(logOf('broker-1')).length < 5) await producer.send({ topic: TOPIC, body });
      const [slave] = await deployment.brokers(1, addresses(all.names), all.controllers, broker);
      (slave as ServerProcess).configure({ syncFromLastFile });
      await (slave as ServerProcess).start();
      await groupWhen(admin, 'in sync', inSync(2));
      const files = filesOf(logOf('broker-1'));
      const expected = syncFromLastFile ? files.slice(-1) : files;
      expect(filesOf(logOf((slave as ServerProcess).name)).filter((name) => files.includes(name))).toEqual(expected);
      await failOver({ ...all, brokers: [...all.brokers, slave as ServerProcess] });
    })(),
  );
});

describe('G15: inSyncReplicas', () => {
  it.each([
    [1, 2, 3],
    [2, 1, 2],
    [3, 0, 1],
  ])('%i of three: with %i slaves hung a send is acknowledged, with %i it is not', async (replicas, fine, tooMany) =>
    onGuideDefaults(async (deployment) => {
      const keys = { inSyncReplicas: String(replicas) };
      const all = await startDeployment(deployment, { names: 1, embedded: 1, brokers: 3 }, { broker: keys });
      const { admin, brokers, names } = all;
      const master = await masterOf(admin, brokers);
      const slaves = brokers.filter((one) => one !== master);
      const nameServers = (names[0] as ServerProcess).address;
      for (const slave of slaves.slice(0, fine)) slave.freeze();
      await deployment.producer(nameServers, 4000).send({ topic: TOPIC, body: bodyOf('enough have it') });
      if (tooMany > slaves.length) return;
      for (const slave of slaves.slice(0, tooMany)) slave.freeze();
      const send = deployment.producer(nameServers, 1200).send({ topic: TOPIC, body: bodyOf('too few have it') });
      await expect(send).rejects.toThrow();
      for (const slave of slaves) slave.thaw();
      await deployment.producer(nameServers).send({ topic: TOPIC, body: bodyOf('enough again') });
    })(),
  );
});
