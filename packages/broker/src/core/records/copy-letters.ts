import { textOf } from '@batonmq/host';
import { yieldToEventLoop } from '@batonmq/host/internals';
import type { StoredMessage } from '@batonmq/message';
import { RequestRejected, ResponseCode, type Response } from '@batonmq/remoting';
import type { BrokerCore } from '../core';

const READ_LETTERS = 64;

/** Some letters of a dead-letter queue. */
interface Letters {
  readonly topic: string;
  readonly queueId: number;
  readonly queueOffsets: readonly number[];
}

/**
 * Stores a copy of each letter, in their order, and waits for all copies. It stops at one that is rejected at once, so
 * that later letters do not overtake it.
 * @param copy gets a letter and its index in `queueOffsets`
 * @returns the first failure, which is QUERY_NOT_FOUND for a letter that is neither in the log nor kept
 * @throws RequestRejected if the role or the topic changes meanwhile; what `copy` throws
 */
export async function copyLetters(
  { queues, topics, role, host }: Pick<BrokerCore, 'queues' | 'topics' | 'role' | 'host'>,
  { topic, queueId, queueOffsets }: Letters,
  copy: (letter: StoredMessage, index: number) => Promise<Response>,
): Promise<Response> {
  const { epoch } = role;
  const deletedAt = topics.deletedAt(topic);
  const checkUnchanged = (): void => {
    if (!role.isMaster || role.epoch !== epoch) {
      throw new RequestRejected(ResponseCode.SERVICE_NOT_AVAILABLE, 'this broker is not the master');
    }
    if (topics.get(topic) === undefined || topics.deletedAt(topic) !== deletedAt) {
      throw new RequestRejected(ResponseCode.TOPIC_NOT_EXIST, `there is no topic ${topic}`);
    }
  };
  checkUnchanged();

  const responses: Promise<Response>[] = [];
  while (responses.length < queueOffsets.length) {
    const first = queueOffsets[responses.length] as number;
    const { records } = await queues.complete(() => queues.readRecords(topic, queueId, first, READ_LETTERS));
    if (records[0]?.queueOffset !== first) {
      await Promise.all(responses);
      checkUnchanged();
      return { code: ResponseCode.QUERY_NOT_FOUND, remark: `the log has no letter at offset ${first} of ${topic}` };
    }
    for (const letter of records) {
      if (letter.queueOffset !== queueOffsets[responses.length]) continue;
      checkUnchanged();
      const response = copy(letter, responses.length);
      responses.push(response.catch(failure));
      const early = await ifSettled(response);
      if (early !== undefined && isFailure(early)) return early;
    }
    await yieldToEventLoop(host.timers);
  }
  return (await Promise.all(responses)).find(isFailure) ?? { code: ResponseCode.SUCCESS };
}

const ifSettled = <T>(promise: Promise<T>): Promise<T | void> => Promise.race([promise, Promise.resolve()]);

const isFailure = ({ code }: Response): boolean => code !== ResponseCode.SUCCESS;

/** A copy is awaited only at the end, and must not reject before that. */
const failure = (error: unknown): Response => ({ code: ResponseCode.SYSTEM_ERROR, remark: textOf(error) });
