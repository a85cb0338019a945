import type { Effect } from '../src/core/effect';
import type { EventPayload } from '../src/core/event';
import type { Message } from '../src/core/message';
import { createState, type CoreOptions, type RaftState } from '../src/core/state';
import { step } from '../src/core/step';
import { emptyRecovered, type Recovered, type WriteBatch } from '../src/core/types';
import {
  ELECTION_TIMEOUT_MS,
  HEARTBEAT_MS,
  HISTORY,
  TERM,
  appendResponse,
  entry,
  member,
  voteResponse,
} from './samples';

const OPTIONS: CoreOptions = {
  id: 'n1',
  initialVoters: ['n1', 'n2', 'n3'].map(member),
  electionTimeoutMs: ELECTION_TIMEOUT_MS,
  heartbeatMs: HEARTBEAT_MS,
  maxAppendBytes: 1000,
  maxInFlight: 8,
  snapshotChunkBytes: 1000,
  keepEntries: 0,
  maxPromotionLag: 0,
  maxClockDrift: 0,
};

/**
 * The core of n1 in the group n1, n2, n3. Unlike a Script, it takes any message, such as a stale one, and returns the
 * exact effects of each event, including the writes.
 */
export class DrivenCore {
  readonly state: RaftState;
  nowMs = 1000;

  /** A follower that has just restarted; by default in TERM, with one entry of term 1. */
  constructor(stored: Partial<Recovered> = {}, options: Partial<CoreOptions> = {}) {
    const hardState = { term: TERM, votedFor: undefined, history: HISTORY };
    const recovered = { ...emptyRecovered, hardState, entries: [entry(1, 1)], ...stored };
    this.state = createState({ ...OPTIONS, ...options }, recovered, this.nowMs, 0);
  }

  /** A candidate in TERM whose own vote is not yet durable. */
  static candidate(stored?: Partial<Recovered>, options?: Partial<CoreOptions>): DrivenCore {
    const hardState = { term: TERM - 1, votedFor: undefined, history: HISTORY };
    const n1 = new DrivenCore({ hardState, ...stored }, options);
    n1.tick(ELECTION_TIMEOUT_MS);
    n1.receive('n2', voteResponse({ pre: true }));
    return n1;
  }

  /** The leader of TERM, before any follower has responded. */
  static elected(stored?: Partial<Recovered>, options?: Partial<CoreOptions>): DrivenCore {
    const n1 = DrivenCore.candidate(stored, options);
    n1.handle({ kind: 'persisted', hardState: { term: TERM, votedFor: 'n1' } });
    n1.receive('n2', voteResponse());
    return n1;
  }

  /** The leader of TERM. Both followers have acknowledged its no-op at index 2. */
  static leader(options?: Partial<CoreOptions>): DrivenCore {
    const n1 = DrivenCore.elected({}, options);
    n1.acknowledge('n2', 'n3');
    return n1;
  }

  handle(what: EventPayload): Effect[] {
    return step(this.state, { what, now: this.nowMs, random: 0 });
  }

  receive(from: string, message: Message): Effect[] {
    return this.handle({ kind: 'message', from, message });
  }

  tick(afterMs: number): Effect[] {
    this.nowMs += afterMs;
    return this.handle({ kind: 'tick' });
  }

  /** Appends `entry(lastIndex + 1)`. */
  propose(): Effect[] {
    return this.handle({ kind: 'propose', data: [entry(this.state.log.lastIndex + 1).data] });
  }

  /** The whole log becomes durable on n1 and on these peers. */
  acknowledge(...peers: string[]): Effect[] {
    const index = this.state.log.lastIndex;
    const own = this.handle({ kind: 'persisted', last: { index, term: TERM } });
    return [...own, ...peers.flatMap((peer) => this.receive(peer, appendResponse({ index })))];
  }
}

export function writesOf(effects: readonly Effect[]): WriteBatch[] {
  return effects.flatMap((effect) => (effect.kind === 'persist' ? [effect.batch] : []));
}

export function sentTo(peer: string, effects: readonly Effect[]): Message[] {
  return effects.flatMap((effect) => (effect.kind === 'send' && effect.to === peer ? [effect.message] : []));
}
