import type { Delivery } from '@batonmq/admin';
import { mapLimited } from '@batonmq/admin/internals';

interface Head {
  readonly message: Delivery;
  readonly rest: AsyncIterator<Delivery>;
}

/** Within a replica group, the log decides between messages of one millisecond. */
function isEarlier(one: Delivery, other: Delivery): boolean {
  if (one.storeTimestamp !== other.storeTimestamp) return one.storeTimestamp < other.storeTimestamp;
  return one.brokerName === other.brokerName
    ? one.physicalOffset < other.physicalOffset
    : one.brokerName < other.brokerName;
}

/** Merges queues by store time. So a key keeps its order even if it has changed its queue, as after an expansion. */
export async function* inStoreOrder(queues: readonly AsyncIterator<Delivery>[]): AsyncGenerator<Delivery> {
  /** The earliest is last. */
  const heads: Head[] = [];
  const advance = async (rest: AsyncIterator<Delivery>): Promise<void> => {
    const next = await rest.next();
    if (next.done === true) return;
    let low = 0;
    let high = heads.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (isEarlier(next.value, (heads[middle] as Head).message)) low = middle + 1;
      else high = middle;
    }
    heads.splice(low, 0, { message: next.value, rest });
  };

  await mapLimited(queues, advance);
  for (let head = heads.pop(); head !== undefined; head = heads.pop()) {
    yield head.message;
    await advance(head.rest);
  }
}
