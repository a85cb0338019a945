import { SyncStateSet, type SyncStateSetOptions } from './sync-state-set';

const STEP_MS = 10;
const CHECK_MS = 200;
type Delay = number | ((nowMs: number) => number);

/** Master 1 with slaves 2, 3, ... that acknowledge each write after their delay. The controller accepts every set. */
class Group {
  /** The sets adopted so far, such as "123". */
  private readonly changes: string[] = [];
  nowMs = 0;
  writeEveryMs = 20;
  /** Writes per period, in consecutive steps. */
  burst = 1;
  private readonly set: SyncStateSet;
  private acks: { id: number; offset: number; atMs: number }[] = [];

  constructor(
    public delays: Delay[],
    options: Partial<SyncStateSetOptions> = {},
  ) {
    const rule = { allAckInSyncStateSet: true, inSyncReplicas: 1, minInSyncReplicas: 1 };
    this.set = new SyncStateSet({ ...rule, maxNotCaughtUpMs: 15_000, stalledMs: 600, lateMs: 150, ...options });
    const slaves = delays.map((_, index) => index + 2);
    const offsets = { written: 0, confirm: 0, epochStart: 0 };
    this.set.begin({ selfId: 1, masterEpoch: 1, set: [1, ...slaves], setEpoch: 1, ...offsets, nowMs: 0 }, false);
    for (const id of slaves) {
      this.set.connected(id, id, false, 0);
      this.set.report(id, id, 0, 0);
    }
  }

  /** @returns the sets adopted during the next `ms` */
  run(ms: number): string[] {
    const before = this.changes.length;
    for (const endMs = this.nowMs + ms; this.nowMs < endMs; this.nowMs += STEP_MS) this.step();
    return this.changes.slice(before);
  }

  runUntilChange(): void {
    for (let ms = 0; ms < 60_000; ms += STEP_MS) if (this.run(STEP_MS).length > 0) return;
    throw new Error('the set did not change');
  }

  disconnect(id: number): void {
    this.set.closed(id, id);
  }

  private step(): void {
    const { set, nowMs } = this;
    if (nowMs % this.writeEveryMs < this.burst * STEP_MS) this.write();
    for (const { id, offset, atMs } of this.acks) {
      if (atMs <= nowMs && offset > set.ackOf(id)) set.report(id, id, offset, nowMs);
    }
    this.acks = this.acks.filter(({ atMs }) => atMs > nowMs);
    const proposal = nowMs % CHECK_MS === 0 || set.hasJoiningReplicas ? set.takeProposal(nowMs) : undefined;
    if (proposal === undefined) return;
    set.proposalCompleted(proposal, { kind: 'accepted', ids: proposal.ids, setEpoch: set.epoch + 1 }, nowMs);
    this.changes.push(proposal.ids.join(''));
  }

  private write(): void {
    const { set, nowMs } = this;
    const offset = set.written + 100;
    set.appended(offset);
    this.delays.forEach((delay, index) => {
      const id = index + 2;
      set.sent(id, id, offset, offset, nowMs);
      this.acks.push({ id, offset, atMs: nowMs + (typeof delay === 'number' ? delay : delay(nowMs)) });
    });
  }
}

describe('a persistently late slave', () => {
  it.each([20, 1000])('leaves within 5 s and stays out, with a write every %i ms', (writeEveryMs) => {
    const group = Object.assign(new Group([0, 0]), { writeEveryMs });
    group.run(3000);
    group.delays = [0, 300];
    expect([group.run(5000), group.run(120_000)]).toEqual([['12'], []]);
    group.delays = [0, 0];
    expect([group.run(5000), group.run(60_000)]).toEqual([['123'], []]);
  });

  it('stays out if it is so late that each write evicts it as stalled', () => {
    const group = Object.assign(new Group([0, 3400]), { writeEveryMs: 4000 });
    expect([group.run(20_000).at(-1), group.run(120_000)]).toEqual(['12', []]);
    group.delays = [0, 0];
    expect(group.run(15_000)).toEqual(['123']);
  });

  it('leaves if writes come in bursts, as from a few senders that wait for their responses', () => {
    const group = Object.assign(new Group([0, 300]), { writeEveryMs: 400, burst: 2 });
    expect([group.run(5000), group.run(60_000)]).toEqual([['12'], []]);
  });

  it.each<[string, Delay[], Partial<SyncStateSetOptions>?]>([
    ['it is in another zone', [0, 100]],
    ['all slaves are late', [300, 300]],
    ['all slaves are late, by different times', [250, 450]],
    ['it pauses now and then', [0, (nowMs) => Math.max(0, 400 - (nowMs % 2000))]],
    ['it has the second copy', [300]],
    ['minInSyncReplicas needs it', [0, 300], { minInSyncReplicas: 3 }],
    ['sends do not wait for it', [0, 300], { allAckInSyncStateSet: false, inSyncReplicas: 2 }],
    ['the limit is higher', [0, 300], { lateMs: 400 }],
    ['the rule is disabled', [0, 300], { lateMs: 0 }],
  ])('stays if %s', (_name, delays, options = {}) => {
    expect(new Group(delays, options).run(60_000)).toEqual([]);
  });

  it('leaves together with another one only if enough replicas remain', () => {
    expect(new Group([0, 300, 300]).run(30_000).at(-1)).toBe('12');
    expect(new Group([0, 300, 300], { minInSyncReplicas: 3 }).run(30_000)).toEqual([]);
  });

  it.each(['disconnects', 'hangs'])('returns at once if the other slave %s', (fault) => {
    const group = new Group([0, 300], { minInSyncReplicas: 2 });
    expect(group.run(4000)).toEqual(['12']);
    if (fault === 'hangs') group.delays = [1e9, 300];
    else group.disconnect(2);
    expect(group.run(1500).at(-1)).toBe('13');
  });

  it('gets another chance after 30 s without writes', () => {
    const group = new Group([0, 300]);
    group.run(4000);
    group.writeEveryMs = Infinity;
    expect([group.run(29_000), group.run(2000)]).toEqual([[], ['123']]);
  });

  it('stays out twice as long each time, until it has been punctual for a while', () => {
    const group = Object.assign(new Group([0, 0]), { writeEveryMs: 200 });
    const secondsOut = (): number => {
      group.delays = [0, 300];
      group.runUntilChange();
      const leftMs = group.nowMs;
      group.delays = [0, 0];
      group.runUntilChange();
      return Math.round((group.nowMs - leftMs) / 1000);
    };
    expect([secondsOut(), secondsOut(), secondsOut()]).toEqual([5, 10, 20]);
    group.run(1_800_000);
    expect(secondsOut()).toBe(5);
  });
});
