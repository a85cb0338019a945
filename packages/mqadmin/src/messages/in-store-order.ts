import type { Delivery } from '@batonmq/admin';
import { mapLimited } from '@batonmq/admin/internals';
import { firstIndex } from '@batonmq/host/internals';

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
    const place = firstIndex(heads.length, (index) => !isEarlier(next.value, (heads[index] as Head).message));
    heads.splice(place, 0, { message: next.value, rest });
  };

  await mapLimited(queues, advance);
  for (let head = heads.pop(); head !== undefined; head = heads.pop()) {
    yield head.message;
    await advance(head.rest);
  }
}
