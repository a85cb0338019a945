const SWEEP_MS = 60_000;

/**
 * Flow control for timer slots with more than `timerCongestNumEachSlot` messages. Pure.
 * @source TimerMessageStore.isReject
 */
export class SlotCongestion {
  /** By slot and user: the messages that were admitted while the slot was over the limit. */
  private readonly excess = new Map<number, Map<string, number>>();
  private sweptMs = 0;

  constructor(
    private readonly settings: { readonly timerCongestNumEachSlot: number },
    private readonly random: { next(): number },
  ) {}

  /**
   * Beyond the limit, each user may add as many messages again, so that none can close a slot to the others. Without a user,
   * the probability of a rejection rises from 0 at the limit to 1 at twice the limit. In RocketMQ it falls over that range.
   */
  admit(slot: { readonly timeMs: number; readonly count: number }, user: string | undefined, nowMs: number): boolean {
    const limit = this.settings.timerCongestNumEachSlot;
    if (slot.count <= limit) return true;
    if (user === undefined) return this.random.next() >= (slot.count - limit) / limit;
    this.sweep(nowMs);
    const byUser = this.excess.get(slot.timeMs) ?? new Map<string, number>();
    const count = byUser.get(user) ?? 0;
    if (count >= limit) return false;
    this.excess.set(slot.timeMs, byUser.set(user, count + 1));
    return true;
  }

  private sweep(nowMs: number): void {
    if (Math.abs(nowMs - this.sweptMs) <= SWEEP_MS) return;
    this.sweptMs = nowMs;
    for (const slotMs of this.excess.keys()) if (slotMs < nowMs - SWEEP_MS) this.excess.delete(slotMs);
  }
}
