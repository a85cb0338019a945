import { DLQ_PREFIX } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { RequestRejected, ResponseCode, type Incoming, type Response } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import { copyLetters } from '../../core/records/copy-letters';
import { appendAgain } from '../../core/records/dead-letter-copy';
import { popRedriveOf } from '../../core/write/pop-redrive';
import { failedCopyOf, writableRetryTopic } from '../send/retries';

/**
 * REQUEUE_DEAD_LETTERS and REDRIVE_DEAD_LETTERS. Copies may use the disk's reserve, so both work while sends are
 * rejected.
 */
export function routeDeadLetterRequests(core: BrokerCore): void {
  const { requests, budgets, internalProducer } = core;
  requests.handle(Requests.RequeueDeadLetters, ({ header: { group, queueId }, body: { queueOffsets }, request }) => {
    const letters = { topic: DLQ_PREFIX + group, queueId, queueOffsets };
    return budgets.holding(request, () => copyLetters(core, letters, (one) => appendAgain(internalProducer, one)));
  });
  requests.handle(Requests.RedriveDeadLetters, (incoming) =>
    budgets.holding(incoming.request, () => redrive(core, incoming)),
  );
}

/** Unlike a message that a consumer sends back, a letter waits for no delay level, which would store it twice. */
function redrive(
  core: BrokerCore,
  { header: { group, topic, queueId }, body: { letters }, request }: Incoming<typeof Requests.RedriveDeadLetters>,
): Promise<Response> {
  if (topic !== DLQ_PREFIX + group) {
    throw new RequestRejected(ResponseCode.INVALID_PARAMETER, `expected ${DLQ_PREFIX}${group}, found ${topic}`);
  }
  const charges = core.limits.of(request);
  const queueOffsets = letters.map(({ queueOffset }) => queueOffset);
  return copyLetters(core, { topic, queueId, queueOffsets }, (letter, index) => {
    const popTopic = letters[index]?.popTopic;
    const copy =
      popTopic === undefined
        ? failedCopyOf(letter, writableRetryTopic(core.topics, group, 1, charges))
        : popRedriveOf(core)(letter, { topic: popTopic, group }, charges);
    core.budgets.copied(request, letter.totalSize);
    return core.internalProducer.put(copy);
  });
}
