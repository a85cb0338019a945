import type { MessageInput } from '@batonmq/broker-store';
import { declareLimit, type Limits } from '@batonmq/host';
import { SYS_FLAG, numberOf, propertyOf, TIMER_TOPIC, renamedPropertyOf } from '@batonmq/message';
import { Pool } from '@batonmq/remoting/internals';
import { DELETE_BODY_CRC } from '../../core/records/timed-properties';

const RECALLS_LIMIT = declareLimit('recalls');

const MAX_KEY_LENGTH = 512;
const MAX_PER_SLOT = 1_000_000;
const SWEEP_MS = 60_000;

/** @returns why a delete marker is illegal; undefined if it is not, and for other messages */
export function markerProblem({ properties, sysFlag }: MessageInput): string | undefined {
  const key = propertyOf(properties, 'TIMER_DEL_UNIQKEY');
  if (key === undefined) return undefined;
  // Nobody is charged for a commit.
  if ((sysFlag & SYS_FLAG.transactionMask) !== 0) return 'a delete marker cannot be transactional';
  const length = key.length + (renamedPropertyOf(properties, DELETE_BODY_CRC)?.length ?? 0);
  return length > MAX_KEY_LENGTH
    ? `the key to delete has ${length} characters, at most ${MAX_KEY_LENGTH} are allowed`
    : undefined;
}

/**
 * Limits the delete markers of each slot. Its delivery keeps a digest of each in memory, and a slot that does not fit
 * would stop one master after the other.
 */
export class MarkerLimits {
  private readonly bySlot = new Map<number, Pool>();
  private sweptMs = 0;

  constructor(
    private readonly limits: Limits,
    private readonly maxPerSlot = MAX_PER_SLOT,
  ) {}

  /** Counts a redirected message if it is a delete marker. @throws RequestRejected SYSTEM_BUSY */
  charge(
    { topic, properties }: Pick<MessageInput, 'topic' | 'properties'>,
    user: string | undefined,
    nowMs: number,
  ): undefined {
    if (topic !== TIMER_TOPIC || propertyOf(properties, 'TIMER_DEL_UNIQKEY') === undefined) return;
    const { bySlot, maxPerSlot } = this;
    if (Math.abs(nowMs - this.sweptMs) > SWEEP_MS) {
      this.sweptMs = nowMs;
      for (const pastMs of bySlot.keys()) if (pastMs < nowMs - SWEEP_MS) bySlot.delete(pastMs);
    }
    const slotMs = numberOf(properties, 'TIMER_OUT_MS') ?? 0;
    const count = bySlot.get(slotMs) ?? new Pool(this.limits, RECALLS_LIMIT, maxPerSlot);
    count.requireRoom(user);
    count.add(user, 1);
    bySlot.set(slotMs, count);
  }
}
