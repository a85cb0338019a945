import { DrivenNode } from '../test/driven-node';
import { settle } from '../test/settle';
import { Outcome } from '../test/outcome';
import {
  ELECTION_TIMEOUT_MS,
  HEARTBEAT_MS,
  TERM,
  append,
  appendResponse,
  configEntry,
  configuration,
  heartbeat,
  heartbeatResponse,
  member,
  snapshotChunk,
} from '../test/samples';

const ORDER = Buffer.from('order');
const NEXT_TERM = TERM + 1;

let n1: DrivenNode;

beforeEach(async () => {
  n1 = await DrivenNode.leader();
});

const loseLeadership = () => n1.receive('n2', heartbeat({ term: NEXT_TERM }));

describe.each<[string, (timeoutMs?: number) => Promise<unknown>]>([
  ['propose', (timeoutMs) => n1.node.propose(ORDER, timeoutMs)],
  ['changeMembership', (timeoutMs) => n1.node.changeMembership({ learners: [member('n4')] }, timeoutMs)],
])('%s', (_, call) => {
  const INDEX = 3;

  it('resolves only when a majority has the entry', async () => {
    const outcome = Outcome.of(call());
    await settle();
    expect(outcome.state).toBe('pending');

    await n1.acknowledge('n2');
    expect(outcome.state).toBe('resolved');
  });

  it('times out without a majority', async () => {
    const outcome = Outcome.of(call(HEARTBEAT_MS));

    await n1.pass(HEARTBEAT_MS);

    expect(outcome.state).toBe('TIMEOUT');
  });

  it('is dropped when another leader commits its own entry at that index', async () => {
    const outcome = Outcome.of(call());
    await settle();

    const entries = [configEntry(configuration(INDEX, ['n1', 'n2']), NEXT_TERM)];
    await n1.receive('n2', append({ term: NEXT_TERM, prevIndex: 2, prevTerm: TERM, entries, commitIndex: INDEX }));

    expect(outcome.state).toBe('DROPPED');
  });

  it('has an unknown outcome when a snapshot replaces the entry', async () => {
    const outcome = Outcome.of(call());
    await settle();

    await n1.receive('n2', snapshotChunk({ term: NEXT_TERM, index: INDEX }));

    expect(outcome.state).toBe('TIMEOUT');
  });

  it('still resolves when a snapshot ends before the entry', async () => {
    const earlier = Outcome.of(n1.node.propose(ORDER));
    await settle();
    const outcome = Outcome.of(call());
    await n1.endTick();

    await n1.receive('n2', snapshotChunk({ term: NEXT_TERM, index: INDEX }));
    await n1.receive('n2', heartbeat({ term: NEXT_TERM, commitIndex: INDEX + 1 }));

    expect([earlier.state, outcome.state]).toEqual(['TIMEOUT', 'resolved']);
  });

  it('is dropped during a leadership transfer', async () => {
    void n1.node.transferLeadership('n2');

    const outcome = Outcome.of(call());
    await settle();

    expect(outcome.state).toBe('DROPPED');
    expect(n1.node.status().lastIndex).toBe(INDEX - 1);
  });
});

it('rejects a proposal that is still queued when leadership is lost', async () => {
  const outcome = Outcome.of(n1.node.propose(ORDER));

  await loseLeadership();

  expect(outcome.state).toBe('NOT_LEADER');
});

it('gives each proposal of a burst its own result', async () => {
  const burst = 600;
  const results: number[] = [];
  for (let i = 0; i < burst; i++) {
    void n1.node.propose(ORDER).then((lineCount) => {
      results[i] = Number(lineCount.toString());
    });
  }

  for (let tick = 0; tick < 3; tick++) {
    await n1.acknowledge('n2');
    await n1.endTick();
  }

  const lineOfFirst = 2;
  expect(results).toEqual(Array.from({ length: burst }, (_, i) => lineOfFirst + i));
});

it.each([
  ['is applied', 0],
  ['times out and is then applied', HEARTBEAT_MS],
])('frees one place of maxPending when a proposal %s', async (_, delayMs) => {
  n1 = await DrivenNode.leader({ maxPending: 1 });
  n1.node.propose(ORDER, HEARTBEAT_MS).catch(() => {});
  await n1.pass(delayMs);
  await n1.acknowledge('n2');

  const first = Outcome.of(n1.node.propose(ORDER));
  const second = Outcome.of(n1.node.propose(ORDER));
  await settle();

  expect([first.state, second.state]).toEqual(['pending', 'DROPPED']);
});

