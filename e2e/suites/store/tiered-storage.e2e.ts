import { randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Admin } from '@batonmq/admin';
import { Consumer, type Producer, type SendReceipt } from '@batonmq/client';
import { eventually, within } from '../../harness/deadline';
import { Deployment, GROUP, groupWhen, inSync, masterOf, startAll, type ServerProcess } from '../../harness/deployment';
import { E2E_ROOT, withTemporaryDirectory } from '../../harness/paths';
import { RequestGate } from './support/request-gate';
import { mustRun, runCommand } from '../../harness/run-command';
import { Seaweed } from '../../harness/seaweed';
import { cliOf } from '../../harness/test-process';
import { allowErrorLogs } from '../../harness/jest/error-logs';
import { interopSuite } from '../../harness/jest/interop-suite';

const TOPIC = 'Orders';
const FILE_BYTES = 256 << 10;
/** Fills a little more than a commit log file. */
const PER_FILE = 120;
const LIMIT_MS = 30_000;

/** Two brokers whose local files expire as soon as they are uploaded to a real SeaweedFS. */
class TieredGroup {
  /** By the name at the start of the body. */
  readonly acknowledged = new Map<string, SendReceipt>();
  private sent = 0;

  constructor(
    readonly deployment: Deployment,
    readonly nameServers: string,
    readonly brokers: readonly ServerProcess[],
    readonly admin: Admin,
    readonly producer: Producer,
    readonly seaweed: Seaweed,
    readonly gate: RequestGate,
  ) {}

  async send(count: number): Promise<void> {
    for (let left = count; left > 0; left--) {
      const name = `order-${this.sent++}`;
      const body = Buffer.concat([Buffer.from(`${name} `), randomBytes(2000)]);
      this.acknowledged.set(name, await this.producer.send({ topic: TOPIC, body, keys: [name] }));
    }
  }

  master(): Promise<ServerProcess> {
    return masterOf(this.admin, this.brokers);
  }

  async status(key: string, broker?: ServerProcess): Promise<string> {
    return (await this.admin.brokers.status((broker ?? (await this.master())).address)).get(key) ?? '';
  }

  /** Waits until all sealed files are uploaded, and deleted on the master. */
  async expireLog(): Promise<void> {
    const master = await this.master();
    const end = Number(await this.status('commitLogMaxOffset'));
    await eventually(
      LIMIT_MS,
      'the sealed files are deleted',
      async () => {
        await this.admin.brokers.deleteExpiredCommitLog(master.address);
        return Number(await this.status('commitLogMinOffset', master)) > end - FILE_BYTES;
      },
      500,
    );
  }

  /** Starts a consumer group at the first message. @returns a function that waits for the given messages */
  async consume(group: string): Promise<(names?: Iterable<string>) => Promise<void>> {
    const received = new Set<string>();
    const consumer = new Consumer({ nameServers: this.nameServers, group, topic: TOPIC, from: 'first' }, ({ body }) => {
      received.add(nameOf(body));
    });
    consumers.push(consumer);
    await consumer.start();
    return async (names = this.acknowledged.keys()) => {
      const expected = [...names];
      await eventually(LIMIT_MS, `${group} has everything`, () => expected.every((name) => received.has(name)));
      await consumer.stop();
    };
  }

  async problems(): Promise<string> {
    return (await this.admin.doctor({ gracePeriodMs: 0 })).findings.map(({ what }) => what).join('\n');
  }
}

const consumers: Consumer[] = [];
const nameOf = (body: Uint8Array): string => Buffer.from(body).toString('latin1').split(' ')[0] ?? '';

