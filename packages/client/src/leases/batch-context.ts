import type { StandardSchemaV1 } from '@standard-schema/spec';
import { FailedMessages } from '../consumer/failed-messages';
import { callSettingsOf, type CallSettings, type HandlerContext } from '../consumer/handler-call';
import type { ConsumerOptions } from '../consumer/options';
import type { Delivery } from '../message/received';
import type { Session } from '../session/session';
import type { LeaseSettings } from './lease';
import type { LeaseOptions } from './options';
import { Receipts, type Receipt } from './receipts';

/** What all batches of a consumer have in common. */
export interface BatchContext extends LeaseSettings {
  readonly failures: FailedMessages;
  readonly calls: CallSettings;
  readonly handler: (message: Delivery, context: HandlerContext) => unknown;
  readonly schema: StandardSchemaV1 | undefined;
  readonly group: string;
  readonly topic: string;
  readonly maxRetries: number;
  /** True for lite topics, of which no two handlers may overlap. */
  readonly isOrdered: boolean;
  readonly acknowledge: (receipt: Receipt) => Promise<void>;
}

type Options = LeaseOptions<unknown> &
  Pick<ConsumerOptions, 'group' | 'retryDelayMs'> & { readonly topic: string; readonly ordered: boolean };

export function batchContextOf(session: Session, options: Options, handler: BatchContext['handler']): BatchContext {
  const { group, topic, schema, invisibleMs = 10_000, maxRetries = 16 } = options;
  const receipts = new Receipts(session, options);
  return {
    session,
    receipts,
    invisibleMs,
    failures: new FailedMessages(session, { ...options, maxRetries }),
    calls: callSettingsOf(session, options),
    handler,
    schema,
    group,
    topic,
    maxRetries,
    isOrdered: options.ordered,
    acknowledge: (receipt) => receipts.acknowledge(receipt.brokerName, [receipt]),
  };
}
