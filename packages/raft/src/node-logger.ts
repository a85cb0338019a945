import { errorFields, type Fields, type FixedText, type Host } from '@batonmq/host';
import type { Configuration, Recovered } from './core/types';
import type { RaftStatus } from './node-options';

/** Minimum interval between logs of dropped messages. */
const LOG_INTERVAL_MS = 10_000;

/** The log messages of a Raft node. */
export class NodeLogger {
  private readonly self: Fields;
  private quietUntilMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'log'>,
    group: string,
    node: string,
  ) {
    this.self = { group, node };
  }

  starts({ hardState, entries, snapshot }: Recovered): void {
    const fields = { ...this.self, term: hardState.term, entries: entries.length, snapshot: snapshot?.index ?? 0 };
    this.host.log.info(fields, 'raft node starts');
  }

  configured({ index, voters, outgoing, learners }: Configuration): void {
    this.host.log.info({ ...this.self, index, voters, outgoing, learners }, 'raft members');
  }

  role({ role, term, leaderId: leader, ready }: RaftStatus): void {
    this.host.log.info({ ...this.self, role, term, leader, ready }, 'raft role');
  }

  /** A message with an implausible term was dropped. */
  termRejected(from: string, term: number, own: number): void {
    const text = 'dropped a raft message with an implausible term; the disk of the peer may be damaged';
    this.dropped({ from, term, own }, text);
  }

  historyRejected(from: string, historyId: string, own: string | undefined): void {
    this.dropped({ from, historyId, own }, 'dropped a raft message from another group of the same name');
  }

  private dropped<Text extends string>(fields: Fields, text: FixedText<Text>): void {
    const nowMs = this.host.clock.monotonicMs();
    if (nowMs < this.quietUntilMs) return;
    this.quietUntilMs = nowMs + LOG_INTERVAL_MS;
    this.host.log.error({ ...this.self, ...fields }, text);
  }

  diskTimedOut(diskTimeoutMs: number): void {
    this.host.log.warn({ ...this.self, diskTimeoutMs }, 'raft storage write timed out');
  }

  /** Logs a non-fatal error. */
  failed<Text extends string>(error: unknown, what: FixedText<Text>): void {
    this.host.log.warn({ ...this.self, ...errorFields(error) }, what);
  }

  /** @param index of the entry whose `apply` has thrown, if that is the cause */
  fatal(error: unknown, index: number | undefined): void {
    const stack = (error as Partial<Error> | undefined)?.stack;
    this.host.log.error({ ...this.self, ...errorFields(error), index, stack }, 'raft node failed; stopping');
  }
}
