import { DrivenNode } from '../test/driven-node';
import { settle } from '../test/settle';
import { Outcome } from '../test/outcome';
import {
  ELECTION_TIMEOUT_MS,
  HEARTBEAT_MS,
  TERM,
  append,
  appendResponse,
  compactedTo,
  configEntry,
  configuration,
  entriesBetween,
  entry,
  heartbeat,
  heartbeatResponse,
  member,
  snapshotChunk,
  timeoutNow,
  vote,
  voteResponse,
} from '../test/samples';

const ORDER = Buffer.from('order');
/** The last index of a log that takes two ticks to apply. */
const LONG_LOG = 300;

describe('a follower', () => {
  const requests = [
    ['a vote', vote({ transfer: true }), 'vote-response'],
    ['an append', append({ entries: [entry(2)] }), 'append-response'],
    ['a snapshot', snapshotChunk({ index: 9 }), 'snapshot-response'],
    ['the heartbeat of a new term', heartbeat(), 'heartbeat-response'],
  ] as const;

  it.each(requests)('responds to %s, and to its repetition, only after the write', async (_, request, response) => {
    const n1 = await DrivenNode.follower();
    const resumeDisk = n1.hangDisk();

    await n1.receive('n2', request);
    await n1.receive('n2', request);
    expect(n1.recipientsOf(response)).toEqual([]);

    await resumeDisk();
    expect(n1.recipientsOf(response)).toEqual(['n2', 'n2']);
  });

  it.each(requests)('stops without responding to %s if the write fails', async (_, request) => {
    const n1 = await DrivenNode.follower();
    n1.disk.failure = new Error('disk full');

    await n1.receive('n2', request);

    expect(n1.transport.send).not.toHaveBeenCalled();
    expect(n1.node.status()).toMatchObject({ role: 'stopped', leaderId: undefined, failure: n1.disk.failure });
  });

  it('responds to heartbeats of a durable term while its disk hangs', async () => {
    const n1 = await DrivenNode.follower();
    await n1.receive('n2', append());
    n1.hangDisk();
    await n1.receive('n2', append({ entries: [entry(2)] }));

    await n1.receive('n2', heartbeat());

    expect(n1.recipientsOf('heartbeat-response')).toEqual(['n2']);
  });

  it('stops if its log lacks entries that it has acknowledged', async () => {
    const n1 = await DrivenNode.follower();

    await n1.receive('n2', heartbeat({ commitIndex: 2 }));

    expect(n1.node.status()).toMatchObject({ role: 'stopped', failure: { code: 'CORRUPT' } });
  });
});

describe('a leader', () => {
  it('does not count itself for a proposal before its own write is complete', async () => {
    const n1 = await DrivenNode.leader();
    const resumeDisk = n1.hangDisk();
    const proposal = Outcome.of(n1.node.propose(ORDER));

    await n1.acknowledge('n2');
    expect(proposal.state).toBe('pending');

    await resumeDisk();
    expect(proposal.state).toBe('resolved');
  });

  it('is announced, and serves reads, only after it has applied the entries of earlier terms', async () => {
    const n1 = new DrivenNode();
    n1.disk.apply({ entries: entriesBetween(2, LONG_LOG, 1) });
    await n1.node.start();
    await n1.elect();
    const earlyWait = Outcome.of(n1.node.waitForLeader());

    await n1.acknowledge('n2');
    const calls = [earlyWait, Outcome.of(n1.node.waitForLeader()), Outcome.of(n1.node.readIndex())];
    await n1.receive('n2', heartbeatResponse());
    expect(calls.map(({ state }) => state)).toEqual(['pending', 'pending', 'pending']);

    await n1.endTick();
    expect(calls.map(({ state }) => state)).toEqual(['resolved', 'resolved', 'resolved']);
  });

  it('sends its first heartbeat on time after a leadership transfer', async () => {
    const n1 = await DrivenNode.follower();
    await n1.receive('n2', timeoutNow({ term: TERM - 1 }));
    await n1.receive('n2', voteResponse());

    await n1.pass(HEARTBEAT_MS);

    expect(n1.recipientsOf('heartbeat')).toEqual(['n2', 'n3']);
  });

  it('stops when its disk fails, also if it has no successor', async () => {
    const n1 = await DrivenNode.leader({ peers: [member('n1')] });
    n1.disk.failure = new Error('disk full');

    const proposal = Outcome.of(n1.node.propose(ORDER));
    await settle();

    expect(proposal.state).toBe('STOPPED');
  });

  it('transfers leadership when its disk hangs', async () => {
    const diskTimeoutMs = 30;
    const n1 = await DrivenNode.leader({ diskTimeoutMs });
    n1.hangDisk();
    void n1.node.propose(ORDER);
    await n1.acknowledge('n3');

    await n1.pass(diskTimeoutMs);

    expect(n1.recipientsOf('timeout-now')).toEqual(['n3']);
  });

  it('performs all effects of an event before those of a call that one of them makes', async () => {
    const n1 = await DrivenNode.leader();
    n1.transport.send.mockImplementationOnce(() => void n1.node.readIndex());

    void n1.node.propose(ORDER);
    await settle();

    const kinds = n1.transport.send.mock.calls.map(([, { kind }]) => kind);
    expect(kinds).toEqual(['append', 'append', 'heartbeat', 'heartbeat']);
  });

  it('sends entries again that the transport has dropped', async () => {
    const n1 = await DrivenNode.leader();
    void n1.node.propose(ORDER);
    await settle();

    n1.receiver?.unreachable('n2');
    await n1.receive('n2', heartbeatResponse());

    expect(n1.transport.send.mock.lastCall).toMatchObject(['n2', { entries: [{ data: ORDER }] }]);
  });

  it('logs the index and the stack when its state machine fails', async () => {
    const n1 = await DrivenNode.leader();
    const logged = jest.spyOn(n1.time.host.log, 'error');
    const error = new Error('broken');
    jest.spyOn(n1.journal, 'apply').mockImplementation(() => {
      throw error;
    });
    void n1.node.propose(ORDER).catch(() => {});
    await n1.acknowledge('n2');
    expect(logged.mock.lastCall?.[0]).toMatchObject({ index: n1.node.status().lastIndex, stack: error.stack });
    logged.mockRestore();
  });

  it('hands over to the most up-to-date voter when its state machine fails, then disconnects', async () => {
    const n1 = await DrivenNode.leader();
    void n1.node.addLearner(member('n4'));
    await n1.acknowledge('n2');
    const listener = jest.fn();
    n1.node.onRoleChange(listener);
    jest.spyOn(n1.journal, 'apply').mockImplementation(() => {
      throw new Error('broken');
    });

    const proposal = Outcome.of(n1.node.propose(ORDER));
    await settle();
    void n1.node.propose(ORDER).catch(() => {});
    await n1.endTick();
    await n1.acknowledge('n4');
    await n1.receive('n3', appendResponse({ index: n1.node.status().lastIndex - 1 }));
    expect(proposal.state).toBe('STOPPED');
    expect(listener.mock.calls).toMatchObject([[{ role: 'stopped', ready: false }]]);
    expect(n1.recipientsOf('timeout-now')).toEqual(['n3']);
    expect(n1.transport.stop).not.toHaveBeenCalled();

    await n1.pass(ELECTION_TIMEOUT_MS);
    expect(n1.transport.stop).toHaveBeenCalled();
  });
});