const withGroup = (work: (group: TieredGroup) => Promise<void>, keys: Record<string, string> = {}): Promise<void> =>
  withTemporaryDirectory('tiered', async (directory) => {
    const deployment = new Deployment(directory);
    const seaweed = await Seaweed.create(join(directory, 'seaweed'));
    const gate = new RequestGate(seaweed.brokerKeys['objectStoreEndpoint'] as string);
    try {
      const { names, controllers } = await deployment.nameServers(1, 1);
      const nameServers = names.map(({ address }) => address).join(';');
      const brokers = await deployment.brokers(2, nameServers, controllers, {
        ...seaweed.brokerKeys,
        objectStoreEndpoint: await gate.listen(),
        mappedFileSizeCommitLog: FILE_BYTES,
        fileReservedTime: 0,
        deleteWhen: '',
        tieredStoreGroupCommitSize: 32 << 10,
        tieredStoreDeleteFileInterval: 2000,
        tieredSnapshotInterval: 500,
        ...keys,
      });
      await seaweed.start();
      await startAll([...names, ...brokers]);
      const admin = deployment.admin(nameServers, controllers);
      await groupWhen(admin, '2 in sync', inSync(2));
      const group = new TieredGroup(
        deployment,
        nameServers,
        brokers,
        admin,
        deployment.producer(nameServers),
        seaweed,
        gate,
      );
      await eventually(LIMIT_MS, 'the topic is created', async () => {
        await admin.createTopic((await group.master()).address, TOPIC, 4);
        return true;
      });
      await work(group);
    } finally {
      await Promise.all(consumers.splice(0).map((consumer) => consumer.stop()));
      await deployment.stop();
      gate.stop();
      await seaweed.kill();
    }
  });

async function electRestored(admin: Admin): Promise<void> {
  await eventually(
    LIMIT_MS,
    'the restored broker is elected',
    async () => {
      const { notInSync = [] } = (await admin.replicaGroup(GROUP)) ?? {};
      const brokerId = Math.max(...notInSync.map((replica) => replica.brokerId));
      await admin.controllers.elect('DefaultCluster', GROUP, brokerId, true);
      return true;
    },
    500,
  );
}

test('the broker configuration of compose-tiered.yaml is valid', async () => {
  const bin = cliOf('mqbroker');
  const file = join(E2E_ROOT, '../deploy/compose/conf/broker-tiered.conf');
  const { stdout, stderr } = await runCommand(process.execPath, [bin, '-c', file, '-p'], { limitMs: LIMIT_MS });
  expect(stdout).toContain('tieredStorageLevel=NOT_IN_DISK');
  expect(stdout).not.toContain('replace-this-secret');
  expect(stderr).toBe('');
});

