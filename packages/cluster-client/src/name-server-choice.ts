import type { Host } from '@batonmq/host';
import { InterruptibleSleep } from '@batonmq/host/internals';
import { LRUCache } from '@batonmq/host/lru-cache';

/** A name server's answer. */
export interface Listing {
  /** The `host:port` of the master of each replica group that it lists, by name; undefined if the group has none. */
  readonly masters: ReadonlyMap<string, string | undefined>;
}

/** What is remembered about one question: the route of a topic, or the list of all groups. */
interface Question {
  /** The most groups that an answer has recently listed, and when one last did. */
  groups: number;
  listedMs: number;
  /** When the other name servers may be asked again. Infinity while they are being asked. */
  nextComparisonMs: number;
  /** The masters that the other name servers have named in the last comparison, by group. */
  readonly named: Map<string, string>;
  /** The best answer of the running comparison, if that began with the first answer, or with one that lists nothing. */
  search: Promise<Listing> | undefined;
  /** Whether the last comparison has found nothing either. */
  isDenied: boolean;
  /** Whether its first comparison, which waits for all name servers, has yet to end. */
  isNew: boolean;
}

const COMPARISON_INTERVAL_MS = 1000;
/** A name server that is down must not delay a failover. A later answer still counts for the next lookup. */
const COMPARISON_WAIT_MS = 50;
/**
 * The wait for answers that must be sure. Clients give up on a topic that is denied, and they place their order keys
 * by its first route.
 */
const FULL_WAIT_MS = 1000;
/** A name server that has not answered in that time is not awaited again for this long, or until it answers. */
const SILENT_MS = 30_000;
/** How long a master counts as failing after a report. Callers report again with each attempt. */
const FAILING_MS = 1500;
/** A group that no name server has listed for so long is taken to be removed. */
const MISSING_GROUP_MS = 600_000;
const MAX_ENTRIES = 10_000;

/**
 * Chooses the name server that a process asks first.
 *
 * Name servers do not talk to each other, so one that is cut off from a master responds promptly with a route that is
 * of no use. If an answer lacks a group or a master, or names a master that fails, the same question goes to the other
 * name servers, at most once a second. The choice changes only for an answer with more working masters or groups, so a
 * group that really has no master does not move it.
 *
 * A restarted name server lists nothing, or not every group yet. So an empty answer waits for the others, and so does
 * a topic's first route, which has nothing to be compared with.
 */
export class NameServerChoice {
  /** `host:port`; undefined for the first one that is configured. */
  preferred: string | undefined;
  private readonly questions = new LRUCache<string, Question>({ maxSize: MAX_ENTRIES, sizeCalculation: () => 1 });
  private readonly failedAtMs = new LRUCache<string, number>({ maxSize: MAX_ENTRIES, sizeCalculation: () => 1 });
  private readonly silentAtMs = new LRUCache<string, number>({ maxSize: MAX_ENTRIES, sizeCalculation: () => 1 });

  constructor(private readonly host: Pick<Host, 'clock' | 'timers' | 'log'>) {}

  /** Records that the master at this address has rejected a request, or has not responded. */
  reportFailure(master: string): void {
    this.failedAtMs.set(master, this.host.clock.monotonicMs());
  }

  /** Records that a name server has not answered in time. */
  noteSilence(nameServer: string): void {
    this.silentAtMs.set(nameServer, this.host.clock.monotonicMs());
  }

