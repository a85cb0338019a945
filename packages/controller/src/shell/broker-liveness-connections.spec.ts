import type { Peer } from '@batonmq/remoting';
import { retainedEntries } from '@batonmq/simulator/internals';
import { NAME } from '../../test/group-states';
import { fakePeer, heartbeatOf, keyOf } from '../../test/heartbeats';
import { TestShell } from '../../test/test-shell';
import { MINUTE_MS } from '../../test/durations';
import { BrokerLiveness } from './broker-liveness';

const TIMEOUT_MS = 1000;
const KEY = keyOf(1);
const HEARTBEAT = heartbeatOf(1, { timeoutMs: TIMEOUT_MS });

let shell: TestShell;
let liveness: BrokerLiveness;
let first: Peer;
let second: Peer;
beforeEach(() => {
  shell = new TestShell();
  liveness = shell.liveness;
  first = fakePeer(1);
  second = fakePeer(2);
  liveness.heartbeat(HEARTBEAT, first);
});

function close(peer: Peer): void {
  peer.close();
  liveness.peerClosed(peer);
}

it('the connection of an expired broker is closed', async () => {
  await shell.pass(2 * TIMEOUT_MS);

  expect(first.closed).toBe(true);
  expect(liveness.view(NAME).departures).toMatchObject([{ brokerId: 1, reason: 'unresponsive' }]);
});

it('a connection stays open while another broker uses it', async () => {
  liveness.heartbeat(heartbeatOf(2), first);

  await shell.pass(2 * TIMEOUT_MS);

  expect(first.closed).toBe(false);
});

it('the connection of a hung broker is closed', () => {
  liveness.markDead(KEY, TIMEOUT_MS);

  expect(first.closed).toBe(true);
  expect(liveness.view(NAME).departures).toMatchObject([{ reason: 'unresponsive' }]);
});

it('a heartbeat that is read after its connection has closed revives no broker', () => {
  close(first);

  liveness.heartbeat(HEARTBEAT, first);

  expect(liveness.heartbeatsOf(NAME)).toEqual([]);
  expect(liveness.view(NAME).departures).toMatchObject([{ reason: 'disconnected' }]);
});

it('a broker appears once for each return', () => {
  liveness.heartbeat(HEARTBEAT, first);
  close(first);

  liveness.heartbeat(HEARTBEAT, second);

  expect(shell.listener.appeared).toHaveBeenCalledTimes(2);
  expect(liveness.view(NAME).departures).toBeUndefined();
});

it('the last heartbeat of a dead broker remains as evidence of its log', async () => {
  liveness.heartbeat(heartbeatOf(2), second);
  liveness.heartbeat(heartbeatOf(1, { clusterName: 'other' }), second);
  close(first);

  await shell.pass(MINUTE_MS);

  expect(liveness.view(NAME).lost).toEqual([]);
  expect(liveness.lastHeartbeatOf(KEY)).toEqual(HEARTBEAT);
});

it('after the stop, no timer runs and no broker is reported', async () => {
  liveness.heartbeat(heartbeatOf(3, { timeoutMs: 1 }), first);
  liveness.stop();

  close(first);
  liveness.heartbeat(heartbeatOf(2), second);

  expect(await shell.staysIdle()).toBe(true);
  expect(shell.listener.lost).not.toHaveBeenCalled();
  expect(liveness.isAlive(keyOf(2))).toBe(false);
});

describe('a second connection', () => {
  it('causes one probe, however many heartbeats it carries', () => {
    liveness.heartbeat(HEARTBEAT, second);
    liveness.heartbeat(HEARTBEAT, second);

    expect(shell.listener.isReachable).toHaveBeenCalledTimes(1);
  });

  it('causes no further probe while the first one carries heartbeats too', () => {
    for (const peer of [second, first, second]) liveness.heartbeat(HEARTBEAT, peer);

    expect(shell.listener.isReachable).toHaveBeenCalledTimes(1);
  });

  it('takes over after a third one that was preferred has closed too', async () => {
    const third = fakePeer(3);
    liveness.heartbeat(HEARTBEAT, second);
    liveness.heartbeat(HEARTBEAT, third);
    close(first);
    await shell.pass();

    close(third);
    await shell.pass();

    expect(liveness.isAlive(KEY)).toBe(true);
  });

  it('cannot delay a later loss once a probe has disproved it', async () => {
    const third = fakePeer(3);
    liveness.heartbeat(HEARTBEAT, second);
    shell.listener.isReachable.mockResolvedValue(false);
    close(first);
    await shell.pass();
    liveness.heartbeat(HEARTBEAT, third);
    shell.listener.lost.mockClear();

    close(third);

    expect(shell.listener.lost).toHaveBeenCalledWith([KEY]);
  });

  it('does not take over if it closes during the probe', async () => {
    shell.listener.isReachable.mockResolvedValue(false);
    liveness.heartbeat(HEARTBEAT, second);

    second.close();
    await shell.pass();

    expect(liveness.hasOtherConnection(KEY, first)).toBe(false);
  });

  it('ends the liveness of an unreachable broker when it closes', async () => {
    liveness.heartbeat(HEARTBEAT, second);
    shell.listener.isReachable.mockResolvedValue(false);

    close(second);
    await shell.pass();

    expect(liveness.isAlive(KEY)).toBe(false);
  });
});

