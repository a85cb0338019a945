import { type Mutant } from './mutant';
import * as elections from './scenarios/elections';
import * as membership from './scenarios/membership';
import * as reads from './scenarios/reads';
import * as replication from './scenarios/replication';
import type { Scenario } from './scenarios/scenario';

export interface Bug extends Mutant {
  readonly name: string;
  /** The rule that catches it, or one of them. */
  readonly caughtBy: RegExp;
  /** Shows the bug with every seed. */
  readonly scenario: Scenario;
}

/** Bugs injected into the source, one at a time. */
export const bugs: readonly Bug[] = [
  {
    name: 'an entry of an old term is committed by counting',
    file: 'core/commit.ts',
    find: 'if (state.log.termAt(index) !== state.term) return false;',
    replace: '',
    caughtBy: /commit rule|leader completeness|state machine safety/,
    scenario: replication.inheritedEntries,
  },
  {
    name: 'a vote is not persisted',
    file: 'core/election.ts',
    find: `    state.votedFor = from;
    persist(state, { hardState: hardStateOf(state) });`,
    replace: '    state.votedFor = from;',
    caughtBy: /vote is durable|election safety/,
    scenario: elections.firstElection,
  },
  {
    name: 'a vote is sent before it is durable',
    file: 'core/election.ts',
    find: `emit(state, { kind: 'send', to: from, message, after: 'persist' });`,
    replace: `emit(state, { kind: 'send', to: from, message, after: 'now' });`,
    caughtBy: /vote is durable|election safety/,
    scenario: elections.firstElection,
  },
  {
    name: 'two votes in one term',
    file: 'core/election.ts',
    find: 'return state.votedFor === undefined || state.votedFor === from;',
    replace: 'return true;',
    caughtBy: /one vote a term|election safety/,
    scenario: elections.twoCandidates,
  },
  {
    name: 'a vote for a shorter log',
    file: 'core/election.ts',
    find: 'return request.lastIndex >= state.log.lastIndex;',
    replace: 'return true;',
    caughtBy: /leader completeness|no committed entry lost|state machine safety|core failed/,
    scenario: elections.candidateWithShorterLog,
  },
  {
    name: 'a vote for a log of an older term',
    file: 'core/election.ts',
    find: 'return request.lastTerm > state.log.lastTerm;',
    replace: 'return true;',
    caughtBy: /leader completeness|no committed entry lost|state machine safety|core failed/,
    scenario: elections.candidateWithOlderLog,
  },
  {
    name: 'a follower acknowledges before its disk has it',
    file: 'core/following.ts',
    find: `{ kind: 'append-response', term: state.term, ...what };
  emit(state, { kind: 'send', to, message, after: 'persist' });`,
    replace: `{ kind: 'append-response', term: state.term, ...what };
  emit(state, { kind: 'send', to, message, after: 'now' });`,
    caughtBy: /ack is durable|durable commit/,
    scenario: elections.firstElection,
  },
  {
    name: 'the leader counts what is not on its own disk',
    file: 'core/commit.ts',
    find: 'state.log.stableIndex',
    replace: 'state.log.lastIndex',
    caughtBy: /durable commit/,
    scenario: replication.stalledLeaderDisk,
  },
  {
    name: 'a delayed append truncates newer entries',
    file: 'core/following.ts',
    find: `if (fresh === -1) return;`,
    replace: `if (fresh === -1 && entries.length > 0 && (entries[entries.length - 1] as Entry).index < state.log.lastIndex) {
      state.log.truncateAfter((entries[entries.length - 1] as Entry).index);
      return persist(state, { truncateAfter: (entries[entries.length - 1] as Entry).index });
    }
    if (fresh === -1) return;`,
    caughtBy: /no committed entry lost|core failed|ack is durable|durable commit|liveness/,
    scenario: replication.overtakenAppend,
  },
  {
    name: 'a conflict is not truncated on disk',
    file: 'write-batcher.ts',
    find: 'into.truncateAfter = Math.min(into.truncateAfter ?? after, after);',
    replace: 'into.truncateAfter = Math.max(into.truncateAfter ?? after, after);',
    caughtBy: /core failed|log matching|ack is durable/,
    scenario: replication.conflictBehindStalledWrite,
  },
  {
    name: 'the term of the entry before is not compared',
    file: 'core/following.ts',
    find: 'if (state.log.termAt(prevIndex) !== prevTerm) {',
    replace: 'if (state.log.termAt(prevIndex) === undefined) {',
    caughtBy: /log matching|state machine safety|core failed/,
    scenario: replication.divergedLeaderReturns,
  },
  {
    name: 'a read is served without confirmation by a majority',
    file: 'core/reading.ts',
    find: 'if (confirmed < readRound.round) return;',
    replace: '',
    caughtBy: /linearizable|^lease/,
    scenario: reads.cutOffLeader,
  },
  {
    name: 'a new leader reads before its first commit',
    file: 'core/reading.ts',
    find: ' || !isReady(state)',
    replace: '',
    caughtBy: /linearizable read/,
    scenario: reads.readsBeforeFirstCommit,
  },
  {
    name: 'pieces of two snapshots are put together',
    file: 'core/snapshot.ts',
    find: 'return incoming?.index === chunk.index && incoming.leaderTerm === term && incoming.bytes.length === chunk.totalBytes;',
    replace: 'return incoming !== undefined && incoming.bytes.length === chunk.totalBytes;',
    caughtBy: /state machine safety/,
    scenario: replication.interruptedSnapshot,
  },
  {
    name: 'an installed snapshot keeps a conflicting log',
    file: 'core/snapshot.ts',
    find: 'const agrees = state.log.termAt(index) === term;',
    replace: 'const agrees = state.log.termAt(index) !== undefined;',
    caughtBy: /log matching|leader completeness|state machine safety|no committed entry lost|core failed|liveness/,
    scenario: replication.snapshotOverDivergedLog,
  },
  {
    name: 'the commit index is announced beyond what a follower has',
    file: 'core/heartbeat.ts',
    find: 'Math.min(progress.matchIndex, state.commitIndex)',
    replace: 'state.commitIndex',
    caughtBy: /core failed|state machine safety|durable commit/,
    scenario: replication.divergedLeaderReturns,
  },
  {
    name: 'a follower commits what it has beyond what matches',
    file: 'core/following.ts',
    find: 'if (state.log.termAt(prevIndex) !== prevTerm) {\n',
    replace: `if (state.log.termAt(prevIndex) !== prevTerm) {
      commitTo(state, Math.min(request.commitIndex, state.log.lastIndex));\n`,
    caughtBy: /state machine safety|durable commit|core failed/,
    scenario: replication.divergedLeaderReturns,
  },
  {
    name: 'no PreVote',
    file: 'core/election.ts',
    find: "if (countVotes(state.configuration, state.votes) === 'won') return startElection(state, false);",
    replace: 'return startElection(state, false);',
    caughtBy: /pre-vote/,
    scenario: elections.firstElection,
  },
  {
    name: 'no CheckQuorum',
    file: 'core/leading.ts',
    find: 'if (!isQuorumActive(state)) return becomeFollower(state, state.term, undefined);',
    replace: '',
    caughtBy: /check quorum/,
    scenario: reads.cutOffLeader,
  },
  {
    name: 'a lease takes no account of clock drift',
    file: 'core/reading.ts',
    find: '(electionTimeoutMs * (1 - maxClockDrift)) / (1 + maxClockDrift)',
    replace: 'electionTimeoutMs',
    caughtBy: /linearizable|^lease/,
    scenario: reads.cutOffLeaderWithSlowClock,
  },
  {
    name: 'a lease is relied upon after leadership was handed over',
    file: 'core/state.ts',
    find: 'state.leaseForfeited = true;',
    replace: '',
    caughtBy: /linearizable|^lease/,
    scenario: reads.unnoticedHandover,
  },
  {
    name: 'a restarted voter forgets the lease it gave',
    file: 'core/state.ts',
    find: 'leaderHeardMs: hardState.term > 0 ? now : Number.NEGATIVE_INFINITY,',
    replace: 'leaderHeardMs: Number.NEGATIVE_INFINITY,',
    caughtBy: /linearizable|^lease/,
    scenario: reads.restartUnderALease,
  },
  {
    name: 'a lease is taken before the first commit of the term',
    file: 'core/reading.ts',
    find: 'byLease && isReady(state) &&',
    replace: 'byLease &&',
    caughtBy: /linearizable|^lease/,
    scenario: reads.readsBeforeFirstCommit,
  },
  {
    name: 'a lease takes account of the own clock only',
    file: 'core/reading.ts',
    find: '(electionTimeoutMs * (1 - maxClockDrift)) / (1 + maxClockDrift)',
    replace: 'electionTimeoutMs * (1 - maxClockDrift)',
    caughtBy: /linearizable|^lease/,
    scenario: reads.cutOffLeaderWithSlowClock,
  },
  {
    name: 'a lease starts at the response instead of the request',
    file: 'core/leading.ts',
    find: 'progress.confirmedMs = state.roundSentMs[response.round % ROUNDS_KEPT] as number;',
    replace: 'progress.confirmedMs = state.now;',
    caughtBy: /linearizable|^lease/,
    scenario: reads.lateResponse,
  },
  {
    name: 'the send time of a newer request is used for an old one',
    file: 'core/leading.ts',
    find: 'if (state.round - response.round < ROUNDS_KEPT) {',
    replace: 'if (state.round - response.round >= 0) {',
    caughtBy: /linearizable|^lease/,
    scenario: reads.veryLateResponse,
  },
  {
    name: 'a heartbeat is acknowledged before its term is durable',
    file: 'core/following.ts',
    find: "after: state.durableTerm === state.term ? 'now' : 'persist' });",
    replace: "after: 'now' });",
    caughtBy: /linearizable|^lease/,
    scenario: reads.firstTermLost,
  },
  {
    name: 'a new sole voter forgets the lease it granted',
    file: 'core/state.ts',
    find: 'const isAlone = configuration.index <= 1 && configuration.voters.join() === options.id;',
    replace: 'const isAlone = configuration.voters.join() === options.id;',
    caughtBy: /linearizable|^lease/,
    scenario: membership.soleVoterRestarts,
  },
  {
    name: 'a lease binds only as long as its leader is known',
    file: 'core/state.ts',
    find: 'return state.now - state.leaderHeardMs < state.options.electionTimeoutMs;',
    replace:
      'return state.leaderId !== undefined && state.now - state.leaderHeardMs < state.options.electionTimeoutMs;',
    caughtBy: /linearizable|^lease/,
    scenario: reads.restartUnderALease,
  },
  {
    name: 'votes are given while the lease of a leader runs',
    file: 'core/election.ts',
    find: 'if (leaseHolds(state) && !request.transfer) return;',
    replace: '',
    caughtBy: /linearizable|^lease/,
    scenario: reads.campaignUnderALease,
  },
  {
    name: 'a follower that lost its leader campaigns before the lease ends',
    file: 'core/election.ts',
    find: 'const soonMs = state.leaderHeardMs +',
    replace: 'const soonMs = state.now + 0 *',
    caughtBy: /early election/,
    scenario: elections.unreachableLeader,
  },
  {
    name: 'a configuration is in force only when it is committed',
    file: 'core/membership.ts',
    find: 'const configuration = state.configurations.at(-1) as Configuration;\n  if',
    replace: 'const configuration = configurationAt(state, state.commitIndex);\n  if',
    caughtBy:
      /elected by a majority|durable commit|election safety|one change at a time|configuration in force|pre-vote/,
    scenario: membership.restartAfterChange,
  },
  {
    name: 'a membership entry is lost by a restart',
    file: 'core/state.ts',
    find: "if (kind === 'config' && index > (snapshot?.index ?? 0))",
    replace: "if (kind !== 'config' && index < 0)",
    caughtBy:
      /elected by a majority|durable commit|election safety|pre-vote|core failed|one change|configuration in force/,
    scenario: membership.restartAfterChange,
  },
  {
    name: 'a snapshot does not hold the members',
    file: 'core/snapshot.ts',
    find: 'configuration: configurationAt(state, index) }',
    replace: 'configuration: undefined }',
    caughtBy:
      /elected by a majority|durable commit|election safety|pre-vote|liveness|one change|configuration in force/,
    scenario: membership.changeInSnapshot,
  },
  {
    name: 'an installed snapshot does not change the members',
    file: 'core/snapshot.ts',
    find: 'noteInstalled(state, snapshot, agrees);',
    replace: '',
    caughtBy:
      /elected by a majority|durable commit|election safety|pre-vote|liveness|one change|configuration in force/,
    scenario: membership.changeInSnapshot,
  },
  {
    name: 'a truncated configuration stays active',
    file: 'core/following.ts',
    find: 'noteTruncated(state, first - 1);',
    replace: '',
    caughtBy:
      /elected by a majority|durable commit|election safety|pre-vote|one change|configuration in force|core failed/,
    scenario: membership.overwrittenChange,
  },
  {
    name: 'learners count when it is committed',
    file: 'core/commit.ts',
    find: 'quorumIndex(state.configuration, (id)',
    replace:
      'quorumIndex({ ...state.configuration, voters: [...state.configuration.voters, ...state.configuration.learners] }, (id)',
    caughtBy: /durable commit|commit rule/,
    scenario: membership.onlyLearnersRespond,
  },
  {
    name: 'votes of learners and of those who were removed count',
    file: 'core/election.ts',
    find: 'const verdict = countVotes(state.configuration, state.votes);',
    replace:
      "const verdict = [...state.votes.values()].filter(Boolean).length * 2 > state.configuration.voters.length ? 'won' : 'pending';",
    also: {
      file: 'core/election.ts',
      find: 'if (to !== state.id && isVoter(state.configuration, to) && !state.votes.has(to))',
      replace: 'if (to !== state.id)',
    },
    caughtBy: /elected by a majority|pre-vote|election safety/,
    scenario: membership.onlyLearnersRespond,
  },
  {
    name: 'the former voters have no say in a joint election',
    file: 'core/quorum.ts',
    find: "if (outgoing.length === 0 || verdict === 'lost') return verdict;",
    replace: 'if (voters.length > 0) return verdict;',
    caughtBy: /elected by a majority|pre-vote|election safety/,
    scenario: membership.onlyNewVotersRespond,
  },
  {
    name: 'the former voters have no say in a joint commit',
    file: 'core/quorum.ts',
    find: 'return outgoing.length === 0 ? index : Math.min(index, reachedBy(outgoing, indexOf));',
    replace: 'return outgoing.length < 0 ? 0 : index;',
    caughtBy: /durable commit/,
    scenario: membership.onlyNewVotersRespond,
  },
  {
    name: 'several voters change without a joint configuration',
    file: 'core/configuration.ts',
    find: 'outgoing: steps > 1 ? now.voters : []',
    replace: 'outgoing: []',
    caughtBy:
      /election safety|leader completeness|no committed entry lost|state machine safety|core failed|majorities meet/,
    scenario: membership.onlyNewVotersRespond,
  },
  {
    name: 'a change before anything of the term is committed',
    file: 'core/membership.ts',
    find: "if (!isReady(state)) return 'not-ready';",
    replace: '',
    caughtBy: /one change at a time/,
    scenario: membership.changeBeforeFirstCommit,
  },
  {
    name: 'an impossible term is believed',
    file: 'core/step.ts',
    find: 'if (message.term > state.term + MAX_TERM_JUMP)',
    replace: 'if (message.term > Number.MAX_VALUE)',
    caughtBy: /no jumps/,
    scenario: elections.forgedTerm,
  },
  {
    name: 'two changes at once',
    file: 'core/membership.ts',
    find: "return isJoint(configuration) || configuration.index > commitIndex ? 'in-progress' : undefined;",
    replace: 'return configuration.index > commitIndex + 1e9 ? undefined : undefined;',
    caughtBy: /one change at a time/,
    scenario: membership.overlappingChanges,
  },
  {
    name: 'a leader that is no longer a voter does not step down',
    file: 'core/membership.ts',
    find: '} else if (!configuration.voters.includes(state.id)) {',
    replace: '} else if (configuration.voters.length === 0) {',
    caughtBy: /liveness/,
    scenario: membership.leaderRemovesItself,
  },
  {
    name: 'a member that a configuration leaves out does not stand although that is not committed',
    file: 'core/membership.ts',
    find: 'return configuration.index > commitIndex && before !== undefined && isVoter(before, id);',
    replace: 'return configuration.index > commitIndex && before === undefined;',
    caughtBy: /liveness/,
    scenario: membership.onlyTheRemovedKnows,
  },
];
