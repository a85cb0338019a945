import type { MessageInput } from '@batonmq/broker-store';
import type { StoredMessage } from '@batonmq/message';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import type { Charges } from '../limits/table-limits';

/**
 * Builds the copy of a dead letter that its group receives when it pops the topic.
 * @throws RequestRejected if the group would not receive it
 */
export type PopRedrive = (
  letter: StoredMessage,
  reader: { readonly topic: string; readonly group: string },
  charges: Charges,
) => MessageInput;

/** @throws RequestRejected if the broker lacks the pop capability */
export function popRedriveOf({ popRedrive }: { readonly popRedrive: PopRedrive | undefined }): PopRedrive {
  if (popRedrive === undefined) throw new RequestRejected(ResponseCode.SYSTEM_ERROR, 'this broker serves no pops');
  return popRedrive;
}
