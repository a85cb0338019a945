import { Requests } from '@batonmq/protocol';
import { ALL_ACK, Group } from '../../test/group';
import { groupState } from '../../test/group-states';
import { keyOf } from '../../test/heartbeats';
import { snapshotOf } from '../../test/snapshot-of';
import { TestShell } from '../../test/test-shell';
import { HungMasterDetector } from './hung-master-detector';

const TIMEOUT_MS = 1000;
const BEAT_MS = 100;
const COOLDOWN_MS = 1000;

let shell: TestShell;
let detector: HungMasterDetector;
let timeoutMs: number;

const beat = (id: number) => shell.send(Requests.BrokerWatchdogHeartbeat, keyOf(id));
const everyBeat = (task: () => unknown) => shell.host.timers.every(BEAT_MS, () => void task());

async function isMasterAliveAfter(ms: number): Promise<boolean> {
  await shell.pass(ms);
  return shell.liveness.isAlive(keyOf(1));
}

beforeEach(async () => {
  shell = new TestShell(new Group(ALL_ACK, 2).state);
  timeoutMs = TIMEOUT_MS;
  detector = new HungMasterDetector(shell.host, { ...shell.deps, timeoutMs: () => timeoutMs });
  detector.register(shell.table);
  detector.start();
  shell.hear([1, 2]);
  everyBeat(() => beat(2));
  await shell.pass(BEAT_MS);
});

it('a master without a watchdog is kept', async () => {
  expect(await isMasterAliveAfter(2 * TIMEOUT_MS)).toBe(true);
});

it('a master whose watchdog keeps beating is kept', async () => {
  everyBeat(() => beat(1));

  expect(await isMasterAliveAfter(2 * TIMEOUT_MS)).toBe(true);
});

describe('a master whose watchdog has stopped', () => {
  beforeEach(() => beat(1));

  it('is reported as lost within the timeout', async () => {
    expect(await isMasterAliveAfter(0.7 * TIMEOUT_MS)).toBe(true);

    expect(await isMasterAliveAfter(0.3 * TIMEOUT_MS)).toBe(false);
    expect(shell.listener.lost.mock.calls).toEqual([[[keyOf(1)]]]);
  });

  it('is lost if another replica responds at its address', async () => {
    shell.run(1, {}, { brokerControllerId: 2 });

    expect(await isMasterAliveAfter(TIMEOUT_MS)).toBe(false);
  });

  it('is kept while it responds to probes, which pause after each attempt', async () => {
    const probe = shell.run(1, { isMaster: true });

    expect(await isMasterAliveAfter(TIMEOUT_MS + 1.5 * COOLDOWN_MS)).toBe(true);
    expect(probe).toHaveBeenCalledTimes(2);
  });

  it.each([
    ['its regular heartbeats continue', () => everyBeat(() => shell.hear([1]))],
    ['its only successor is dead', () => shell.disconnect(2)],
    [
      'the leader has no quorum',
      () => jest.spyOn(shell.consensus, 'readIndex').mockRejectedValue(new Error('timeout')),
    ],
    ['this controller does not lead', () => shell.scope.end()],
    ['its group has been removed', () => shell.machine.restore(snapshotOf())],
    ['the detector has stopped', () => detector.stop()],
  ])('is kept if %s', async (_why, happen) => {
    happen();

    expect(await isMasterAliveAfter(2 * TIMEOUT_MS)).toBe(true);
  });

  it('is kept with hungMasterTimeoutMills=0', async () => {
    timeoutMs = 0;

    expect(await isMasterAliveAfter(2 * TIMEOUT_MS)).toBe(true);
  });

  it('is not blamed for a pause of the controller', async () => {
    shell.computer.freeze(2 * TIMEOUT_MS);

    expect(await isMasterAliveAfter(2 * TIMEOUT_MS + 2 * BEAT_MS)).toBe(true);
  });

  it.each([
    ['a heartbeat arrives', () => shell.hear([1])],
    ['the term ends', () => shell.scope.end()],
    ['a new epoch begins', () => shell.machine.restore(snapshotOf(groupState({ masterEpoch: 3 })))],
  ])('is kept if %s while the probe fails', async (_what, happen) => {
    const probe = shell.run(1).mockImplementation(() => {
      happen();
      throw new Error('timeout');
    });

    expect(await isMasterAliveAfter(TIMEOUT_MS)).toBe(true);
    expect(probe).toHaveBeenCalled();
  });

  it('is not judged by that watchdog after it has returned', async () => {
    await shell.pass(TIMEOUT_MS);

    shell.hear([1]);

    expect(await isMasterAliveAfter(2 * TIMEOUT_MS)).toBe(true);
  });

  it('leaves no trace once its group is removed, even if it beats again', async () => {
    const snapshot = shell.machine.snapshot();
    shell.machine.restore(snapshotOf());
    await shell.pass(2 * BEAT_MS);
    await beat(1);

    shell.machine.restore(snapshot);

    expect(await isMasterAliveAfter(2 * TIMEOUT_MS)).toBe(true);
  });
});
