import { AckWaiter } from '../write/ack-waiter';
import { BrokerProperties } from '../write/broker-properties';
import { InternalProducer } from '../write/internal-producer';
import { PutHooks } from '../write/put-hooks';
import { waitForFlush } from '../write/wait-for-flush';
import type { WithMetadata } from './metadata';

/** The path on which messages are stored and acknowledged. */
export interface WithWrites extends WithMetadata {
  /** Decides whether writes are accepted and when they are acknowledged. */
  readonly acks: AckWaiter;
  /** Hooks that validate or redirect a message before it is stored. */
  readonly putHooks: PutHooks;
  readonly brokerProperties: BrokerProperties;
  /** Stores messages that the broker itself produces. */
  readonly internalProducer: InternalProducer;
}

export function addWrites(earlier: WithMetadata): WithWrites {
  const { host, config, store, group } = earlier;
  const acks = new AckWaiter({
    canAccept: () => group.canAccept(),
    cutOffReason: () => group.cutOffReason?.(),
    timeoutReason: () => group.timeoutReason?.(),
    waitForFlush: (endOffset, done) => waitForFlush(earlier, endOffset, done),
    onReplicated: (endOffset, done) => group.onReplicated(endOffset, done),
  });

  const putHooks = new PutHooks();
  const brokerProperties = new BrokerProperties(config, host);
  const internalProducer = new InternalProducer({ store, acks, putHooks, brokerProperties });
  return { ...earlier, acks, putHooks, brokerProperties, internalProducer };
}
