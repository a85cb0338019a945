import { SyncStateSet, type Proposal, type SyncStateSetOptions } from '../src/core/sync-state-set';

const OPTIONS: SyncStateSetOptions = {
  allAckInSyncStateSet: true,
  inSyncReplicas: 1,
  minInSyncReplicas: 1,
  maxNotCaughtUpMs: 15_000,
  stalledMs: 2500,
  lateMs: 150,
};

/** Broker 1 is master in epoch 4 with log end 1000. A slave's connection number is its id times 10. */
export class Fixture {
  readonly set: SyncStateSet;
  /** The options of `set`, which reads them on use. */
  readonly options: SyncStateSetOptions & { minInSyncReplicas: number };
  nowMs = 1000;

  constructor(
    ids: number[],
    options: Partial<SyncStateSetOptions> = {},
    readonly written = 1000,
    confirm = 900,
  ) {
    this.options = { ...OPTIONS, ...options };
    this.set = new SyncStateSet(this.options);
    this.begin(ids, 4, 7, confirm, false);
  }
  begin(ids: number[], masterEpoch: number, setEpoch: number, confirm: number, keep: boolean): void {
    const { written, nowMs } = this;
    this.set.begin({ selfId: 1, masterEpoch, set: ids, setEpoch, written, confirm, epochStart: written, nowMs }, keep);
  }
  connect(id: number, ack?: number, connection = id * 10, learner = false): void {
    this.set.connected(id, connection, learner, this.set.written);
    if (ack !== undefined) this.ack(id, ack, connection);
  }
  ack(id: number, offset: number, connection = id * 10): boolean {
    return this.set.report(id, connection, offset, this.nowMs);
  }
  write(end: number): void {
    this.set.appended(end);
    for (const id of [2, 3]) this.set.sent(id, id * 10, end, end, this.nowMs);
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
}
