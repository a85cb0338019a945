import type { Host } from '@batonmq/host';
import { clientKeyOf, type Call } from '../call';
import type { Sessions } from '../clients/sessions';
import type { MetadataCache } from '../cluster/metadata-cache';
import { backoffAfter } from '../cluster/group-settings';
import { OK, statusOf } from '../errors';
import { groupName, topicName } from '../names';
import { ClientType, type ChangeInvisibleDurationRequest } from '../proto/messaging.gen';
import type { ProxySettings } from '../settings';
import { millisOf } from '../time';
import type { Deliveries } from './deliveries';
import { resolveDelivery, type ReceiptDeps } from './resolve-delivery';
import { writeHandle } from './receipt-handle';
import { checkInvisibleTime } from './invisible-time';

interface ChangeDeps extends ReceiptDeps {
  readonly host: Pick<Host, 'clock'>;
  readonly config: ProxySettings;
  readonly deliveries: Deliveries;
  readonly sessions: Pick<Sessions, 'of'>;
  readonly metadataCache: Pick<MetadataCache, 'group'>;
}

/** A shorter duration from a push consumer means that it does not know its group's retry policy. */
const NO_PAUSE_MS = 1000;

/** Handles ChangeInvisibleDuration and stops auto-renewal. Push consumers use it to schedule a retry. */
export class ChangeInvisibleDuration {
  constructor(private readonly deps: ChangeDeps) {}

  readonly respond = async (request: ChangeInvisibleDurationRequest, call: Call): Promise<object> => {
    const given = request.receiptHandle;
    try {
      return { status: OK, receiptHandle: await this.change(request, call) };
    } catch (error) {
      // With the old handle the client can still acknowledge.
      return { status: statusOf(error), receiptHandle: given };
    }
  };

  private async change(request: ChangeInvisibleDurationRequest, call: Call): Promise<string> {
    const { config, deliveries, renewals } = this.deps;
    const group = groupName(request.group);
    const topic = topicName(request.topic);
    const invisibleMs = millisOf(request.invisibleDuration) ?? 0;
    checkInvisibleTime(invisibleMs, 0, config.maxInvisibleTimeMills);
    const given = request.receiptHandle;
    const delivery = await resolveDelivery(this.deps, given, { group, topic }, call);
    const suspend = request.suspend === true;
    const pauseMs = suspend
      ? invisibleMs
      : await this.pauseFor(group, topic, invisibleMs, call, renewals.attempt(clientKeyOf(call), given));
    const changed = await deliveries.changeInvisibleTime(delivery, pauseMs, call, suspend);
    renewals.forget(clientKeyOf(call), given);
    return writeHandle(changed);
  }

  /** For a push consumer this call is a nack, so the group's retry policy determines the delay. */
  private async pauseFor(
    group: string,
    topic: string,
    requestedMs: number,
    call: Call,
    attempt: number | undefined,
  ): Promise<number> {
    const isPush = this.deps.sessions.of(clientKeyOf(call))?.settings.clientType === ClientType.PUSH_CONSUMER;
    if (!isPush || attempt === undefined || requestedMs >= NO_PAUSE_MS) return requestedMs;
    return backoffAfter((await this.deps.metadataCache.group(group, topic)).retry, attempt);
  }
}
