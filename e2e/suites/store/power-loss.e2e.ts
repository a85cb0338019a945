import { join } from 'node:path';
import type { Admin } from '@batonmq/admin';
import { eventually } from '../../harness/deadline';
import { Deployment, LOG_FILE_BYTES, groupWhen, inSync, masterOf, type ServerProcess } from '../../harness/deployment';
import { allowErrorLogs } from '../../harness/jest/error-logs';
import { interopSuite } from '../../harness/jest/interop-suite';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { TOPIC, addresses, createTopic } from '../../harness/ready-deployment';
import { PoweredMachine, type FileSystem } from './support/powered-machine';

const LIMIT_MS = 30_000;
const SENDERS = 4;
/** Below the size from which producers compress. */
const BODY_BYTES = 4000;
/** A round fills more than one commit log file. */
const MESSAGES_PER_ROUND = Math.ceil((1.2 * LOG_FILE_BYTES) / BODY_BYTES);

// A power loss can tear the last record. Any other error, such as a report of corruption, fails the test.
allowErrorLogs(/truncating the log after its last valid record/);

// The three machines of the deployment guide.
interopSuite('power losses', ['namespaces', 'loop', 'ext4', 'xfs'], () => {
  let directory: string;
  let deployment: Deployment;
  let machines: PoweredMachine[];
  let brokers: ServerProcess[];
  let nameServers: string;
  let admin: Admin;
  let sequence = 0;

  async function start(fileSystem: FileSystem, keys: Record<string, string>): Promise<void> {
    const { names, controllers } = await deployment.nameServers(3, 3);
    nameServers = addresses(names);
    brokers = await deployment.brokers(3, nameServers, controllers, keys);
    for (const [index, broker] of brokers.entries()) {
      const nameServer = names[index]!;
      const machine = new PoweredMachine(join(directory, `machine-${index}`), [nameServer, broker]);
      machines.push(machine);
      nameServer.configure({ controllerStorePath: join(machine.disk, 'controller') });
      broker.configure({ storePathRootDir: join(machine.disk, 'store') });
      await machine.format(fileSystem);
    }
    admin = deployment.admin(nameServers, controllers);
    await powerOn(machines);
    await createTopic(admin, brokers);
  }

  async function powerOn(some: readonly PoweredMachine[]): Promise<void> {
    await Promise.all(some.map((machine) => machine.powerOn()));
    await groupWhen(admin, 'all replicas are in sync', inSync(3));
  }

  /** Cuts the power in the middle of sends, and restores it. @returns the messages that were acknowledged */
  async function losePower(some: readonly PoweredMachine[]): Promise<string[]> {
    const producer = deployment.producer(nameServers);
    const acknowledged: string[] = [];
    let isSending = true;
    const send = async (): Promise<void> => {
      while (isSending) {
        const body = `order-${sequence++}`.padEnd(BODY_BYTES);
        await producer.send({ topic: TOPIC, body }).then(
          () => acknowledged.push(body.trim()),
          () => {},
        );
      }
    };
    const sending = Promise.all(Array.from({ length: SENDERS }, send));
    try {
      await eventually(LIMIT_MS, 'enough messages', () => acknowledged.length >= MESSAGES_PER_ROUND);
      for (const machine of some) machine.freeze();
    } finally {
      isSending = false;
    }
    for (const machine of some) await machine.powerOff();
    await powerOn(some);
    await sending;
    return acknowledged;
  }

  /** The group accepts a message again, and delivers it and all the expected ones. */
  async function expectDelivered(expected: readonly string[]): Promise<void> {
    const last = `order-${sequence++}`;
    const producer = deployment.producer(nameServers);
    await eventually(LIMIT_MS, 'a send', () => producer.send({ topic: TOPIC, body: last }));
    await deployment.read(nameServers, TOPIC, (bodies) => {
      const delivered = new Set([...bodies].map((body) => body.trim()));
      expect([...expected, last].filter((body) => !delivered.has(body))).toEqual([]);
      return true;
    });
  }

  beforeEach(async () => {
    directory = await temporaryDirectory('power-loss');
    deployment = new Deployment(directory);
    machines = [];
  });
  afterEach(async () => {
    for (const machine of machines) await machine.remove();
    await deployment.stop();
    await removeTemporaryDirectory(directory);
  });

  describe.each(['ext4', 'xfs'] as const)('on %s', (fileSystem) => {
    it('lose no acknowledged message with no key set, even on all machines at once', async () => {
      await start(fileSystem, {});
      const first = await losePower(machines);
      const second = await losePower(machines);
      await expectDelivered([...first, ...second]);
    });

    it("lose nothing on the master's machine with ASYNC_FLUSH, and nothing that was synced on all", async () => {
      await start(fileSystem, { flushDiskType: 'ASYNC_FLUSH', minInSyncReplicas: '2' });
      const master = await masterOf(admin, brokers);
      const acknowledged = await losePower(machines.filter(({ servers }) => servers.includes(master)));
      await expectDelivered(acknowledged);

      for (const machine of machines) await machine.sync();
      await losePower(machines);
      await expectDelivered(acknowledged);
    });
  });
});
