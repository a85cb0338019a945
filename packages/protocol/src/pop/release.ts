import { decodeMessages } from '@batonmq/message';
import { RequestCode, ResponseCode, type OutgoingRequest, type RemotingCommand } from '@batonmq/remoting';
import { PopLiteMessage } from '../requests/lite';
import { ChangeMessageInvisibleTime, PopMessage } from '../requests/pop';
import { parsePopHandle } from './handle';
import { poppedLiteMessages } from './lite-messages';
import { withHandles } from './offset-info';
import { markedTopic } from './retry-topic';

/**
 * Makes the messages of a pop whose caller has gone visible again, without counting a delivery attempt. The protocol
 * cannot cancel one request on a shared connection. Does nothing for other requests and for responses without messages.
 * @param invoke sends a request to the master of `brokerName`
 * @throws what `invoke` throws; the messages then reappear after their invisible time
 */
export async function releasePopped(
  request: OutgoingRequest,
  response: RemotingCommand,
  brokerName: string,
  invoke: (request: OutgoingRequest) => Promise<unknown>,
): Promise<unknown> {
  const isLite = request.code === RequestCode.POP_LITE_MESSAGE;
  if (!isLite && request.code !== RequestCode.POP_MESSAGE) return;
  if (response.code !== ResponseCode.SUCCESS || !response.body) return;

  const { topic, consumerGroup } = (isLite ? PopLiteMessage : PopMessage).header.decode(request.header ?? {});
  const popped: readonly { handle: string; liteTopic?: string }[] = isLite
    ? poppedLiteMessages(response, brokerName)
    : withHandles(decodeMessages(response.body), PopMessage.response.header.of(response), brokerName);

  const releases = popped.flatMap(({ handle: extraInfo, liteTopic }) => {
    const handle = parsePopHandle(extraInfo);
    if (handle?.queueOffset === undefined) return [];
    return ChangeMessageInvisibleTime.request({
      consumerGroup,
      topic: markedTopic(topic, consumerGroup, handle.retry),
      queueId: handle.queueId,
      offset: handle.queueOffset,
      extraInfo,
      invisibleTime: 0,
      suspend: true,
      liteTopic,
    });
  });

  // Not awaited, which would keep the decoded messages in memory.
  return Promise.all(releases.map((release) => invoke(release)));
}
