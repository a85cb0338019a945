import { RequestCode, int32, text } from '@batonmq/remoting';
import * as v from 'valibot';
import { jsonBody } from '../bodies/codecs';
import { object } from '../bodies/schemas';
import { defineRequest } from '../define-request';
import { onGroup } from '../permissions';

/** The most letters that one {@link RequeueDeadLetters} may name. */
export const MAX_REQUEUED_LETTERS = 1024;

const queueOffset = v.pipe(v.number(), v.safeInteger(), v.minValue(0));

/**
 * BatonMQ extension: appends dead letters of a group to their queue again, in the order of `queueOffsets`, so that the
 * offset of the handled letters can pass the originals. A copy keeps the time at which the letter was first stored. The
 * response waits for the replicas. It is QUERY_NOT_FOUND if a letter is not in the broker's own log.
 */
export const RequeueDeadLetters = defineRequest({
  code: RequestCode.REQUEUE_DEAD_LETTERS,
  kind: 'control',
  header: { group: text(), queueId: int32() },
  body: jsonBody(object({ queueOffsets: v.pipe(v.array(queueOffset), v.maxLength(MAX_REQUEUED_LETTERS)) })),
  servedBy: 'master',
  retry: 'at-least-once',
  permissions: [onGroup('group', 'Update')],
});
