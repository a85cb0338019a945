import type { UnitRepair } from '../damage/unit-repair';
import { BATCH_UNIT_BYTES, type BatchUnit } from '../format/batch-unit';
import { messagesIn } from '../format/message-count';
import type { NotCached } from '../loading/not-loaded';
import type { BatchQueue } from '../queue/batch-queue';
import type { StoreComponents } from '../store/store-components';
import type { TransferLimits } from './get-messages';
import { filterBudget, skipCost } from './filter-budget';
import type { GetResult, GetStatus, MessageFilter } from './get-result';
import { MAX_SPAN_GAP_BYTES } from './log-span';
import type { RecordReader } from './record-reader';

const LEAST_BYTES = 100;
/** Maximum units scanned per read. */
const MAX_UNITS = 800;

/**
 * Reads from a batch queue. Returns entire records, even if `offset` is inside a batch. `count` in the result is the
 * number of messages, not records.
 * @source DefaultMessageStore.getMessage, BatchConsumeQueue
 */
export function getBatches(
  { commitLog: log, dispatcher, table }: Pick<StoreComponents, 'commitLog' | 'dispatcher' | 'table'>,
  reader: RecordReader,
  repair: UnitRepair,
  limits: TransferLimits,
  queue: BatchQueue,
  offset: number,
  maxCount: number,
  maxBytes: number,
  filter?: MessageFilter,
): GetResult {
  const { minOffset, maxOffset } = queue;
  reader.begin();
  let count = 0;
  let bytes = 0;
  let skippedBytes = 0;
  let units = 0;
  let next = offset;
  let lastPhy = 0;
  let hasGap = false;
  let isDamaged = false;

  let status: GetStatus | undefined = outside(queue, offset);
  if (status === 'OFFSET_TOO_SMALL') next = minOffset;
  if (status === 'OFFSET_OVERFLOW_BADLY') next = maxOffset;

  if (status === undefined) {
    status = 'NO_MATCHED_MESSAGE';
    const byteLimit = Math.max(LEAST_BYTES, maxBytes);
    let isFull = false;
    const isSpent = filterBudget(filter);
    const { tagsCodes } = table.topic(queue.topic);

    /**
     * Where a unit ends that was skipped unread. Its count may be damaged, so the read continues there only if the next
     * unit begins there. For the same reason, the last unit of the queue is always read.
     */
    let skippedTo: number | undefined;

    /** @param isChecked the unit is known to be intact @returns false if the read is full, or the unit is in doubt */
    const take = (unit: BatchUnit, isChecked: boolean): boolean => {
      if (unit.base === skippedTo) next = skippedTo;
      skippedTo = undefined;

      const near = log.writtenEnd - unit.phy <= limits.memoryBytes;
      const most = near ? limits.maxTransferBytesOnMessageInMemory : limits.maxTransferBytesOnMessageInDisk;
      isFull = count > 0 && (count + unit.count > maxCount || bytes + unit.size > Math.min(byteLimit, most));
      isFull ||= units++ >= MAX_UNITS || isSpent(skippedBytes);
      if (isFull) return false;

      const follows = next === offset ? unit.base <= next && next < unit.base + unit.count : unit.base === next;
      if (!follows && !(isChecked && unit.base > next)) return false;
      const isRejected = filter?.matchesTags?.(unit.tagsCode) === false && tagsCodes.trusts(unit.tagsCode);
      if (isRejected && !isChecked && unit.base + unit.count < maxOffset) {
        skippedTo = unit.base + unit.count;
        skippedBytes += BATCH_UNIT_BYTES;
        return true;
      }

      // The next units are not known yet. If the previous record was close, the following ones probably are too.
      const distance = unit.phy - lastPhy;
      const isClose = lastPhy > 0 && distance > 0 && distance <= unit.size + MAX_SPAN_GAP_BYTES;
      const furtherCount = isClose ? Math.floor((maxCount - count) / unit.count) - 1 : 0;
      const spanEnd = unit.phy + unit.size + distance * Math.max(0, furtherCount);
      if (!reader.seekRecord(unit.phy, unit.size, spanEnd) || !describes(unit, reader)) return false;
      const tagsCode = filter?.matchesTags && dispatcher.tagsCodeOf(reader.bytes, reader.header);
      if (tagsCode !== undefined) tagsCodes.confirm(tagsCode);
      const isMatch = tagsCode === undefined || filter?.matchesTags?.(tagsCode);
      if (isMatch && filter?.matchesMessage?.(reader.bytes, reader.start) !== false) {
        reader.take(unit.size);
        count += unit.count;
        bytes += unit.size;
      } else {
        skippedBytes += skipCost(reader.bytesReadFor(unit.size, distance));
      }

      next = unit.base + unit.count;
      lastPhy = unit.phy;
      return true;
    };

    for (let index = queue.indexOf(offset); next < maxOffset && !isDamaged && units < MAX_UNITS; units++) {
      index = queue.from(index, (unit) => take(unit, false));
      if (isFull || next >= maxOffset) break;

      index = Math.min(index, queue.endIndex - 1);
      const verdict = repair.judgeBatch(queue, index);
      const unit = queue.unitAt(index++);
      if (verdict === 'retry') {
        index = queue.indexOf(next);
      } else if (verdict === 'serve') {
        isDamaged = unit === undefined || (!take(unit, true) && !isFull);
      } else if (verdict === 'wait') {
        isDamaged = true;
      } else {
        hasGap = true;
        status = 'MESSAGE_WAS_REMOVING';
        next = Math.max(next, queue.unitAt(index)?.base ?? maxOffset);
      }
    }

    if (count > 0) status = 'FOUND';
    else if (next === offset) status = 'DAMAGED';
  }

  const chunks = reader.finish();
  const suggestPullingFromSlave = count > 0 && log.writtenEnd - lastPhy > limits.memoryBytes;
  return {
    status,
    nextBeginOffset: next,
    minOffset,
    maxOffset,
    chunks,
    hasGap,
    count,
    bytes,
    skippedBytes,
    suggestPullingFromSlave,
  };
}

/** Adds to a load the records that fit into `room`, so that they are read in parallel. @throws NotCached */
export function addBatchesToLoad(
  load: NotCached,
  reader: RecordReader,
  queue: BatchQueue,
  offset: number,
  room: { readonly count: number; readonly bytes: number },
  filter: MessageFilter | undefined,
): void {
  let count = 0;
  let bytes = 0;
  let units = 0;
  queue.from(queue.indexOf(offset), (unit) => {
    if (filter?.matchesTags?.(unit.tagsCode) !== false) {
      reader.addToLoad(load, unit.phy, unit.size);
      count += unit.count;
      bytes += unit.size;
    }
    units++;
    // A filter of the content may reject any of these records.
    const hasRoom = filter?.matchesMessage !== undefined || (count < room.count && bytes < room.bytes);
    return hasRoom && !load.isFull && units < MAX_UNITS;
  });
}

function describes({ base, count }: BatchUnit, { bytes, header }: RecordReader): boolean {
  return header.queueOffset === base && messagesIn(bytes, header) === count;
}

function outside({ minOffset, maxOffset }: BatchQueue, offset: number): GetStatus | undefined {
  if (maxOffset === 0) return 'NO_MESSAGE_IN_QUEUE';
  if (offset < minOffset) return 'OFFSET_TOO_SMALL';
  if (offset === maxOffset) return 'OFFSET_OVERFLOW_ONE';
  return offset > maxOffset ? 'OFFSET_OVERFLOW_BADLY' : undefined;
}