describe('a wait for heartbeats', () => {
  const waitUntil = (condition: () => boolean) => liveness.until(NAME, condition, TIMEOUT_MS, shell.scope);

  it('ends at once if its condition holds', async () => {
    const wait = waitUntil(() => true);

    expect(await shell.endsWithin(1, wait)).toBe(true);
  });

  it('ends with the term', async () => {
    const wait = waitUntil(() => false);

    shell.scope.end();

    expect(await shell.endsWithin(1, wait)).toBe(true);
  });

  it('is released when it ends, while another one continues', async () => {
    const hasTwo = jest.fn(() => liveness.isAlive(keyOf(2)));
    const forTwo = waitUntil(hasTwo);
    const forThree = waitUntil(() => liveness.isAlive(keyOf(3)));

    shell.hear([2]);
    expect(await shell.endsWithin(1, forTwo)).toBe(true);
    expect(await shell.endsWithin(1, forThree)).toBe(false);

    hasTwo.mockClear();
    shell.hear([3]);
    expect(await shell.endsWithin(1, forThree)).toBe(true);
    expect(hasTwo).not.toHaveBeenCalled();
  });
});

describe('a pause of the controller', () => {
  it('is not blamed on a broker, even if it ends just after the expiry', async () => {
    const pauseMs = TIMEOUT_MS + 10;
    shell.computer.freeze(pauseMs);

    await shell.pass(pauseMs + 1);

    expect(liveness.isAlive(KEY)).toBe(true);
  });

  it('lets a broker move to a second connection, whose close then counts at once', async () => {
    const lasting = heartbeatOf(1);
    shell.computer.freeze(TIMEOUT_MS);
    await shell.pass(TIMEOUT_MS + 1);
    liveness.heartbeat(lasting, second);
    close(first);
    liveness.heartbeat(lasting, second);
    await shell.pass(TIMEOUT_MS);

    close(second);

    expect(shell.listener.lost.mock.calls).toEqual([[[KEY]]]);
  });

  it('does not make a conflict of the heartbeats that preceded such a move', async () => {
    shell.computer.freeze(TIMEOUT_MS);
    await shell.pass(TIMEOUT_MS + 1);
    liveness.heartbeat(HEARTBEAT, second);
    close(first);
    liveness.heartbeat(heartbeatOf(1), second);

    shell.listener.isReachable.mockResolvedValue(false);
    await shell.pass(2 * MINUTE_MS);

    expect(liveness.isAlive(KEY)).toBe(true);
  });

  it('is forgiven every time, and afterwards a close counts at once again', async () => {
    const pauses = 5;
    for (let pause = 0; pause < pauses; pause++) {
      shell.computer.freeze(2 * TIMEOUT_MS);
      await shell.pass(2 * TIMEOUT_MS + 1);

      const cancel = shell.host.timers.every(TIMEOUT_MS / 10, () => liveness.heartbeat(HEARTBEAT, first));
      await shell.pass(4 * TIMEOUT_MS);
      cancel();
    }
    expect(shell.listener.lost).not.toHaveBeenCalled();

    close(first);

    expect(shell.listener.lost).toHaveBeenCalledWith([KEY]);
  });
});

describe('nothing accumulates', () => {
  const retained = () => retainedEntries(liveness, shell.host, shell.host.clock);
  let before: number;
  beforeEach(async () => {
    close(first);
    await shell.pass(MINUTE_MS);
    before = retained();
  });

  it('when a connection expires', async () => {
    liveness.heartbeat(HEARTBEAT, second);

    await shell.pass(MINUTE_MS);

    expect(retained()).toBe(before);
  });

  it('when a connection closes during a pause of the controller', async () => {
    liveness.heartbeat(HEARTBEAT, second);
    shell.computer.freeze(TIMEOUT_MS);
    await shell.pass(TIMEOUT_MS + 1);

    close(second);
    await shell.pass(MINUTE_MS);

    expect(retained()).toBe(before);
  });

  it('when a wait ends', async () => {
    await shell.settle(liveness.until(NAME, () => false, TIMEOUT_MS, shell.scope));

    expect(retained()).toBe(before);
  });
});
