import { ChurnMap } from '@batonmq/host/internals';
import type { StateHandle } from '../../state/derived-state';
import type { Leader, Now } from '../../state/state-machine';
import { systemRecord } from '../../state/system-record';
import type { BrokerCore } from '../core';

const MAINTAIN_MS = 5000;
/** Of a Java broker's file. They must fit in one record. */
const MAX_IMPORTED_ROWS = 5000;

type Rows<Row> = readonly (readonly [key: string, row: Row])[];

export interface LockJournalOptions<Row> {
  /** See `StateMachine.name`. */
  readonly name: string;
  readonly topic: string;
  /** Called on the master every five seconds, to remove the rows that have expired. */
  maintain(now: Now): void;
  /** RocketMQ's file for these locks, if it has one. */
  readonly file?: { read(): Rows<Row>; write(rows: Rows<Row>): Promise<void> };
}

/**
 * Replicates a table of consumer locks through the commit log. The master appends each changed row to a system topic,
 * as JSON `[key, row | null]`, and every replica applies the confirmed records. The only progress record is the whole
 * table of a Java broker.
 */
export class LockJournal<Row> {
  private table = new ChurnMap<string, Row>();
  private readonly state: StateHandle<Rows<Row>, Leader<Rows<Row>>>;
  private readonly topic: string;

  constructor(
    private readonly core: Pick<BrokerCore, 'store' | 'state'> & {
      readonly host: Pick<BrokerCore['host'], 'clock' | 'log'>;
    },
    options: LockJournalOptions<Row>,
  ) {
    const { name, topic, file } = options;
    this.topic = topic;
    this.state = core.state.add<Rows<Row>, Rows<Row>>({
      name,
      inputs: [{ topic, isSystem: true }],
      apply: ({ body }) => {
        const [key, row] = JSON.parse(String(body)) as [string, Row | null];
        if (row === null) this.table.delete(key);
        else this.table.set(key, row);
      },
      advance: (imported) => {
        this.table = new ChurnMap(imported);
      },
      replayFrom: () => Infinity,
      snapshot: () => [...this.table],
      restore: (snapshot, imported) => {
        this.table = new ChurnMap(snapshot ?? imported);
      },
      lead: (_log, progress) => {
        let dueMs = 0;
        const step = (now: Now): number => {
          if (now.monotonicMs < dueMs) return dueMs - now.monotonicMs;
          dueMs = now.monotonicMs + MAINTAIN_MS;
          options.maintain(now);
          return MAINTAIN_MS;
        };
        return { progress, step };
      },
      ...(file && {
        java: {
          importFiles: () => {
            const rows = file.read();
            if (rows.length > MAX_IMPORTED_ROWS) {
              core.host.log.warn(
                { name, locks: rows.length, kept: MAX_IMPORTED_ROWS },
                'too many locks to import; the others are released',
              );
            }
            return rows.length > 0 ? rows.slice(0, MAX_IMPORTED_ROWS) : undefined;
          },
          prepareExport: () => {
            const rows = [...this.table];
            return () => file.write(rows);
          },
        },
      }),
    });
  }

  /** The confirmed rows. */
  get rows(): ReadonlyMap<string, Row> {
    return this.table;
  }

  /** Whether this broker is master, and `rows` reflects all records of earlier masters. */
  get isLeading(): boolean {
    return this.state.leader !== undefined;
  }

  /** Applies a bounded number of records. @returns whether `rows` now reflects all dispatched ones */
  catchUp(): boolean {
    return this.state.catchUp();
  }

  /** @returns the log end offset of the record, or why it was not stored */
  append(key: string, row: Row | null): number | string {
    const { store, host } = this.core;
    const put = store.putDerived(systemRecord(this.topic, [key, row], host.clock.wallMs()));
    return put.status === 'PUT_OK' ? put.endOffset : put.reason;
  }
}
