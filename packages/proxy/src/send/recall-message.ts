import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import type { Call } from '../call';
import type { Brokers } from '../cluster/brokers';
import { OK, StatusError, brokerError } from '../errors';
import { topicName } from '../names';
import type { RecallMessageRequest } from '../proto/messaging.gen';

/** Handles RecallMessage, which cancels a delayed message before delivery. */
export class RecallMessage {
  constructor(private readonly brokers: Pick<Brokers, 'invoke'>) {}

  readonly respond = async ({ topic, recallHandle }: RecallMessageRequest, call: Call): Promise<object> => {
    const name = topicName(topic);
    const request = Requests.RecallMessage.request({ producerGroup: name, topic: name, recallHandle });
    const response = await this.brokers.invoke(brokerIn(recallHandle), request, call);
    if (response.code === ResponseCode.SUCCESS) {
      return { status: OK, messageId: Requests.RecallMessage.response.header.of(response).msgId };
    }
    if (response.code !== ResponseCode.ILLEGAL_OPERATION) throw brokerError(response, `a recall from ${name}`);
    throw new StatusError('PRECONDITION_FAILED', `the message cannot be recalled: ${response.remark ?? ''}`);
  };
}

/** The handle is base64url of `v1 topic brokerName deliverMs messageId` (broker.md 12.4). */
function brokerIn(recallHandle: string): string {
  const [version, , brokerName, deliverMs] = Buffer.from(recallHandle, 'base64url').toString('utf8').split(' ');
  if (version === 'v1' && brokerName !== undefined && deliverMs !== undefined) return brokerName;
  throw new StatusError('BAD_REQUEST', 'invalid recall handle', { hint: 'use the handle from the send receipt' });
}
