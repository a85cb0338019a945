import { closeSync, openSync, readFileSync, readdirSync, rmSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../../harness/deadline';
import type { Admin } from '@batonmq/admin';
import {
  Deployment,
  bodyOf,
  groupWhen,
  inSync,
  masterOf,
  startAll,
  type ServerProcess,
} from '../../harness/deployment';
import { withTemporaryDirectory } from '../../harness/paths';
import { allowErrorLogs } from '../../harness/jest/error-logs';

allowErrorLogs(
  /commit log is corrupt;/,
  /corrupt range in the commit log/,
  /commit log segments are missing/,
  /cut-tail/,
);

/** Corrupts and deletes commit log files of running and stopped brokers, which must repair them from other replicas. */

const TOPIC = 'Orders';
const FILE_BYTES = 64 << 10;
const MESSAGES = 300;

const logDirectory = (broker: ServerProcess): string => join(broker.directory, 'store', 'commitlog');

/** A broker's commit log files, concatenated. */
function logOf(broker: ServerProcess): Buffer {
  const names = readdirSync(logDirectory(broker)).sort();
  return Buffer.concat(names.map((name) => readFileSync(join(logDirectory(broker), name))));
}

function overwrite(broker: ServerProcess, offset: number, bytes: Buffer): void {
  const start = offset - (offset % FILE_BYTES);
  const file = openSync(join(logDirectory(broker), String(start).padStart(20, '0')), 'r+');
  writeSync(file, bytes, 0, bytes.length, offset - start);
  closeSync(file);
}

const repairsOf = (broker: ServerProcess): number =>
  broker.output.split('repaired corrupt commit log range from replica').length - 1;

interface Fixture {
  readonly admin: Admin;
  readonly brokers: readonly ServerProcess[];
  readonly master: ServerProcess;
  /** The log that all of them have, of several files. */
  readonly whole: Buffer;
  /** The start of a record near an offset. */
  recordAt(near: number): number;
  send(count: number): Promise<void>;
}

const withGroup = (work: (fixture: Fixture) => Promise<void>): Promise<void> =>
  withTemporaryDirectory('repair', async (directory) => {
    const deployment = new Deployment(directory);
    try {
      const { names, controllers } = await deployment.nameServers(1, 1);
      const nameServers = names.map(({ address }) => address).join(';');
      const brokers = await deployment.brokers(3, nameServers, controllers, {
        mappedFileSizeCommitLog: FILE_BYTES,
        scrubInterval: 500,
        scrubBytesPerSecond: 64 << 20,
      });
      await startAll([...names, ...brokers]);
      const admin = deployment.admin(nameServers, controllers);
      await groupWhen(admin, '3 in sync', inSync(3));
      const master = await masterOf(admin, brokers);
      await eventually(20_000, 'the topic is created', async () => {
        await admin.createTopic(master.address, TOPIC, 4);
        return true as const;
      });
      const producer = deployment.producer(nameServers);
      const send = async (count: number): Promise<void> => {
        for (let i = 0; i < count; i++) await producer.send({ topic: TOPIC, body: bodyOf(`${i} `.padEnd(900, 'x')) });
      };
      await send(MESSAGES);
      const whole = await allAreOne(brokers);
      const recordAt = (near: number): number => whole.lastIndexOf('DAA320A7', near, 'hex') - 4;
      await work({ admin, brokers, master, whole, recordAt, send });
    } finally {
      await deployment.stop();
    }
  });

const allAreOne = (brokers: readonly ServerProcess[]): Promise<Buffer> =>
  eventually(30_000, 'all logs are identical', () => {
    const log = logOf(brokers[0] as ServerProcess);
    return brokers.every((broker) => logOf(broker).equals(log)) && log;
  });

test('corruption on a master or slave is repaired from another replica', () =>
  withGroup(async ({ brokers, master, whole, recordAt }) => {
    const slave = brokers.find((broker) => broker !== master) as ServerProcess;
    const inSlave = recordAt(FILE_BYTES * 1.5);
    const inMaster = recordAt(FILE_BYTES * 2.5);
    overwrite(slave, inSlave + 300, Buffer.from('?'));
    overwrite(slave, recordAt(FILE_BYTES * 0.5), Buffer.alloc(4096));
    overwrite(master, inMaster, Buffer.from([0x7f]));
    overwrite(master, recordAt(FILE_BYTES * 3.5) + 3, Buffer.alloc(6000, 0xa5));
    for (const [broker, count] of [
      [slave, 2],
      [master, 2],
    ] as const) {
      await eventually(30_000, `${broker.name} has repaired both`, () => repairsOf(broker) === count);
      expect(logOf(broker).equals(whole)).toBe(true);
    }
  }));

test.each([
  ['stopped', 'SIGTERM'],
  ['killed', 'SIGKILL'],
] as const)(
  'corruption found at startup is repaired too, on a slave and a former master that were %s',
  (_how, signal) =>
    withGroup(async ({ admin, brokers, master, whole, recordAt, send }) => {
      const slave = brokers.find((broker) => broker !== master) as ServerProcess;
      const last = whole.lastIndexOf(Buffer.from('DAA320A7', 'hex')) - 4;
      for (const broker of [slave, master]) {
        await broker.kill(signal);
        // Another broker becomes master and keeps appending.
        await groupWhen(admin, 'one is missing', inSync(2));
        await send(5);
        // Delete a file in the middle, and corrupt a record in a file that recovery reads.
        rmSync(join(logDirectory(broker), String(2 * FILE_BYTES).padStart(20, '0')));
        overwrite(broker, recordAt(last - FILE_BYTES / 8) + 300, Buffer.from('?'));
        await broker.start();
        await groupWhen(admin, 'all are in sync again', inSync(3));
        const now = await allAreOne(brokers);
        expect(now.subarray(0, last).equals(whole.subarray(0, last))).toBe(true);
      }
    }),
);
