import { World, type SimMachine } from '@batonmq/simulator';
import { RemotingClient } from '@batonmq/remoting';
import { ReplicationService, type ReplicaLog } from '../src';
import { replicaLogConformance, type ReplicaLogFixture } from '../src/conformance';
import { FileLog } from './world/file-log';
import { OPTIONS } from './world/group';

type Bug = (log: FileLog) => Partial<ReplicaLog>;

/**
 * The names of the conformance tests that the log of these specs fails, once `bug` has replaced some of its methods.
 */
async function failuresWith(bug: Bug): Promise<string[]> {
  const world = new World({ seed: 1 });
  let machines = 0;
  const open = async (machine: SimMachine): Promise<ReplicaLogFixture> => {
    const host = machine.boot();
    const log = new FileLog(host, '/');
    await host.files.syncDirs(['/']);
    return {
      log: Object.assign(log, bug(log)),
      write: (text) => log.put(text),
      restart: ({ powerLoss }) => {
        if (powerLoss) machine.crash();
        else machine.kill();
        return open(machine);
      },
    };
  };
  const tests: [string, () => Promise<void>][] = [];
  replicaLogConformance(
    (name, run) => tests.push([name, run]),
    () => open(world.machine(`m${++machines}`)),
  );
  const failures: string[] = [];
  for (const [name, run] of tests) {
    let hasPassed: boolean | undefined;
    run().then(
      () => {
        hasPassed = true;
      },
      () => {
        hasPassed = false;
      },
    );
    await world.run(600_000, () => hasPassed !== undefined);
    if (hasPassed !== true) failures.push(name);
  }
  return failures;
}

describe('the conformance suite', () => {
  it('passes a correct log', async () => expect(await failuresWith(() => ({}))).toEqual([]));

  it.each<[string, Bug, string]>([
    ['does not sync', () => ({ sync: async () => {} }), 'keeps synced records'],
    ['never reports a lost tail', () => ({ unsyncedTailLost: () => false }), 'reports records lost'],
    [
      'keeps a partial record',
      (log) => ({ truncateIncompleteTail: async () => log.maxOffset() }),
      'truncates a partial',
    ],
    ['confirms part of a record', (log) => ({ confirmedEnd: () => log.confirmOffset() }), 'counts only whole records'],
    ['has no checksums', () => ({ checksumBefore: () => undefined }), 'has other checksums'],
    [
      'appends anywhere',
      (log) => ({ append: (_, bytes) => FileLog.prototype.append.call(log, log.maxOffset(), bytes) }),
      'rejects bytes',
    ],
    [
      'does not wait for a truncation',
      (log) => ({ truncate: async (end) => void FileLog.prototype.truncate.call(log, end) }),
      'does not bring back',
    ],
  ])('fails a log that %s', async (_, bug, test) => {
    expect(await failuresWith(bug)).toContainEqual(expect.stringContaining(test));
  });
});

it.each([
  [{ sync: undefined, unsyncedTailLost: undefined }, 'sync(), unsyncedTailLost()'],
  [{ durableOffset: () => 0 }, 'onDurable()'],
])('a service rejects a log with %p', (members, missing) => {
  const host = new World({ seed: 1 }).machine('m').boot();
  const log = Object.assign(new FileLog(host, '/'), members) as ReplicaLog;
  expect(() => new ReplicationService(host, OPTIONS, log, new RemotingClient(host))).toThrow(`without ${missing}`);
});