describe('a read', () => {
  it('uses the lease only if it is a leaseRead', async () => {
    await n1.pass(HEARTBEAT_MS);
    await n1.receive('n2', heartbeatResponse());

    const byLease = Outcome.of(n1.node.leaseRead());
    const byQuorum = Outcome.of(n1.node.readIndex());
    await settle();

    expect([byLease.state, byQuorum.state]).toEqual(['resolved', 'pending']);
  });

  it('fails when leadership is lost', async () => {
    const inRound = Outcome.of(n1.node.readIndex());
    const queued = Outcome.of(n1.node.readIndex());

    await loseLeadership();

    expect([inRound.state, queued.state]).toEqual(['NOT_LEADER', 'NOT_LEADER']);
  });

  it.each([
    ['confirmed', heartbeatResponse()],
    ['failed', heartbeat({ term: NEXT_TERM })],
  ])('that is %s after its timeout does not stop the node', async (_, message) => {
    const read = Outcome.of(n1.node.readIndex(1));
    await n1.pass(1);

    await n1.receive('n2', message);

    expect(read.state).toBe('TIMEOUT');
    expect(n1.node.status().role).not.toBe('stopped');
  });
});

describe('transferLeadership', () => {
  it.each([
    ['n1', 'resolved'],
    ['n9', 'DROPPED'],
  ])('to %s is %s at once', async (to, state) => {
    const transfer = Outcome.of(n1.node.transferLeadership(to));
    await settle();

    expect(transfer.state).toBe(state);
  });

  it('times out if the successor does not take over', async () => {
    const transfer = Outcome.of(n1.node.transferLeadership('n2'));

    await n1.pass(ELECTION_TIMEOUT_MS);

    expect(transfer.state).toBe('TIMEOUT');
  });

  it('replaces an earlier transfer', async () => {
    const first = Outcome.of(n1.node.transferLeadership('n3'));
    const second = Outcome.of(n1.node.transferLeadership('n2'));

    await loseLeadership();

    expect([first.state, second.state]).toEqual(['TIMEOUT', 'resolved']);
  });

  it('fails if leadership is lost before the successor has caught up', async () => {
    void n1.node.propose(ORDER);
    await settle();
    const transfer = Outcome.of(n1.node.transferLeadership('n3'));

    await loseLeadership();

    expect(transfer.state).toBe('NOT_LEADER');
  });
});

describe('a membership change', () => {
  it('of several voters resolves only when the joint configuration is left', async () => {
    const change = Outcome.of(n1.node.changeMembership({ removed: ['n1', 'n3'] }));
    void n1.node.propose(ORDER);

    await n1.acknowledge('n2');
    expect(change.state).toBe('pending');

    await n1.acknowledge('n2');
    expect(change.state).toBe('resolved');
  });

  it('that waits behind a proposal resolves only with its own entry', async () => {
    const proposalIndex = 3;
    void n1.node.propose(ORDER);
    await settle();
    const change = Outcome.of(n1.node.addLearner(member('n4')));

    await n1.receive('n2', appendResponse({ index: proposalIndex }));
    expect(change.state).toBe('pending');

    await n1.acknowledge('n2');
    expect(change.state).toBe('resolved');
  });

  it('resolves if the next leader leaves its joint configuration', async () => {
    const change = Outcome.of(n1.node.changeMembership({ removed: ['n1', 'n3'] }));
    const entries = [configEntry(configuration(4, ['n2']), NEXT_TERM)];

    await n1.receive('n2', append({ term: NEXT_TERM, prevIndex: 3, prevTerm: TERM, entries, commitIndex: 4 }));

    expect(change.state).toBe('resolved');
  });

  it('that is repeated resolves at once', async () => {
    void n1.node.addLearner(member('n4'));
    await n1.acknowledge('n2');

    const repeated = Outcome.of(n1.node.addLearner(member('n4')));
    await settle();

    expect(repeated.state).toBe('resolved');
  });

  it('keeps the address of a promoted learner', async () => {
    void n1.node.addLearner(member('n4'));
    await n1.acknowledge('n2', 'n4');

    await Promise.all([n1.node.promote('n4'), n1.acknowledge('n2', 'n4')]);

    expect(n1.node.status().configuration).toEqual(configuration(4, ['n1', 'n2', 'n3', 'n4']));
  });

  it('does not demote a voter that is added again', async () => {
    const added = Outcome.of(n1.node.addVoter(member('n3')));
    await settle();

    expect(added.state).toBe('resolved');
    expect(n1.node.status().configuration.voters).toContain('n3');
  });
});

it('calls the role listeners that are still subscribed, even if one throws', async () => {
  const subscribed = jest.fn();
  const unsubscribed = jest.fn();
  n1.node.onRoleChange(() => {
    throw new Error('broken');
  });
  n1.node.onRoleChange(subscribed);
  const unsubscribe = n1.node.onRoleChange(unsubscribed);

  unsubscribe();
  await loseLeadership();

  expect(subscribed.mock.calls).toMatchObject([[{ role: 'follower', leaderId: 'n2' }]]);
  expect(unsubscribed).not.toHaveBeenCalled();
});

it('does not campaign while it waits to join a group', async () => {
  const joining = await DrivenNode.follower({ join: true });

  await joining.pass(2 * ELECTION_TIMEOUT_MS);

  expect(joining.recipientsOf('vote')).toEqual([]);
});

it('names a leader that is already known at once', async () => {
  await loseLeadership();

  const wait = Outcome.of(n1.node.waitForLeader());
  await settle();

  expect(wait.state).toBe('resolved');
});
