import { sleep } from '@batonmq/host/internals';
import type { RaftNode } from '../src/index';
import { DrivenNode } from './driven-node';
import { settle } from './settle';
import { Outcome } from './outcome';
import { ELECTION_TIMEOUT_MS, TERM, append, entriesBetween, entry, heartbeat, member } from './samples';

const ORDER = Buffer.from('order');
/** The last index of a log that takes two ticks to apply. */
const LONG_LOG = 300;

describe('stop', () => {
  it('rejects every pending call, and leaves no timer', async () => {
    const { node, time } = await DrivenNode.leader();
    const promises = [node.propose(ORDER), node.readIndex(), node.addLearner(member('n4')), node.transferLeadership()];
    const calls = promises.map(Outcome.of);

    await node.stop();

    expect(calls.map(({ state }) => state)).toEqual(['STOPPED', 'STOPPED', 'STOPPED', 'STOPPED']);
    expect(time.pendingTimers()).toBe(0);
  });

  it('closes the storage only after the write in flight, and sends nothing more', async () => {
    const n1 = await DrivenNode.follower();
    const resumeDisk = n1.hangDisk();
    await n1.receive('n2', append({ entries: [entry(2)] }));

    void n1.node.stop();
    await settle();
    expect(n1.transport.stop).toHaveBeenCalled();
    expect(n1.storage.close).not.toHaveBeenCalled();

    await resumeDisk();
    expect(n1.storage.close).toHaveBeenCalled();
    expect(n1.transport.send).not.toHaveBeenCalled();
  });

  it.each<[string, (node: RaftNode) => Promise<unknown>]>([
    ['waitForLeader', (node) => node.waitForLeader()],
    ['readIndex', (node) => node.readIndex()],
    ['transferLeadership', (node) => node.transferLeadership()],
    ['addLearner', (node) => node.addLearner(member('n4'))],
  ])('makes %s fail at once', async (_, call) => {
    const { node } = await DrivenNode.leader();
    await node.stop();

    const outcome = Outcome.of(call(node));
    await settle();

    expect(outcome.state).toBe('STOPPED');
  });

  it('keeps the failure of a node that had stopped itself', async () => {
    const n1 = await DrivenNode.follower();
    n1.disk.failure = new Error('disk full');
    await n1.receive('n2', heartbeat());

    await n1.node.stop();

    expect(n1.node.status().failure).toBe(n1.disk.failure);
    expect(n1.storage.close).toHaveBeenCalled();
  });

  it('leaves no timer if the write in flight fails', async () => {
    const n1 = await DrivenNode.follower();
    const resumeDisk = n1.hangDisk();
    await n1.receive('n2', heartbeat());
    n1.disk.failure = new Error('disk full');

    await Promise.all([n1.node.stop(), resumeDisk()]);

    expect(n1.time.pendingTimers()).toBe(0);
  });

  it('applies no further entries, and ignores messages', async () => {
    const n1 = await DrivenNode.follower();
    await n1.receive('n2', append({ entries: entriesBetween(2, LONG_LOG), commitIndex: LONG_LOG }));
    const { appliedIndex } = n1.node.status();

    await n1.node.stop();
    await n1.endTick();
    await n1.receive('n3', heartbeat({ term: TERM + 1 }));

    expect(n1.node.status()).toMatchObject({ appliedIndex, term: TERM });
  });

  it('waits for a transport that is still starting, and leaves no timer', async () => {
    const startMs = 10;
    const n1 = new DrivenNode();
    n1.transport.start.mockReturnValue(sleep(n1.time.host.timers, startMs));
    void n1.node.start();
    await settle();

    void n1.node.stop();
    await settle();
    expect(n1.transport.stop).not.toHaveBeenCalled();

    await n1.pass(startMs);
    expect(n1.transport.stop).toHaveBeenCalled();
    expect(n1.time.pendingTimers()).toBe(0);
  });

  it.each<[string, (n1: DrivenNode) => Promise<void>]>([
    ['a message', (n1) => n1.receive('n2', heartbeat())],
    ['a timeout', (n1) => n1.pass(ELECTION_TIMEOUT_MS)],
  ])('leaves no timer if a role listener calls it during %s', async (_, changeRole) => {
    const n1 = await DrivenNode.follower();
    n1.node.onRoleChange(() => void n1.node.stop());

    await changeRole(n1);

    expect(n1.node.status().role).toBe('stopped');
    expect(n1.time.pendingTimers()).toBe(0);
  });
});
