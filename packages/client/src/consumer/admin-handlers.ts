import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { decodeLazily, type Buffered } from '../message/buffered';
import type { Session } from '../session/session';
import type { AssignedQueues } from './assigned-queues';
import { reasonOf } from './failed-messages';
import { keyOf } from './message-queue';

const { ConsumeMessageDirectly, GetConsumerRunningInfo, GetConsumerStatusFromClient, ResetConsumerClientOffset } =
  Requests;

/**
 * Handles admin requests relayed by brokers: `mqadmin consumerStatus`, `queryMsgById -g -d` (broker.md 10).
 * @param consume runs the message handler of a push consumer, and rejects if it throws
 */
export function registerAdminHandlers(
  session: Session,
  assigned: AssignedQueues,
  consume?: (message: Buffered) => Promise<void>,
): void {
  const { remoting } = session;
  const { clock, compression } = session.host;
  const properties = {
    PROP_CLIENT_VERSION: 'batonmq',
    PROP_CONSUME_TYPE: assigned.data.consumeType,
    PROP_CONSUMER_START_TIMESTAMP: String(clock.wallMs()),
    PROP_NAMESERVER_ADDR: session.nameServers.all.join(';'),
  };

  remoting.handle(GetConsumerRunningInfo, () => {
    const mqTable = new Map(assigned.readers.map((reader) => [reader.queue, reader.state()]));
    // If one of these queues stalls, the message at its offset need not be the cause.
    const inBatch = assigned.readers.filter(({ isInBatch }) => isInBatch).map(({ queue }) => keyOf(queue));
    const batches = inBatch.length > 0 ? { PROP_QUEUES_IN_BATCH: inBatch.join(',') } : undefined;
    return GetConsumerRunningInfo.reply(
      {},
      {
        properties: { ...properties, ...batches },
        subscriptionSet: assigned.data.subscriptionDataSet,
        mqTable,
        mqPopTable: {},
        statusTable: {},
      },
    );
  });

  remoting.handle(GetConsumerStatusFromClient, ({ header }) => {
    const readers = assigned.readers.filter(({ queue }) => queue.topic === header.topic);
    const messageQueueTable = new Map(readers.map((reader) => [reader.queue, reader.state().commitOffset]));
    return GetConsumerStatusFromClient.reply({}, { messageQueueTable });
  });

  remoting.handle(ResetConsumerClientOffset, ({ body }) => {
    for (const [queue, offset] of body.offsetTable) {
      assigned.readerOf(queue)?.followReset(offset);
    }
    return undefined;
  });

  if (consume === undefined) return;
  remoting.handle(ConsumeMessageDirectly, async ({ header, body }) => {
    const message = [...decodeLazily(body, header.brokerName ?? '', compression)].find((one) => one !== undefined);
    if (message === undefined) return { code: ResponseCode.SYSTEM_ERROR, remark: 'the request has no message' };
    const startMs = clock.monotonicMs();
    const remark = await consume(message).then(() => undefined, reasonOf);
    const consumeResult = remark === undefined ? 'CR_SUCCESS' : 'CR_THROW_EXCEPTION';
    const spentTimeMills = Math.round(clock.monotonicMs() - startMs);
    return ConsumeMessageDirectly.reply({}, { autoCommit: true, order: false, consumeResult, remark, spentTimeMills });
  });
}
