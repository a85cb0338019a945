import { isBlankUnit, isUnit, UNIT_BYTES, unitPhy, unitSize } from '../format/queue-unit';
import { BatchQueue } from '../queue/batch-queue';
import type { ConsumeQueue } from '../queue/consume-queue';
import type { UnitView } from '../queue/unit-view';

/** A call reads few units at first, because most queues have few in one part of the log. */
const FIRST_READ_UNITS = 64;
const MAX_READ_UNITS = 4096;

/**
 * Visits the next units of a queue, as long as their records start below `limit`. Invalid units are left out.
 * @throws HostError
 */
export type UnitCursor = (limit: number, visit: (phy: number, size: number) => void) => void;

/** A cursor over the units that the queue has now. A call without a unit to visit reads nothing. */
export function unitCursor(queue: ConsumeQueue | BatchQueue, view: UnitView): UnitCursor {
  return queue instanceof BatchQueue ? batchCursor(queue) : plainCursor(queue, view);
}

function plainCursor(queue: ConsumeQueue, view: UnitView): UnitCursor {
  const { maxOffset } = queue;
  let offset = queue.minOffset;
  let nextPhy = -1;
  return (limit, visit) => {
    for (let wanted = FIRST_READ_UNITS; offset < maxOffset && nextPhy < limit;) {
      const count = queue.view(offset, Math.min(wanted, maxOffset - offset), view);
      if (count === 0) offset = queue.nextFileOffset(offset);
      for (let i = 0, { units, at } = view; i < count; i++, offset++, at += UNIT_BYTES) {
        if (!isUnit(units, at) || isBlankUnit(units, at)) continue;
        nextPhy = unitPhy(units, at);
        if (nextPhy >= limit) return;
        visit(nextPhy, unitSize(units, at));
      }
      wanted = Math.min(2 * wanted, MAX_READ_UNITS);
    }
  };
}

/**
 * RocketMQ appends to a batch queue whatever offset a record has. A unit whose offsets the queue already had is left
 * out as well, because a search for an offset cannot find it.
 */
function batchCursor(queue: BatchQueue): UnitCursor {
  const { endIndex } = queue;
  let index = queue.firstIndex;
  let nextPhy = -1;
  let nextOffset = 0;
  return (limit, visit) => {
    while (index < endIndex && nextPhy < limit) {
      index = queue.from(index, ({ phy, size, base, count }) => {
        nextPhy = phy;
        if (phy >= limit) return false;
        if (base >= nextOffset) visit(phy, size);
        nextOffset = Math.max(nextOffset, base + count);
        return true;
      });
      if (nextPhy < limit) index++;
    }
  };
}
