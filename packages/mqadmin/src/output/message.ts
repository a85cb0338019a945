import type { Delivery } from '@batonmq/admin';
import { exactText, messageJson } from '@batonmq/admin/internals';
import { timeText, type Line, type View } from './view';

/** @param format default: text where the body is text, else hex */
export function bodyText(body: Buffer, format?: string): string {
  const wanted = format?.toLowerCase() ?? (exactText(body) === undefined ? 'hex' : 'utf-8');
  if (wanted === 'utf-8' || wanted === 'utf8') return body.toString('utf8');
  if (wanted === 'hex' || wanted === 'base64' || wanted === 'latin1' || wanted === 'ascii') {
    return body.toString(wanted);
  }
  return new TextDecoder(wanted).decode(body);
}

/** With RocketMQ's labels. */
function messageLines(message: Delivery, format?: string): Line[] {
  const line = (label: string, value: string | number): string => `${`${label}:`.padEnd(20)} ${value}`;
  return [
    line('Message ID', message.messageId),
    line('Topic', message.topic),
    line('Tags', `[${message.tags ?? 'null'}]`),
    line('Keys', `[${message.keys.join(' ') || 'null'}]`),
    line('Broker Name', message.brokerName),
    line('Queue ID', message.queueId),
    line('Queue Offset', message.queueOffset),
    line('CommitLog Offset', message.physicalOffset),
    line('Reconsume Times', message.reconsumeTimes),
    line('Born Timestamp', timeText(message.bornTimestamp)),
    line('Store Timestamp', timeText(message.storeTimestamp)),
    line('Born Host', message.bornHost),
    line('System Flag', message.sysFlag),
    line('Properties', JSON.stringify(Object.fromEntries(message.properties))),
    { prefix: line('Message Body', ''), body: bodyText(message.body, format) },
  ];
}

export const messagesView = (messages: readonly Delivery[], format?: string): View => ({
  json: messages.map((message) => messageJson(message)),
  lines: messages.flatMap((message, index) => [...(index > 0 ? [''] : []), ...messageLines(message, format)]),
});