interopSuite('tiered storage on SeaweedFS', ['weed'], () => {
  it('loses nothing if the master is killed during an upload, and removes the orphan', () =>
    withGroup(async (group) => {
      const { seaweed, gate, admin } = group;
      const master = await group.master();
      await group.send(PER_FILE * 1.5);
      await group.expireLog();
      const stopped = gate.closeAt(/^PUT .*\/segments\/.*\/000006/);
      await group.send(PER_FILE * 2);
      const [orphan = ''] = /segments\/[^/]+/.exec(await within(LIMIT_MS, 'an upload', stopped)) ?? [];
      const orphaned = async (): Promise<string[]> => (await seaweed.keys()).filter((key) => key.includes(orphan));
      expect(await orphaned()).not.toEqual([]);
      await master.kill();
      gate.open();
      await groupWhen(admin, 'a failover', ({ masterAddress = master.address }) => masterAddress !== master.address);
      await group.send(PER_FILE);
      await group.expireLog();
      await eventually(LIMIT_MS, 'the orphan is removed', async () => (await orphaned()).length === 0, 500);
      await (
        await group.consume('after-failover')
      )();
      const [found] = await admin.messages.byKey(TOPIC, 'order-7');
      expect(nameOf(found?.body ?? Buffer.alloc(0))).toBe('order-7');

      // Its replacement copies only the tail.
      rmSync(join(master.directory, 'store'), { recursive: true });
      await master.start();
      await groupWhen(admin, '2 in sync', inSync(2));
      expect(await group.status('commitLogMinOffset', master)).toBe(await group.status('commitLogMinOffset'));
      await (await group.master()).kill('SIGTERM');
      await (
        await group.consume('after-replacement')
      )();
    }));

  it('moves no consumer while the object store is killed during a read, and accepts sends', () =>
    withGroup(async (group) => {
      const { seaweed, gate } = group;
      await group.send(PER_FILE * 3);
      await group.expireLog();
      const stopped = gate.closeAt(new RegExp(`^GET .*/segments/0*${FILE_BYTES}-.*/000003`));
      const everything = await group.consume('interrupted');
      await within(LIMIT_MS, 'a read of the second segment', stopped);
      await seaweed.kill();
      gate.open();
      await eventually(LIMIT_MS, 'a read fails', async () => /"activity":"read"/.test((await group.master()).output));
      const localStart = await group.status('commitLogMinOffset');
      await group.send(PER_FILE * 2);
      const deletion = group.admin.brokers.deleteExpiredCommitLog((await group.master()).address);
      await expect(deletion).rejects.toThrow('still needed for tiered storage');
      expect(await group.status('commitLogMinOffset')).toBe(localStart);
      expect(await group.problems()).toMatch(/tiered storage fails on/);
      await seaweed.start();
      await group.expireLog();
      await everything();
    }));

  it('reports a corrupt object, and delivers its messages once it is repaired', () =>
    withGroup(async (group) => {
      allowErrorLogs(/000001 fails its checksum/);
      const { seaweed } = group;
      await group.send(PER_FILE * 1.5);
      await group.expireLog();
      const key = (await seaweed.keys()).find((one) => one.endsWith('/000001')) as string;
      const intact = await seaweed.get(key);
      await seaweed.put(key, Buffer.from(intact.toString('latin1').replaceAll('order-', 'older-'), 'latin1'));
      const everything = await group.consume('blocked');
      await eventually(LIMIT_MS, 'the doctor names the object', async () =>
        /000001 fails its checksum/.test(await group.problems()),
      );
      await seaweed.put(key, intact);
      await everything();
    }));

  it('names wrong credentials on every replica, and keeps the log', () =>
    withGroup(
      async (group) => {
        allowErrorLogs(/SignatureDoesNotMatch/);
        await group.send(PER_FILE * 1.5);
        for (const broker of group.brokers) {
          const problem = await eventually(
            LIMIT_MS,
            'a problem',
            async () => (await group.status('tieredProblem', broker)) || undefined,
          );
          expect(problem).toMatch(/SignatureDoesNotMatch.*check objectStoreAccessKey, objectStoreSecretKey/);
          const deletion = group.admin.brokers.deleteExpiredCommitLog(broker.address);
          await expect(deletion).rejects.toThrow('still needed for tiered storage');
          expect(await group.status('commitLogMinOffset', broker)).toBe('0');
          expect(broker.output + [...(await group.admin.brokers.config(broker.address))].join()).not.toContain(
            'mistyped',
          );
        }
      },
      { objectStoreSecretKey: 'mistyped' },
    ));

  it('restores a group that lost all its disks', () =>
    withGroup(async (group) => {
      const { admin, brokers, seaweed } = group;
      const [first, second] = brokers as [ServerProcess, ServerProcess];
      await group.send(PER_FILE * 3.5);
      await group.expireLog();
      const end = Number(await group.status('tieredMaxOffset'));
      await admin.createTopic((await group.master()).address, 'Invoices', 2);
      const logEnd = Number(await group.status('commitLogMaxOffset'));
      await eventually(LIMIT_MS, 'a snapshot', async () =>
        (await seaweed.keys()).some((key) => key.includes('/snapshots/') && Number(key.slice(-20)) >= logEnd),
      );
      const uploaded = [...group.acknowledged].filter(
        ([, { offsetMessageId }]) => parseInt(offsetMessageId.slice(-16), 16) < end,
      );
      await Promise.all(brokers.map((broker) => broker.kill()));
      for (const { directory } of brokers) rmSync(join(directory, 'store'), { recursive: true });

      const { bin, file } = first.prepare();
      const stdout = await mustRun(process.execPath, [bin, 'restore', '-c', file], { limitMs: LIMIT_MS });
      expect(stdout).toMatch(/^\d\d? %: .* MiB\n[^]*^100 %/m);
      expect(stdout).toMatch(new RegExp(`Missing:\n {2}- messages stored after .* \\(offset ${end}\\)`));
      await first.start();
      await electRestored(admin);
      await second.start();
      await groupWhen(admin, '2 in sync', inSync(2));
      group.acknowledged.clear();
      await group.send(PER_FILE * 1.5);
      await group.expireLog();
      expect(uploaded.length).toBeGreaterThan(PER_FILE * 2);
      await (
        await group.consume('after-restore')
      )([...uploaded.map(([name]) => name), ...group.acknowledged.keys()]);
      expect(await admin.messages.queues('Invoices')).toHaveLength(2);
    }));

  it('says how to bring back the users of a secured group whose snapshots were not encrypted', () =>
    withGroup(async (group) => {
      const { deployment, nameServers, brokers, seaweed } = group;
      const [restored] = brokers as [ServerProcess];
      const cluster = { accessKey: 'cluster', secretKey: 'cluster-secret' };
      const mqadmin = (line: string, { accessKey, secretKey } = cluster) => {
        const options = ['-n', nameServers, '--accessKey', accessKey, '--secretKey', secretKey];
        return mustRun(process.execPath, [cliOf('mqadmin'), ...line.split(' '), ...options], { limitMs: LIMIT_MS });
      };
      const secured = {
        authenticationEnabled: true,
        authorizationEnabled: true,
        innerClientAuthenticationCredentials: JSON.stringify(cluster),
      };

      const [other] = (await deployment.brokers(1, nameServers, '', {
        ...secured,
        brokerName: 'other',
        enableControllerMode: false,
      })) as [ServerProcess];
      await other.start();
      for (const { address } of [other, await group.master()]) {
        await mqadmin(`createUser -b ${address} -u shop -p shop-secret -t Normal`);
        await mqadmin(`createAcl -b ${address} -s User:shop -r Topic:${TOPIC} -a Pub -d Allow`);
      }
      const exported = join(other.directory, 'users.json');
      await mqadmin(`exportUsers -b ${other.address} -f ${exported}`);
      await group.send(PER_FILE * 1.5);
      await group.expireLog();
      const logEnd = Number(await group.status('commitLogMaxOffset'));
      await eventually(LIMIT_MS, 'a snapshot', async () =>
        (await seaweed.keys()).some((key) => key.includes('/snapshots/') && Number(key.slice(-20)) >= logEnd),
      );
      await Promise.all(brokers.map((broker) => broker.kill()));
      rmSync(join(restored.directory, 'store'), { recursive: true });

      restored.configure({ ...secured, tieredSnapshotSecret: 'sixteen characters' });
      const { bin, file } = restored.prepare();
      const stdout = await mustRun(process.execPath, [bin, 'restore', '-c', file], { limitMs: LIMIT_MS });
      expect(stdout).toContain('this group will deny applications');
      await restored.start();
      await electRestored(group.admin);

      const blanks: Record<string, string> = {
        '<master>': other.address,
        '<file>': exported,
        '<user>': 'shop',
        '<password>': 'shop-secret',
        '<resources>': `Topic:${TOPIC}`,
        '<actions>': 'Pub',
      };
      const ways = stdout.match(/(^ {2}mqadmin .*\n)+/gm) ?? [];
      expect(ways).toHaveLength(3);
      const send = () =>
        mqadmin(`sendMessage -t ${TOPIC} -b ${GROUP} -i 0 -p order`, { accessKey: 'shop', secretKey: 'shop-secret' });
      for (const way of ways) {
        await eventually(LIMIT_MS, 'the application is denied', () =>
          send().then(
            () => false,
            (error: unknown) => /NO_PERMISSION|code 16/.test(String(error)),
          ),
        );
        for (const line of way.match(/(?<=mqadmin ).*/g) ?? []) {
          await mqadmin(line.replace(/<\w+>/g, (blank) => blanks[blank] ?? blank));
        }
        expect(await send()).toContain('SEND_OK');
        await mqadmin(`deleteUser -b ${restored.address} -u shop`);
      }
    }));
});
