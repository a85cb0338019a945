import type { BatchQueue } from '../queue/batch-queue';
import type { StoreComponents } from '../store/store-components';
import type { TransferLimits } from './get-messages';
import type { GetResult, GetStatus, MessageFilter } from './get-result';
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
  { commitLog: log, damage }: Pick<StoreComponents, 'commitLog' | 'damage'>,
  reader: RecordReader,
  limits: TransferLimits,
  queue: BatchQueue,
  offset: number,
  maxCount: number,
  maxBytes: number,
  filter?: MessageFilter,
): GetResult {
  const { minOffset, maxOffset } = queue;
  reader.begin();
  let [count, bytes, units, next, lastPhy] = [0, 0, 0, offset, 0];
  let [hasGap, isDamaged] = [false, false];
  let status: GetStatus | undefined = outside(queue, offset);
  if (status === 'OFFSET_TOO_SMALL') next = minOffset;
  if (status === 'OFFSET_OVERFLOW_BADLY') next = maxOffset;
  if (status === undefined) {
    status = 'NO_MATCHED_MESSAGE';
    const byteLimit = Math.max(LEAST_BYTES, maxBytes);
    queue.from(offset, (unit) => {
      if (units++ >= MAX_UNITS || (count > 0 && (count + unit.count > maxCount || bytes + unit.size > byteLimit)))
        return false;
      const near = log.writtenEnd - unit.phy <= limits.memoryBytes;
      const most = near ? limits.maxTransferBytesOnMessageInMemory : limits.maxTransferBytesOnMessageInDisk;
      if (count > 0 && bytes + unit.size > most) return false;
      const matches = filter?.matchesTags?.(unit.tagsCode) !== false;
      const isRecord = matches && reader.seekRecord(unit.phy, unit.size);
      isDamaged = matches && !isRecord && damage.checkAround(unit.phy) !== undefined;
      if (isDamaged) return false;
      next = unit.base + unit.count;
      lastPhy = unit.phy;
      if (!matches) return true;
      if (!isRecord) {
        hasGap = true;
        if (count === 0) status = 'MESSAGE_WAS_REMOVING';
        return true;
      }
      if (filter?.matchesMessage !== undefined && !filter.matchesMessage(reader.bytes, reader.start)) return true;
      reader.take(unit.size);
      count += unit.count;
      bytes += unit.size;
      return true;
    });
    if (count > 0) status = 'FOUND';
    else if (next === offset) status = isDamaged ? 'DAMAGED' : 'OFFSET_FOUND_NULL';
  }
  const messages = reader.finish();
  const suggestPullingFromSlave = count > 0 && log.writtenEnd - lastPhy > limits.memoryBytes;
  return {
    status,
    nextBeginOffset: next,
    minOffset,
    maxOffset,
    messages,
    hasGap,
    count,
    bytes,
    suggestPullingFromSlave,
  };
}

function outside({ minOffset, maxOffset }: BatchQueue, offset: number): GetStatus | undefined {
  if (maxOffset === 0) return 'NO_MESSAGE_IN_QUEUE';
  if (offset < minOffset) return 'OFFSET_TOO_SMALL';
  if (offset === maxOffset) return 'OFFSET_OVERFLOW_ONE';
  return offset > maxOffset ? 'OFFSET_OVERFLOW_BADLY' : undefined;
}
