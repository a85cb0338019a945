import type { Host } from '@batonmq/host';
import { LRUCache } from 'lru-cache';

/** A name server's answer, with the master of each replica group that it lists; undefined if the group has none. */
export interface Listing {
  readonly masters: readonly (string | undefined)[];
}

/** What is remembered about one question: the route of a topic, or the list of all groups. */
interface Question {
  /** The most groups that an answer has recently listed, and when one last did. */
  groups: number;
  listedMs: number;
  /** When the other name servers may be asked again. Infinity while they are being asked. */
  nextComparisonMs: number;
}

const COMPARISON_INTERVAL_MS = 1000;
/** A name server that is down must not delay a failover. A later answer still counts for the next lookup. */
const COMPARISON_WAIT_MS = 50;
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
 * name servers, at most once a second. The choice changes only for an answer with more working masters, so a group that
 * really has none does not move it.
 */
export class NameServerChoice {
  /** `host:port`; undefined for the first one that is configured. */
  preferred: string | undefined;
  private readonly questions = new LRUCache<string, Question>({ maxSize: MAX_ENTRIES, sizeCalculation: () => 1 });
  private readonly failedAtMs = new LRUCache<string, number>({ maxSize: MAX_ENTRIES, sizeCalculation: () => 1 });

  constructor(private readonly host: Pick<Host, 'clock' | 'timers' | 'log'>) {}

  /** Records that the master at this address has rejected a request, or has not responded. */
  reportFailure(master: string): void {
    this.failedAtMs.set(master, this.host.clock.monotonicMs());
  }

  /**
   * @param key identifies the question
   * @param first the answer of the preferred name server
   * @param askOthers sends the question to the others, and returns their answers by address
   * @returns the best answer that has arrived in time
   */
  async bestAnswer<T extends Listing>(key: string, first: T, askOthers: () => Map<string, Promise<T>>): Promise<T> {
    const { clock, timers, log } = this.host;
    const question = this.questions.get(key) ?? { groups: 0, listedMs: -Infinity, nextComparisonMs: -Infinity };
    this.questions.set(key, question);
    const nowMs = clock.monotonicMs();
    const isInDoubt = this.scoreOf(first) < Math.max(1, question.groups, first.masters.length);
    if (first.masters.length >= question.groups || nowMs - question.listedMs > MISSING_GROUP_MS) {
      question.groups = first.masters.length;
      question.listedMs = nowMs;
    }
    if (!isInDoubt || nowMs < question.nextComparisonMs) return first;

    question.nextComparisonMs = Infinity;
    let best = first;
    const comparisons = [...askOthers()].map(async ([nameServer, pending]) => {
      const answer = await pending;
      if (this.scoreOf(answer) > this.scoreOf(best)) {
        log.info({ nameServer, before: this.preferred }, 'changing to a name server that knows more working masters');
        best = answer;
        this.preferred = nameServer;
      }
    });
    const compared = Promise.allSettled(comparisons).then(() => {
      question.nextComparisonMs = clock.monotonicMs() + COMPARISON_INTERVAL_MS;
    });
    await new Promise<void>((resolve) => {
      const cancel = timers.after(COMPARISON_WAIT_MS, resolve);
      void compared.then(cancel).then(resolve);
    });
    return best;
  }

  /** The number of working masters. A failing one counts half, because it may still serve reads. */
  private scoreOf({ masters }: Listing): number {
    const sinceMs = this.host.clock.monotonicMs() - FAILING_MS;
    let score = 0;
    for (const master of masters) {
      if (master !== undefined) score += (this.failedAtMs.get(master) ?? -Infinity) > sinceMs ? 0.5 : 1;
    }
    return score;
  }
}
