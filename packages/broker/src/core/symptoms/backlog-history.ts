const MARK_MS = 10_000;
const MARKS_PER_MINUTE = 6;
/** 15 minutes, which covers three batches of a producer that sends every five minutes. */
const MAX_MARKS = 91;
/** Enough to notice a backlog that grows steadily. */
const MAX_MARKS_WITHOUT_ROOM = 10;

/** The messages of a queue that wait for a consumer. */
export interface Waiting {
  /** The queue offset of the first one. */
  readonly offset: number;
  readonly count: number;
}

const overlap = (earlier: Waiting | undefined, later: Waiting | undefined): boolean =>
  earlier !== undefined && later !== undefined && later.offset < earlier.offset + earlier.count;

/** The queues of a topic that had a backlog at one time, by queue id. */
interface Mark {
  readonly atMs: number;
  readonly queues: ReadonlyMap<number, Waiting>;
}

/** The history of one queue. */
export interface QueueHistory {
  /** The backlog at each mark, the oldest first. */
  readonly waiting: number[];
  /** The first mark at which the queue had a backlog. */
  readonly first: { readonly atMs: number; readonly offset: number };
  /** The messages that were consumed from then to the last mark with a backlog. */
  readonly consumed: number;
  /** Whether some message waited at two marks that are a minute apart. */
  readonly wasOld: boolean;
}

/**
 * Remembers a group's backlogs in one topic since it was last up to date, so that one reading shows whether the group
 * falls behind.
 */
export class BacklogHistory {
  /** The oldest first. */
  private marks: Mark[] = [];

  /** The backlogs that it keeps. */
  get size(): number {
    return this.marks.reduce((sum, { queues }) => sum + queues.size, 0);
  }

  isDue(nowMs: number): boolean {
    return nowMs - (this.marks.at(-1)?.atMs ?? -Infinity) >= MARK_MS;
  }

  /** @param room the backlogs that it may keep; beyond that, only the latest marks stay */
  add(atMs: number, queues: ReadonlyMap<number, Waiting>, room: number): void {
    if (!this.stillWaitIn(queues)) this.clear();
    this.marks.push({ atMs, queues });
    this.marks = this.marks.slice(this.size > room ? -MAX_MARKS_WITHOUT_ROOM : -MAX_MARKS);
  }

  clear(): void {
    this.marks = [];
  }

  /** Undefined if the history is shorter than a minute, or the queue has had no backlog in it. */
  of(queueId: number): QueueHistory | undefined {
    if (this.marks.length <= MARKS_PER_MINUTE) return undefined;
    const backlogs = this.marks.flatMap(({ atMs, queues }) => {
      const offset = queues.get(queueId)?.offset;
      return offset === undefined ? [] : { atMs, offset };
    });
    const [first] = backlogs;
    const last = backlogs.at(-1);
    if (first === undefined || last === undefined) return undefined;
    const waiting = this.marks.map(({ queues }) => queues.get(queueId)?.count ?? 0);
    const wasOld = this.marks.some(({ queues }, at) =>
      overlap(queues.get(queueId), this.marks[at + MARKS_PER_MINUTE]?.queues.get(queueId)),
    );
    return { waiting, first, consumed: Math.max(0, last.offset - first.offset), wasOld };
  }

  /** Whether any message of the last mark is also among these. */
  private stillWaitIn(queues: ReadonlyMap<number, Waiting>): boolean {
    const before = [...(this.marks.at(-1)?.queues ?? [])];
    return before.some(([queueId, earlier]) => overlap(earlier, queues.get(queueId)));
  }
}
