import type { Random } from '@batonmq/host';
import { LRUCache } from '@batonmq/host/lru-cache';
import { ChangeLog } from '../metadata/change-log';

const MAX_STATES = 1000;

export interface TopicChangePage {
  /** The changed topics. One that is not in the table was deleted. */
  readonly keys: readonly string[];
  /** The token for the next page. */
  readonly token: string;
  /**
   * Like `token`, but only for this process. It is exact, whereas a user can craft a topic that restores an earlier
   * digest.
   */
  readonly cursor: string;
  readonly more: boolean;
  /** The given token is unknown, so this page starts the whole table. */
  readonly fromStart: boolean;
}

/**
 * Lists the topics that changed since a name server's state. The token of a complete state is the table's digest, which
 * is the same on all replicas, so a new master continues where the previous one stopped.
 */
export class TopicChanges {
  readonly log = new ChangeLog();
  /** Positions in `log`, by digest. */
  private readonly states = new LRUCache<string, number>({ max: MAX_STATES });
  /** Prefix of the tokens between pages, which only this process understands. */
  private readonly prefix: string;

  constructor(
    random: Pick<Random, 'bytes'>,
    private readonly digest: () => string,
  ) {
    this.prefix = `${random.bytes(6).toString('hex')}-`;
  }

  /** Remembers the current state and returns its token. */
  mark(): string {
    const token = this.digest();
    this.states.set(token, this.log.position);
    return token;
  }

  since(token: string, limit: number): TopicChangePage {
    const [known, begun = 0] = token.startsWith(this.prefix)
      ? token.slice(this.prefix.length).split('-').map(Number)
      : [this.states.get(token)];
    // A listing of the whole table needs only the deletions since it began.
    const fromStart = known === undefined || !this.log.knows(Math.max(known, begun));
    const { keys, position, more } = this.log.after(fromStart ? 0 : known, limit);
    const cursor = `${this.prefix}${position}-${fromStart ? this.log.position : begun}`;
    return { keys, token: more ? cursor : this.mark(), cursor, more, fromStart };
  }
}
