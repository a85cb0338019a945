/** One record as it was put or replicated. */
export interface Entry {
  readonly offset: number;
  readonly end: number;
  readonly topic: string;
  readonly queueId: number;
  /** undefined: prepared and rolled-back records have none. */
  readonly queueOffset: number | undefined;
  readonly body: string;
  readonly key: string | undefined;
  readonly timestamp: number;
  /** Number of deletions of its topic before the put. */
  readonly born: number;
  /** The topic generation in which it is visible; later than its own if a restart restored it. */
  generation: number;
  /** Its offset in each of its LMQs. */
  readonly lmqs?: Readonly<Record<string, number>>;
}

/**
 * A model of the expected log contents and guarantees. Updated only from the store's responses, never from its internal
 * state. After a restart, `adopt` removes permitted losses.
 */
export class History {
  readonly entries: Entry[] = [];
  /** Records that end at or below this offset were acknowledged as durable. */
  promisedEnd = 0;
  /** Offset of a truncation with unknown outcome. Later records are no longer guaranteed. */
  cuttingAt: number | undefined;
  /** The highest confirm offset ever set. */
  confirmed = 0;
  /** End of the highest record that a reader has seen. */
  seenEnd = 0;
  /** Topic to the number of its deletions. */
  readonly generations = new Map<string, number>();
  /** Next offsets of queues whose records have expired, keyed by `generation topic/queue`. */
  private readonly floors = new Map<string, number>();
  /** The queue offset after the highest truncated message, keyed by `topic/queue`. */
  private readonly cutOff = new Map<string, number>();
  /**
   * The last deletion of each LMQ. `mayReturn`: a restart or truncation since may have restored messages or offsets.
   */
  readonly lmqDeletions = new Map<string, { logEnd: number; mayReturn: boolean }>();
  /** Next offsets of LMQs whose records have expired. */
  readonly lmqFloors = new Map<string, number>();
  private sequence = 0;

  nextBody(bytes: number): string {
    const head = `${this.sequence++}:`;
    return head + 'b'.repeat(Math.max(0, bytes - head.length));
  }

  lifeOf(topic: string): number {
    return this.generations.get(topic) ?? 0;
  }

  /** Entries of the queue's current generation, up to `limit`. */
  ofQueue(topic: string, queueId: number, limit = Infinity): Entry[] {
    const generation = this.lifeOf(topic);
    const list = this.entries.filter(
      (each) =>
        each.topic === topic &&
        each.queueId === queueId &&
        each.generation === generation &&
        each.queueOffset !== undefined &&
        each.end <= limit,
    );
    // Restored records of an earlier generation disappear when the queue is reset.
    const begin = list.findLastIndex((each) => each.queueOffset === 0);
    return begin > 0 ? list.slice(begin) : list;
  }

  /**
   * The expected offset of the next message. A deleted topic's queue may also continue after its records in the log or,
   * if a truncation emptied it, at the start offset that a restart restored.
   * @param got the offset actually assigned
   */
  nextOffset(topic: string, queueId: number, got?: number): number {
    const last = this.ofQueue(topic, queueId).at(-1);
    const floor = last !== undefined ? (last.queueOffset as number) + 1 : this.floorOf(topic, queueId);
    if (got === undefined || got <= floor || this.lifeOf(topic) === 0) return floor;
    const old = this.entries.find(
      (each) => each.topic === topic && each.queueId === queueId && each.queueOffset === got - 1,
    );
    if (old !== undefined) return got;
    return last === undefined && got <= (this.cutOff.get(`${topic}/${queueId}`) ?? 0) ? got : floor;
  }

  /** Whether the topic was deleted between the records at `before` and `offset`. */
  beginsLife(offset: number, before: number | undefined): boolean {
    const bornOf = (at: number | undefined): number => this.entries.find((each) => each.offset === at)?.born ?? 0;
    return before !== undefined && bornOf(offset) > bornOf(before);
  }

  floorOf(topic: string, queueId: number): number {
    return this.floors.get(`${this.lifeOf(topic)} ${topic}/${queueId}`) ?? 0;
  }

  /** The log begins at `min` now. */
  forgetBelow(min: number): void {
    while (this.entries.length > 0 && (this.entries[0] as Entry).offset < min) {
      const gone = this.entries.shift() as Entry;
      if (gone.queueOffset !== undefined) {
        this.floors.set(`${gone.generation} ${gone.topic}/${gone.queueId}`, gone.queueOffset + 1);
      }
      for (const [name, offset] of Object.entries(gone.lmqs ?? {})) {
        if (gone.offset >= (this.lmqDeletions.get(name)?.logEnd ?? 0)) this.lmqFloors.set(name, offset + 1);
      }
    }
  }

  beginCut(offset: number): void {
    this.cuttingAt = offset;
    for (const each of this.entries) each.generation = each.born;
    this.promisedEnd = Math.min(this.promisedEnd, offset);
    this.seenEnd = Math.min(this.seenEnd, offset);
  }

  endCut(): void {
    if (this.cuttingAt === undefined) return;
    this.dropBehind(this.cuttingAt);
    this.confirmed = Math.min(this.confirmed, this.cuttingAt);
    this.cuttingAt = undefined;
  }

  dropBehind(end: number): void {
    for (const deletion of this.lmqDeletions.values()) {
      deletion.logEnd = Math.min(deletion.logEnd, end);
      deletion.mayReturn ||= end < this.end;
    }
    while ((this.entries.at(-1)?.end ?? 0) > end) {
      const { topic, queueId, queueOffset } = this.entries.pop() as Entry;
      const place = `${topic}/${queueId}`;
      this.cutOff.set(place, Math.max(this.cutOff.get(place) ?? 0, (queueOffset ?? -1) + 1));
    }
    this.promisedEnd = Math.min(this.promisedEnd, end);
    this.seenEnd = Math.min(this.seenEnd, end);
  }

  /** The data that must survive a power loss. @param synced whether acknowledgements imply a sync */
  promisedEndIf(synced: boolean): number {
    return synced ? this.promisedEnd : 0;
  }

  get end(): number {
    return this.entries.at(-1)?.end ?? 0;
  }
}
