import type { QueueProgress } from '../../groups';
import { queueKey } from '../../queue-waits';
import type { GroupMember } from '../../views/group-detail';
import { shortList } from '../short-list';
import type { GroupSnapshot } from '../snapshot';

/** A client chooses its id, so one that could be any text is not shown. */
const PLAIN_ID = /^[\w@.:#%|-]{1,128}$/;

const nameOf = ({ clientId, clientAddr }: GroupMember): string => (PLAIN_ID.test(clientId) ? clientId : clientAddr);

/**
 * Names the members that read these queues. A frozen member cannot say which queues it holds, so the members that do
 * not respond are named for a queue that no other one holds. Pop consumers hold no queues, and all of them are named.
 */
export function readersOf({ members = [] }: GroupSnapshot, queues: readonly QueueProgress[]): string {
  const wanted = new Set(queues.map(queueKey));
  const owners = members.filter((member) => member.queues.some((queue) => wanted.has(queueKey(queue))));
  const owned = new Set(owners.flatMap((member) => member.queues.map(queueKey)));
  const hasUnowned = !wanted.isSubsetOf(owned);
  const silent = hasUnowned ? members.filter(({ problem }) => problem !== undefined) : [];
  const suspects = [...silent, ...owners];
  return shortList((suspects.length > 0 ? suspects : members).map(nameOf)) || '?';
}
