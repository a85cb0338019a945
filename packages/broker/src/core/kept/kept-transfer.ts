import { Fullness, queueName } from '@batonmq/broker-store/internals';
import { errorFields, type Scope } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { RequestRejected, ResponseCode, call } from '@batonmq/remoting';
import { BrokerError } from '../../errors';
import type { BrokerCore } from '../core';
import { peersWith } from '../role/peers-with';
import { copyRecords } from './copy-records';
import { startsAt, type Floors, type QueueStart } from './floors';
import type { Gap, LogRange } from './kept-manifest';
import type { Round } from './log-keeper';
import { readKeptPage, readLogPage, wholeChunks, type RecordPage } from './record-pages';

const TIMEOUT_MS = 10_000;

/** Owed messages of one queue that this replica lacks, from the queue offset `offset` on. */
interface Lack extends LogRange {
  readonly queue: string;
  readonly offset: number;
}

/** The records to keep, which is known only below the commit log offset `logStart`. */
interface Wanted {
  readonly starts: readonly QueueStart[];
  readonly logStart: number;
}

const keyOf = ({ queue, offset }: Lack): string => `${queue}@${offset}`;

/**
 * Gets from another replica what this one lacks: a new replica everything, and any replica the range of a damaged file.
 * Replicas cut their files at different offsets, so records are copied, not files.
 */
export class KeptTransfer {
  /** What the master does not have either, such as damaged messages that were given up. */
  private absentEverywhere = new Set<string>();

  /** @param exclusively runs a step while nothing else changes the files */
  constructor(
    private readonly core: BrokerCore,
    private readonly exclusively: <T>(step: () => Promise<T>) => Promise<T>,
    private readonly scope: Scope,
  ) {
    core.requests.handle(Requests.ReadKeptRecords, async ({ header: { from, to }, reply }) => {
      const { records, next } = await this.serve(from, to);
      return reply({ next, crc: core.host.checksums.crc32(records) >>> 0 }, records);
    });
  }

  /** Compares a slave's queues with its master's floors. */
  async findLacks(floors: Floors): Promise<Lack[]> {
    const { store, role, kept } = this.core;
    if (role.isMaster || floors.isUncertain || !kept.switch.isUsed) return [];
    const lacks: Lack[] = [];
    await store.reads.forEach(startsAt(floors, 'owed'), (start) => {
      for (const lack of this.lacksIn(start)) if (!this.absentEverywhere.has(keyOf(lack))) lacks.push(lack);
    });
    return lacks;
  }

  /**
   * Fills the gaps, replaces the damaged files, and gets what `findLacks` has found.
   * @throws BrokerError TRANSFER_FAILED; HostError; SCOPE_ENDED
   */
  async repair({ floors, logStart }: Round, lacks: readonly Lack[]): Promise<void> {
    const { store, kept } = this.core;
    const { files } = kept;
    const { gaps } = files;
    const starts = startsAt(floors, 'needed');
    const firstNeeded = starts.reduce((first, { logOffset }) => Math.min(first, logOffset), Infinity);
    const damaged = [...files.damaged].map(({ start, end }) => ({ from: start, to: end }));
    // Whatever else is lacking shows when the gaps are filled.
    const inGaps = gaps.map(({ from, to }) => ({ from: Math.max(from, this.wholeFiles(firstNeeded).from), to }));
    const wanted = gaps.length > 0 ? inGaps : lacks;
    const isOptional = gaps.length === 0 && damaged.length === 0;

    for (const { from, to } of union([...damaged, ...wanted])) {
      for (let at = from; at < to;) {
        // A slave that fills its disk for this would stop replicating.
        if (isOptional && store.fullness >= Fullness.NEARLY_FULL) return;
        at = await this.exclusively(() => this.fetchSome(at, to, { starts, logStart }));
      }
    }
    if (gaps.length > 0) await this.exclusively(() => files.swap([], [], []));
    else if (lacks.length > 0) await this.excuse(floors);
    this.core.host.log.info({ files: files.catalog.segments.length }, 'the kept files are complete');
  }

  private async excuse(floors: Floors): Promise<void> {
    this.absentEverywhere.clear();
    this.absentEverywhere = new Set((await this.findLacks(floors)).map(keyOf));
  }

  /** The log files that have two offsets. Only there is it certain that a record begins. */
  private wholeFiles(first: number, last = first): LogRange {
    const { fileSize } = this.core.store.log;
    return { from: Math.floor(first / fileSize) * fileSize, to: (Math.floor(last / fileSize) + 1) * fileSize };
  }

