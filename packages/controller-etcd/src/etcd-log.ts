import type { ReplicatedState } from '@batonmq/controller';
import { codeOf, type Host } from '@batonmq/host';
import type { Condition, EtcdClient, KeyValue, Operation } from './etcd-client';
import { EtcdError } from './etcd-error';
import {
  MAX_VALUE_BYTES,
  START,
  corrupt,
  decodeEntry,
  decodeRecord,
  encodeEntry,
  encodeRecord,
  isSamePosition,
  rolledBack,
  type Keys,
  type LeaderRecord,
  type Manifest,
  type Position,
} from './records';

const ENTRIES_PER_READ = 64;

/**
 * The command log and its snapshots in etcd, and the state machine that they are applied to. Every write is a
 * transaction on three conditions: the writer holds the leader key, it has applied the whole log, and no rollback is
 * recorded. Calls must not overlap.
 */
export class EtcdLog {
  private position = START;
  private manifest: Manifest | undefined;
  /** The state before anything was applied. */
  private readonly blank: Buffer;
  /** What the state machine has thrown. It may have applied a part of that entry, so nothing more is applied. */
  private refusal: { readonly error: unknown } | undefined;

  constructor(
    private readonly host: Pick<Host, 'checksums' | 'log'>,
    private readonly etcd: EtcdClient,
    private readonly keys: Keys,
    private readonly state: ReplicatedState,
  ) {
    this.blank = state.snapshot();
  }

  get appliedIndex(): number {
    return this.position.index;
  }

  /** Whether the log has stopped at a command that this release does not know. */
  get needsNewerRelease(): boolean {
    return codeOf(this.refusal?.error) === 'COMMAND_UNSUPPORTED';
  }

  private get snapshotIndex(): number {
    return this.manifest?.position.index ?? 0;
  }

  /** Number of commands that the stored snapshot does not cover. */
  get length(): number {
    return this.position.index - this.snapshotIndex;
  }

  /**
   * Applies everything that was committed before the call.
   * @returns the leader key at the revision that the state now reflects
   * @throws EtcdError ETCD_CORRUPT, ETCD_ROLLED_BACK, and the errors of {@link EtcdClient} and of the state machine
   */
  async catchUp(): Promise<KeyValue | undefined> {
    this.checkNotRefused();
    for (let isFromScratch = this.position === START; ;) {
      const { leader, head, manifest, entries, isRolledBack } = await this.read();
      if (isRolledBack) throw rolledBack(this.keys.prefix);
      this.manifest = manifest;
      if (manifest !== undefined && manifest.position.index > this.position.index) {
        await this.loadSnapshot(manifest);
        continue;
      }
      const isConsistent = entries.every((entry) => this.applyEntry(entry));
      if (isSamePosition(this.position, head)) return leader;
      if (isConsistent && entries.length === ENTRIES_PER_READ) continue;
      if (isFromScratch) {
        const error = corrupt(`the log ends at command ${head.index}, but is readable up to ${this.position.index}`);
        // Otherwise the next call would take the gap for a rollback.
        this.reset();
        throw error;
      }
      if (head.origin === this.position.origin) {
        if (await this.recordRollback(head)) throw rolledBack(this.keys.prefix);
        throw new EtcdError('ETCD_UNAVAILABLE', 'the log changed while it was read');
      }
      // The keys were deleted. An empty state is safe, because it elects nobody until the brokers are adopted.
      const fields = { appliedIndex: this.position.index, storedIndex: head.index };
      this.host.log.error(fields, "the log in etcd was deleted; discarding this controller's state");
      this.reset();
      isFromScratch = true;
    }
  }

  /**
   * Commits and applies commands. After ETCD_UNAVAILABLE, repeat the call: they are committed at most once.
   * @returns their results; undefined if a condition failed
   */
  async append(writer: LeaderRecord, commands: readonly Buffer[]): Promise<Buffer[] | undefined> {
    this.checkNotRefused();
    const { position, value } = encodeEntry(this.host.checksums, this.position, writer.leaseId, commands);
    const { succeeded, results } = await this.write(writer, [
      { kind: 'put', key: this.keys.entry(this.position.index + 1), value },
      { kind: 'put', key: this.keys.head, value: encodeRecord(position) },
    ]);
    const isCommitted = succeeded || isSamePosition(headOf(results[0]?.[0]), position);
    return isCommitted ? this.apply(commands, position) : undefined;
  }

  /** Checks that etcd accepts writes, without changing the state. */
  async probeWrite(writer: LeaderRecord): Promise<void> {
    await this.write(writer, [
      { kind: 'put', key: this.keys.leader, value: encodeRecord(writer), leaseId: writer.leaseId },
    ]);
  }

