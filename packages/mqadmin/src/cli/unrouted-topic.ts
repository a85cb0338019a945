import { ClientError, type Admin } from '@batonmq/admin';
import { unreadGroups } from '@batonmq/admin/internals';
import { codeOf } from '@batonmq/host';
import { lacks } from './absence';

/** A topic that exists only on replica groups that are down has no route, and must not be created elsewhere. */
export async function explainUnrouted(admin: Admin, topic: unknown, error: unknown): Promise<unknown> {
  if (codeOf(error) !== 'NO_ROUTE' || typeof topic !== 'string') return error;
  // If this fails too, the first error is the better one.
  const { missed } = await unreadGroups(admin, topic).catch(() => ({ missed: [] }));
  const isUnrouted = missed.length > 0 && (await lacks(admin.topics.route(topic).then(() => true)));
  if (!isUnrouted) return error;
  const text = `the running brokers do not have the topic ${topic}, but it may be on ${missed.join(', ')}: no master is registered`;
  return new ClientError('REQUEST_FAILED', text, { cause: error, hint: 'repeat the command when there is one' });
}
