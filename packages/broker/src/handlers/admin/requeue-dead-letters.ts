import { textOf } from '@batonmq/host';
import { yieldToEventLoop } from '@batonmq/host/internals';
import { DLQ_PREFIX } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { RequestRejected, ResponseCode, type Response } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import { appendAgain } from '../../core/records/dead-letter-copy';
import { readQueue } from '../../state/log-reader';

/** REQUEUE_DEAD_LETTERS. Copies may use the disk's reserve, so a discard works while sends are rejected. */
export function routeRequeueDeadLetters(core: BrokerCore): void {
  core.requests.handle(Requests.RequeueDeadLetters, ({ header, body, request }) =>
    core.budgets.holding(request, () => requeue(core, DLQ_PREFIX + header.group, header.queueId, body.queueOffsets)),
  );
}

async function requeue(
  core: BrokerCore,
  topic: string,
  queueId: number,
  offsets: readonly number[],
): Promise<Response> {
  const { store, topics, role, host, internalProducer } = core;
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
  for (let index = 0; index < offsets.length;) {
    const first = offsets[index] as number;
    const { records } = await store.reads.complete(() => readQueue(store, topic, queueId, first));
    checkUnchanged();
    if (records[0]?.queueOffset !== first) {
      await Promise.all(responses);
      return { code: ResponseCode.QUERY_NOT_FOUND, remark: `the log has no letter at offset ${first} of ${topic}` };
    }
    for (const letter of records) {
      if (letter.queueOffset !== offsets[index]) continue;
      responses.push(appendAgain(internalProducer, letter).catch(failure));
      index++;
    }
    await yieldToEventLoop(host.timers);
  }
  return (
    (await Promise.all(responses)).find(({ code }) => code !== ResponseCode.SUCCESS) ?? { code: ResponseCode.SUCCESS }
  );
}

/** A copy is awaited only at the end, and must not reject before that. */
const failure = (error: unknown): Response => ({ code: ResponseCode.SYSTEM_ERROR, remark: textOf(error) });