  /** Writes a snapshot in chunks. The last transaction publishes it and deletes what it replaces. */
  async saveSnapshot(writer: LeaderRecord): Promise<void> {
    const { keys, position } = this;
    const { index } = position;
    const bytes = this.state.snapshot();
    const chunks = Math.ceil(bytes.length / MAX_VALUE_BYTES);
    const manifest: Manifest = { position, chunks, crc32: this.host.checksums.crc32(bytes) };
    const steps: Operation[][] = [
      // Left by attempts that failed.
      [{ kind: 'delete', key: keys.chunk(this.snapshotIndex + 1), end: keys.chunk(index) }],
      ...Array.from({ length: chunks }, (_, at): Operation[] => {
        const value = bytes.subarray(at * MAX_VALUE_BYTES, (at + 1) * MAX_VALUE_BYTES);
        return [{ kind: 'put', key: keys.chunk(index, at), value }];
      }),
      [
        { kind: 'put', key: keys.manifest, value: encodeRecord(manifest) },
        { kind: 'delete', key: keys.chunk(0), end: keys.chunk(index) },
        { kind: 'delete', key: keys.entry(0), end: keys.entry(index + 1) },
      ],
    ];
    // An attempt that timed out may have published its snapshot, whose chunks the first step would then delete.
    const unchanged = { key: keys.manifest, value: this.manifest && encodeRecord(this.manifest) };
    for (const operations of steps) if (!(await this.write(writer, operations, unchanged)).succeeded) return;
    this.manifest = manifest;
  }

  /**
   * An older state may name a replica that has since left the SyncStateSet. The record also stops the controllers that
   * start later, and cannot know. The condition keeps it out of a log that was deleted meanwhile.
   */
  private async recordRollback(stored: Position): Promise<boolean> {
    const { succeeded } = await this.etcd.transact({
      conditions: [{ key: this.keys.head, value: encodeRecord(stored) }],
      success: [{ kind: 'put', key: this.keys.rollback, value: encodeRecord(this.position) }],
    });
    return succeeded;
  }

  private write(writer: LeaderRecord, operations: readonly Operation[], ...conditions: Condition[]) {
    const { leader, head, rollback } = this.keys;
    return this.etcd.transact({
      conditions: [
        { key: leader, value: encodeRecord(writer) },
        { key: head, value: this.position.index === 0 ? undefined : encodeRecord(this.position) },
        { key: rollback, value: undefined },
        ...conditions,
      ],
      success: operations,
      failure: [{ kind: 'get', key: head }],
    });
  }

  private async read() {
    const { keys } = this;
    const from = keys.entry(this.position.index + 1);
    const end = keys.entry(Number.MAX_SAFE_INTEGER);
    const { results } = await this.etcd.transact({
      success: [
        { kind: 'get', key: keys.leader },
        { kind: 'get', key: keys.head },
        { kind: 'get', key: keys.manifest },
        { kind: 'get', key: keys.rollback },
        { kind: 'get', key: from, end, limit: ENTRIES_PER_READ },
      ],
    });
    const [leader, head, manifest, rollback] = results.map(([first]) => first);
    return {
      leader,
      head: headOf(head),
      manifest: manifest && decodeRecord<Manifest>(manifest),
      isRolledBack: rollback !== undefined,
      entries: results[4] ?? [],
    };
  }

  private async loadSnapshot(manifest: Manifest): Promise<void> {
    const { position, chunks, crc32 } = manifest;
    const parts: Buffer[] = [];
    for (let at = 0; at < chunks; at++) {
      const { results } = await this.etcd.transact({
        success: [
          { kind: 'get', key: this.keys.manifest },
          { kind: 'get', key: this.keys.chunk(position.index, at) },
        ],
      });
      const [current, chunk] = results.map(([first]) => first);
      if (current === undefined || !isSamePosition(decodeRecord<Manifest>(current).position, position)) {
        throw new EtcdError('ETCD_UNAVAILABLE', `the snapshot at ${position.index} was replaced while it was read`);
      }
      if (chunk === undefined) throw corrupt(`${this.keys.chunk(position.index, at)} is missing`);
      parts.push(chunk.value);
    }
    const bytes = Buffer.concat(parts);
    if (this.host.checksums.crc32(bytes) !== crc32) throw corrupt(`the snapshot at ${position.index} has a wrong CRC`);
    this.state.restore(bytes);
    this.position = position;
  }

  private reset(): void {
    this.state.restore(this.blank);
    this.position = START;
  }

  private applyEntry(stored: KeyValue): boolean {
    const entry = decodeEntry(this.host.checksums, this.position, stored);
    if (entry !== undefined) this.apply(entry.commands, entry.position);
    return entry !== undefined;
  }

  private apply(commands: readonly Buffer[], position: Position): Buffer[] {
    const first = this.position.index + 1;
    try {
      const results = commands.map((command, at) => this.state.apply(command, first + at));
      this.position = position;
      return results;
    } catch (error) {
      this.refusal = { error };
      throw error;
    }
  }

  private checkNotRefused(): void {
    if (this.refusal !== undefined) throw this.refusal.error;
  }
}

const headOf = (stored: KeyValue | undefined): Position => (stored ? decodeRecord<Position>(stored) : START);