  /**
   * @param key identifies the question
   * @param first the answer of the preferred name server
   * @param askOthers sends the question to the others, and returns their answers by address
   * @param doubtsFirst whether the first answer to this question is compared in any case
   * @returns the best answer that has arrived in time, with the masters that it lacks and another one has
   */
  async bestAnswer<T extends Listing>(
    key: string,
    first: T,
    askOthers: () => Map<string, Promise<T>>,
    doubtsFirst = false,
  ): Promise<T> {
    const question: Question = this.questions.get(key) ?? {
      groups: 0,
      listedMs: -Infinity,
      nextComparisonMs: -Infinity,
      named: new Map(),
      search: undefined,
      isDenied: false,
      isNew: doubtsFirst,
    };
    this.questions.set(key, question);
    const nowMs = this.host.clock.monotonicMs();
    const isInDoubt = this.scoreOf(first) < Math.max(1, question.groups, first.masters.size);
    if (first.masters.size >= question.groups || nowMs - question.listedMs > MISSING_GROUP_MS) {
      question.groups = first.masters.size;
      question.listedMs = nowMs;
    }
    if (!isInDoubt) question.named.clear();
    const isPaused = nowMs < question.nextComparisonMs;
    if (question.isNew || (first.masters.size === 0 && !(isPaused && question.isDenied))) {
      question.search ??= this.compare(question, first, askOthers()).finally(() => {
        question.search = undefined;
        question.isNew = false;
      });
      // A key has one type of answer.
      return completed((await question.search) as T, question);
    }
    if (!isInDoubt || isPaused) return completed(first, question);
    return completed(await this.compare(question, first, askOthers()), question);
  }

  private async compare<T extends Listing>(question: Question, first: T, others: Map<string, Promise<T>>): Promise<T> {
    const { clock, log } = this.host;
    question.nextComparisonMs = Infinity;
    question.isDenied = false;
    question.named.clear();
    let best = first;
    const unanswered = new Set(others.keys());
    const wakeUp = new InterruptibleSleep(this.host.timers);
    const comparisons = [...others].map(async ([nameServer, pending]) => {
      const answer = await pending.catch(() => undefined);
      unanswered.delete(nameServer);
      if (answer !== undefined) {
        this.silentAtMs.delete(nameServer);
        rememberMasters(answer, question);
      }
      if (answer !== undefined && this.isBetter(answer, best)) {
        rememberMasters(best, question);
        log.info({ nameServer, before: this.preferred }, 'changing to a name server that knows more working masters');
        best = answer;
        this.preferred = nameServer;
      }
      wakeUp.wake();
    });
    void Promise.all(comparisons).then(() => {
      question.nextComparisonMs = clock.monotonicMs() + COMPARISON_INTERVAL_MS;
    });

    const startMs = clock.monotonicMs();
    const mustBeSure = (): boolean => question.isNew || best.masters.size === 0;
    const leftMs = (): number => {
      const waitsInFull = mustBeSure() && unanswered.values().some((one) => !this.isSilent(one));
      return startMs + (waitsInFull ? FULL_WAIT_MS : COMPARISON_WAIT_MS) - clock.monotonicMs();
    };
    while (unanswered.size > 0 && leftMs() > 0) await wakeUp.wait(Math.ceil(leftMs()));

    question.isDenied = best.masters.size === 0;
    question.groups = Math.max(question.groups, best.masters.size);
    if (mustBeSure()) for (const nameServer of unanswered) this.noteSilence(nameServer);
    return best;
  }

  private isSilent(nameServer: string): boolean {
    return this.host.clock.monotonicMs() - (this.silentAtMs.get(nameServer) ?? -Infinity) < SILENT_MS;
  }

  /** Even a group without a master keeps its order keys, and is better than a denial of the topic. */
  private isBetter(answer: Listing, best: Listing): boolean {
    return (this.scoreOf(answer) - this.scoreOf(best) || answer.masters.size - best.masters.size) > 0;
  }

  /** The number of working masters. A failing one counts half, because it may still serve reads. */
  private scoreOf({ masters }: Listing): number {
    const sinceMs = this.host.clock.monotonicMs() - FAILING_MS;
    let score = 0;
    for (const master of masters.values()) {
      if (master !== undefined) score += (this.failedAtMs.get(master) ?? -Infinity) > sinceMs ? 0.5 : 1;
    }
    return score;
  }
}

function rememberMasters({ masters }: Listing, { named }: Question): void {
  for (const [name, master] of masters) if (master !== undefined) named.set(name, master);
}

/** No single name server may know all masters, as when two machines with a master each cannot reach each other. */
function completed<T extends Listing>(answer: T, { named }: Question): T {
  if (named.size === 0) return answer;
  const masters = new Map([...answer.masters].map(([name, master]) => [name, master ?? named.get(name)]));
  return { ...answer, masters };
}