  private *lacksIn({ topic, queueId, offset, logOffset }: QueueStart): Generator<Lack> {
    const { store, kept } = this.core;
    const queue = queueName(topic, queueId);
    const logStart = store.log.minOffset();
    const inLog = { from: store.minOffsetInQueue(topic, queueId), endOffset: Infinity, firstRun: logStart, lastRun: 0 };
    const parts = kept.files.catalog.queue(topic, queueId)?.parts.filter(({ file }) => file.end <= logStart) ?? [];
    let next = offset;
    let from = logOffset;
    for (const part of [...parts, inLog]) {
      // The part's own file may have had the messages.
      const last = Math.min(logStart - 1, part.firstRun);
      if (part.from > next) yield { queue, offset: next, ...this.wholeFiles(Math.min(from, last), last) };
      if (part.endOffset > next) from = Math.max(from, part.lastRun);
      next = Math.max(next, part.endOffset);
    }
  }

  /** Replaces the file that has the offset `at`, or adds one before the next file. @returns where to continue */
  private async fetchSome(at: number, wantedTo: number, { starts, logStart }: Wanted): Promise<number> {
    const { core } = this;
    const { files, archive } = core.kept;
    const [next] = files.catalog.between(at, wantedTo - 1);
    const replaced = next !== undefined && next.start <= at ? [next] : [];
    const from = replaced[0]?.start ?? at;
    const to = replaced[0]?.end ?? next?.start ?? wantedTo;
    if (to > logStart) throw new BrokerError('TRANSFER_FAILED', 'the files have changed since the floors were found');

    for (const peer of await this.scope.wait(peersWith(core, to))) {
      try {
        const read = (offset: number): Promise<RecordPage> => this.scope.wait(this.fetchPage(peer, offset, to));
        const atLeastTo = replaced.length > 0 ? to : from;
        const copy = { directory: files.directory, from, to, atLeastTo, starts, read };
        const copied = await copyRecords(core, this.scope, copy);
        await files.swap(replaced, copied.files, narrowed(files.gaps, copied.end));
        // It may remember that these messages are absent.
        archive.cache.clear();
        return copied.end;
      } catch (error) {
        this.scope.throwIfEnded();
        core.host.log.warn({ peer, from, to, ...errorFields(error) }, 'failed to copy kept messages from a replica');
      }
    }
    throw new BrokerError('TRANSFER_FAILED', `no replica has supplied the kept messages from offset ${from} to ${to}`);
  }

  private async fetchPage(peer: string, from: number, to: number): Promise<RecordPage> {
    const { remoting, host } = this.core;
    const { header, body } = await call(remoting, peer, Requests.ReadKeptRecords, { from, to }, undefined, TIMEOUT_MS);
    if (header.crc !== host.checksums.crc32(body) >>> 0 || header.next <= from || header.next > to) {
      throw new BrokerError('TRANSFER_FAILED', `the records from offset ${from} were damaged on their way`);
    }
    return { records: body, next: header.next };
  }

  /** An answer says that nothing else is needed, so a replica that may lack something gives none. */
  private async serve(from: number, to: number): Promise<RecordPage> {
    const { store, kept } = this.core;
    const logStart = store.log.minOffset();
    const refusal = (): RequestRejected =>
      new RequestRejected(ResponseCode.SYSTEM_ERROR, `this replica lacks records at offset ${from} too`);
    if (logStart < 0 || from >= to || to > store.dispatchedOffset() + store.log.fileSize) throw refusal();

    if (from >= logStart) {
      const page = await readLogPage(store, from, to);
      if (page === undefined) throw refusal();
      return page;
    }
    const page = await readKeptPage(kept.files, wholeChunks(kept.files), from, Math.min(to, logStart));
    const isInGap = kept.files.gaps.some((gap) => gap.from < page.next && gap.to > from);
    if (isInGap || kept.isLacking || !kept.switch.isUsed) throw refusal();
    return page;
  }
}

/** Gaps are filled in log order, so a restart continues where the transfer was. */
function narrowed(gaps: readonly Gap[], filledTo: number): Gap[] {
  return gaps
    .filter(({ to }) => to > filledTo)
    .map((gap) => (gap.from < filledTo ? { from: filledTo, to: gap.to } : gap));
}

/** Sorted, and without empty or overlapping ranges. */
function union(ranges: readonly LogRange[]): LogRange[] {
  const merged: LogRange[] = [];
  for (const { from, to } of ranges.filter((one) => one.from < one.to).sort((a, b) => a.from - b.from)) {
    const last = merged.at(-1);
    if (last === undefined || from > last.to) merged.push({ from, to });
    else merged[merged.length - 1] = { from: last.from, to: Math.max(last.to, to) };
  }
  return merged;
}
