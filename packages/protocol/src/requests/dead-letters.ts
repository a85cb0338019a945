import { RequestCode, int32, text } from '@batonmq/remoting';
import * as v from 'valibot';
import { jsonBody } from '../bodies/codecs';
import { object, string } from '../bodies/schemas';
import { defineRequest } from '../define-request';
import { onGroup, onTopic } from '../permissions';

/** The most letters that one request may name. */
export const MAX_LETTERS_PER_REQUEST = 1024;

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
  body: jsonBody(object({ queueOffsets: v.pipe(v.array(queueOffset), v.maxLength(MAX_LETTERS_PER_REQUEST)) })),
  servedBy: 'master',
  retry: 'at-least-once',
  permissions: [onGroup('group', 'Update')],
});

const redrivenLetter = object({ queueOffset, popTopic: v.optional(string) });

/**
 * BatonMQ extension: copies dead letters to the retries of their group, in the order of `letters`. A letter with a
 * `popTopic` returns to the group's pops of that topic, and any other to its push consumers. That of a lite group
 * returns to its lite topic. The response is as that of {@link RequeueDeadLetters}.
 */
export const RedriveDeadLetters = defineRequest({
  code: RequestCode.REDRIVE_DEAD_LETTERS,
  kind: 'control',
  /** `topic` must be the group's dead-letter topic. It is named for access control. */
  header: { group: text(), topic: text(), queueId: int32() },
  body: jsonBody(object({ letters: v.pipe(v.array(redrivenLetter), v.maxLength(MAX_LETTERS_PER_REQUEST)) })),
  servedBy: 'master',
  retry: 'at-least-once',
  permissions: [onGroup('group', 'Update'), onTopic('topic', 'Sub')],
});
