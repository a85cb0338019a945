const MARK_MS = 10_000;
/** The newest mark is up to 10 s old, so the oldest of these is 40 to 50 s old, and the middle one 20 to 30 s. */
const MARKS = 5;

/** The messages of a queue that wait for a consumer. */
export interface Waiting {
  /** The queue offset of the first one. */
  readonly offset: number;
  readonly count: number;
}

/** The queues of a topic that had a backlog at one time, by queue id. */
interface Mark {
  readonly atMs: number;
  readonly queues: ReadonlyMap<number, Waiting>;
}

/** Remembers a group's recent backlogs in one topic, so that one reading shows whether the group falls behind. */
export class BacklogHistory {
  /** The oldest first. */
  private readonly marks: Mark[] = [];

  isDue(nowMs: number): boolean {
    return nowMs - (this.marks.at(-1)?.atMs ?? -Infinity) >= MARK_MS;
  }

  add(atMs: number, queues: ReadonlyMap<number, Waiting>): void {
    this.marks.push({ atMs, queues });
    if (this.marks.length > MARKS) this.marks.shift();
  }

  /** The two earlier marks to compare with; undefined until the history is complete. */
  earlier(): { first: Mark; middle: Mark } | undefined {
    const [first, , middle] = this.marks;
    return this.marks.length === MARKS && first && middle ? { first, middle } : undefined;
  }
}
