import {
  SyncStateSet,
  type MastershipStart,
  type Proposal,
  type SyncStateSetOptions,
} from '../src/core/sync-state-set';

const OPTIONS: SyncStateSetOptions = {
  allAckInSyncStateSet: true,
  inSyncReplicas: 1,
  minInSyncReplicas: 1,
  maxNotCaughtUpMs: 15_000,
  stalledMs: 2500,
  lateMs: 150,
};

export const MASTER_EPOCH = 4;
export const SET_EPOCH = 7;
/** Where the master's log ends at first, and how much of it is confirmed. */
export const LOG_END = 1000;
export const CONFIRMED = 900;
/** Where the log ends after one more message. */
export const MESSAGE_END = 1100;

interface Election {
  readonly members: number[];
  readonly masterEpoch: number;
  readonly setEpoch: number;
  readonly confirmOffset: number;
}

/** The SyncStateSet of broker 1, which is master. Its slaves are named by their broker ids, from 2 on. */
export class Fixture {
  readonly set: SyncStateSet;
  /** The options of `set`, which reads them on use. */
  readonly options: SyncStateSetOptions & { minInSyncReplicas: number };
  nowMs = 1000;
  /** The slaves that have opened a second connection. */
  private readonly reconnected = new Set<number>();

  constructor(members: number[], options: Partial<SyncStateSetOptions> = {}) {
    this.options = { ...OPTIONS, ...options };
    this.set = new SyncStateSet(this.options);
    const election = { members, masterEpoch: MASTER_EPOCH, setEpoch: SET_EPOCH, confirmOffset: CONFIRMED };
    this.set.begin(this.startOf(election), false);
  }

  /** The controller has elected this master again. */
  renew(election: Election): void {
    this.set.begin(this.startOf(election), true);
  }

  /** Completes a slave's handshake. With `ack`, the slave then reports that its log ends there. */
  connect(id: number, { ack, isLearner = false }: { ack?: number; isLearner?: boolean } = {}): void {
    this.set.connected(id, this.connectionOf(id), isLearner, this.set.written);
    if (ack !== undefined) this.ack(id, ack);
  }

  /** Like `connect`, on a second connection. The master has not seen the old one close. */
  reconnect(id: number, options: { ack: number; isLearner?: boolean }): void {
    this.reconnected.add(id);
    this.connect(id, options);
  }

  /** @returns false if the master rejects the ack */
  ack(id: number, offset: number): boolean {
    return this.set.report(id, this.connectionOf(id), offset, this.nowMs);
  }

  ackOnOldConnection(id: number, offset: number): void {
    this.set.report(id, firstConnectionOf(id), offset, this.nowMs);
  }

  disconnect(id: number): void {
    this.set.closed(id, this.connectionOf(id));
  }

  closeOldConnection(id: number): void {
    this.set.closed(id, firstConnectionOf(id));
  }

  /** Appends to the log up to `end`, and sends that to the slaves 2 and 3. */
  write(end: number): void {
    this.set.appended(end);
    for (const id of [2, 3]) this.set.sent(id, this.connectionOf(id), end, end, this.nowMs);
  }

  propose(): Proposal {
    const proposal = this.set.takeProposal(this.nowMs);
    if (proposal === undefined) throw new Error('no proposal');
    return proposal;
  }

  advance(ms: number): this {
    this.nowMs += ms;
    return this;
  }

  accepted(proposal: Proposal): void {
    this.set.proposalCompleted(
      proposal,
      { kind: 'accepted', ids: proposal.ids, setEpoch: proposal.baseSetEpoch + 1 },
      this.nowMs,
    );
  }

  private connectionOf(id: number): number {
    return firstConnectionOf(id) + (this.reconnected.has(id) ? 1 : 0);
  }

  private startOf({ members, masterEpoch, setEpoch, confirmOffset }: Election): MastershipStart {
    const log = { written: LOG_END, confirm: confirmOffset, epochStart: LOG_END };
    return { selfId: 1, masterEpoch, set: members, setEpoch, nowMs: this.nowMs, ...log };
  }
}

const firstConnectionOf = (id: number): number => id * 10;
