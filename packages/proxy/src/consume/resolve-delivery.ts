import type { Host } from '@batonmq/host';
import { ORDERED } from '@batonmq/protocol';
import { clientKeyOf, type Call } from '../call';
import { StatusError } from '../errors';
import type { ProxySettings } from '../settings';
import type { Delivery } from './deliveries';
import type { ReceiptLookup } from './receipt-lookup';
import { endOf, readHandle, type ReceiptHandle } from './receipt-handle';
import { maxRenewAheadMs, type Renewals } from './renewals';

export interface ReceiptDeps {
  readonly host: Pick<Host, 'clock'>;
  readonly config: ProxySettings;
  readonly renewals: Renewals;
  readonly receiptLookup: Pick<ReceiptLookup, 'renewedHandle'>;
}

/** Proxies renew only deliveries that they popped with the default invisible time. */
export const mayBeRenewed = ({ invisibleTime }: ReceiptHandle, config: ProxySettings): boolean =>
  invisibleTime >= config.defaultInvisibleTimeMills;

/**
 * Resolves a client's receipt handle to the current one, since any proxy may have renewed it.
 * @throws StatusError INVALID_RECEIPT_HANDLE if it is malformed or expired
 */
export async function resolveDelivery(
  { host, config, renewals, receiptLookup }: ReceiptDeps,
  given: string,
  { group, topic }: Pick<Delivery, 'group' | 'topic'>,
  call: Call,
): Promise<Delivery> {
  const held = await renewals.current(clientKeyOf(call), given);
  const delivery = { group, topic, handle: held ?? readHandle(given) };
  // The broker tracks the invisible time of ordered batches itself.
  if (delivery.handle.reviveQueueId === ORDERED) return delivery;
  if (held !== undefined) return delivery;
  const leftMs = (): number => endOf(delivery.handle) - host.clock.wallMs();
  if (mayBeRenewed(delivery.handle, config) && leftMs() <= maxRenewAheadMs(config) + config.renewSchedulePeriodMillis) {
    delivery.handle = (await receiptLookup.renewedHandle(delivery, call)) ?? delivery.handle;
  }
  if (leftMs() >= 0) return delivery;
  throw new StatusError(
    'INVALID_RECEIPT_HANDLE',
    `receipt handle is expired: the invisible time of the message ended ${-leftMs()} ms ago`,
    {
      hint: 'use a longer invisible time, or extend it while processing',
    },
  );
}
