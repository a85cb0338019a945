import type { GroupMessage, PopState } from '../../../core/read/pop-lookup';
import type { Ack } from '../records/ack';
import { pointKey, type CheckPoint, type CheckpointId } from '../records/check-point';

/** Collects what checkpoints and acks say about one message. Pure. */
export class CheckpointTrail {
  private wasDelivered = false;
  private readonly pending = new Set<string>();
  private readonly acked = new Set<string>();

  constructor(private readonly message: GroupMessage) {}

  get state(): PopState {
    if ([...this.pending].some((key) => !this.acked.has(key))) return 'in-flight';
    return this.wasDelivered ? 'delivered' : 'none';
  }

  /**
   * @param isPending false if the record has left the place where it was read
   * @returns whether the record is about this message, is the checkpoint of a later one in its queue, or neither
   */
  add(
    { point, ack }: { point?: CheckPoint | undefined; ack?: Ack | undefined },
    isPending: boolean,
  ): 'own' | 'later' | 'other' {
    const { offset } = this.message;
    const record = point ?? ack;
    if (record === undefined || !this.isOfQueue(record)) return 'other';
    if (!record.offsets.includes(offset)) return point?.offsets.some((one) => one > offset) ? 'later' : 'other';
    this.wasDelivered = true;
    if (point === undefined) this.acked.add(pointKey(record));
    else if (isPending) this.pending.add(pointKey(record));
    return 'own';
  }

  private isOfQueue({ topic, group, queueId }: CheckpointId): boolean {
    return topic === this.message.topic && group === this.message.group && queueId === this.message.queueId;
  }
}
