import { sendRequests, replyRequests, variantOf } from '@batonmq/protocol';
import type { RemotingCommand } from '@batonmq/remoting';
import { PROPERTY, RETRY_PREFIX, LMQ_PREFIX, listedLmqNames } from '@batonmq/message';

const WITH_PROPERTIES = [...sendRequests, ...replyRequests];
const KEY = `${PROPERTY.lmqNames}\u0001`;

/** The LMQs that a send is dispatched to besides its topic (store-format.md 2.8); usually undefined. */
export function lmqNamesOf(request: RemotingCommand): string[] | undefined {
  const fields = variantOf(WITH_PROPERTIES, request.code)?.header;
  if (fields === undefined) return undefined;
  const properties = fields.field(request, 'properties');
  // A message sent back for retry still has the property but is not dispatched to the LMQs again.
  if (!properties?.includes(KEY) || fields.field(request, 'topic')?.startsWith(RETRY_PREFIX)) return undefined;
  return listedLmqNames(properties).filter((name) => name.startsWith(LMQ_PREFIX));
}