describe('a snapshot', () => {
  const longAppend = append({ entries: entriesBetween(2, LONG_LOG), commitIndex: LONG_LOG });

  it('is restored when the node starts', async () => {
    const n1 = new DrivenNode();
    n1.disk.apply({ entries: [], ...compactedTo(9, { term: 1 }) });

    await n1.node.start();

    expect(n1.journal.lines).toEqual(['restored']);
    expect(n1.node.image()).toMatchObject({ index: 9, term: 1 });
  });

  it.each([
    [2, [undefined, 2, 2, 4]],
    [0, [undefined, undefined, undefined, undefined]],
  ])('follows snapshotEveryEntries = %d', async (snapshotEveryEntries, expected) => {
    const n1 = await DrivenNode.follower({ snapshotEveryEntries });
    await n1.receive('n2', append({ entries: entriesBetween(2, 4) }));
    const stored = [];

    for (const commitIndex of [1, 2, 3, 4]) {
      await n1.receive('n2', heartbeat({ commitIndex }));
      stored.push(n1.disk.read().snapshot?.index);
    }

    expect(stored).toEqual(expected);
  });

  it('has the index that the state machine has reached, not the commit index', async () => {
    const n1 = await DrivenNode.follower({ snapshotEveryEntries: 10 });

    await n1.receive('n2', longAppend);

    const applied = n1.journal.lines.length;
    expect(applied).toBeLessThan(LONG_LOG);
    expect(n1.disk.read().snapshot?.index).toBe(applied);
    expect(n1.node.image().index).toBe(applied);
    expect(n1.node.status().appliedIndex).toBe(applied);
  });

  it('of the leader is restored after the entries that were committed before it', async () => {
    const n1 = await DrivenNode.follower();
    await n1.receive('n2', longAppend);

    await n1.receive('n2', snapshotChunk({ index: LONG_LOG + 1 }));
    expect(() => n1.node.image()).toThrow(expect.objectContaining({ code: 'DROPPED' }));

    await n1.endTick();
    expect(n1.journal.lines).toEqual(['restored']);
    expect(n1.node.status().appliedIndex).toBe(LONG_LOG + 1);
  });
});

describe('the peers of the transport', () => {
  it('include a removed member until its removal is committed', async () => {
    const n1 = await DrivenNode.follower();

    await n1.receive('n2', append({ entries: [configEntry(configuration(2, ['n1', 'n2']))], commitIndex: 1 }));
    expect(n1.transport.setPeers).toHaveBeenLastCalledWith(expect.arrayContaining([member('n3')]), 2, 0);

    await n1.receive('n2', heartbeat({ commitIndex: 2 }));
    expect(n1.transport.setPeers).toHaveBeenLastCalledWith(expect.not.arrayContaining([member('n3')]), 2, 2);
  });

  it('include the node itself after its removal', async () => {
    const n1 = await DrivenNode.follower();

    await n1.receive('n2', append({ entries: [configEntry(configuration(2, ['n2', 'n3']))], commitIndex: 2 }));

    expect(n1.transport.setPeers).toHaveBeenLastCalledWith(['n2', 'n3', 'n1'].map(member), 2, 2);
  });

  it('have the address of a contact, or else of the newest configuration', async () => {
    const contact = { id: 'n3', address: 'contact:1' };
    const n1 = new DrivenNode({ contacts: [contact] });
    const moved = { ...configuration(2, ['n1', 'n2', 'n3']), addresses: { n1: 'n1:1', n2: 'new:2', n3: 'new:3' } };
    n1.disk.apply({ entries: [configEntry(moved, 1)] });

    await n1.node.start();

    const peers = [member('n1'), { id: 'n2', address: 'new:2' }, contact];
    expect(n1.transport.setPeers).toHaveBeenLastCalledWith(expect.arrayContaining(peers), 2, 0);
  });
});
