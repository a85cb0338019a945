import type { Delivery } from '@batonmq/client/internals';
import { DLQ_PREFIX, RETRY_PREFIX, SCHEDULE_TOPIC, TIMER_TOPIC } from '@batonmq/message';
import { popRetryTopic } from '@batonmq/protocol';
import type { AdminApis } from '../admin-apis';
import type { BrokerLocation } from '../cluster';
import { isHeldFor, newestFirst } from '../held-messages';
import { isDenied } from '../errors';

/** A stored record of a message. */
export interface Copy extends Delivery {
  /** For a retry or a dead letter, `topic` is the original topic instead. */
  readonly storedIn: string;
  /** Of the master that has it. */
  readonly address: string;
}

/** Brokers end a query at either limit, and omit the older records. */
const MAX_RECORDS = 64;
const MAX_BYTES = 8 << 20;
const UNIT_MS: Readonly<Record<string, number>> = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** Finds the records that have a message's id. Every copy that brokers and clients make of a message keeps that id. */
export class Copies {
  /** Whether a query has reached a limit, so that a missing record proves nothing. */
  isTruncated = false;
  /** Whether this user may not read the system topics in which retries wait for their time. */
  areRetriesHidden = false;

  constructor(
    private readonly admin: Pick<AdminApis, 'messages' | 'brokers'>,
    private readonly masters: readonly BrokerLocation[],
    private readonly messageId: string,
  ) {}

  /** Newest first. */
  async in(topics: readonly string[]): Promise<Copy[]> {
    if (this.messageId === '') return [];
    const found = await Promise.all(this.masters.flatMap((master) => topics.map((topic) => this.at(master, topic))));
    return found.flat().sort(newestFirst);
  }

  /** The latest scheduled retry, retry or dead letter that a group has made of `original`. */
  async latestOf(group: string, original: Copy): Promise<Copy | undefined> {
    const pullRetries = RETRY_PREFIX + group;
    const popRetries = [popRetryTopic(original.topic, group, 1), popRetryTopic(original.topic, group, 2)];
    // Clients omit the namespace of the topic, and a forwarded message keeps the RETRY_TOPIC that it had.
    const origins = [
      original.topic,
      original.topic.replace(/^[^%]+%/, ''),
      original.properties.get('RETRY_TOPIC') ?? '',
    ];

    const isOfGroup = (copy: Copy): boolean => {
      // `%RETRY%a_b` serves both the group `a` that pops the topic `b`, and the group `a_b` that pulls.
      if (popRetries.includes(copy.storedIn)) return copy.properties.has('1ST_POP_TIME');
      const origin = copy.properties.get('RETRY_TOPIC');
      if (copy.storedIn === DLQ_PREFIX + group) return [undefined, ...origins, ...popRetries].includes(origin);
      return (
        origin !== undefined &&
        origins.includes(origin) &&
        (copy.storedIn === pullRetries || isHeldFor(copy, pullRetries))
      );
    };

    // The clocks of different brokers cannot be compared, so a copy at another one always counts.
    const isLater = (copy: Copy): boolean =>
      copy.brokerName !== original.brokerName || copy.physicalOffset >= original.physicalOffset;

    const scheduled = await this.in([SCHEDULE_TOPIC, TIMER_TOPIC]).catch((error: unknown) => {
      if (!isDenied(error)) throw error;
      this.areRetriesHidden = true;
      return [];
    });
    const found = [...scheduled, ...(await this.in([pullRetries, ...popRetries, DLQ_PREFIX + group]))].sort(
      newestFirst,
    );
    return found.find((copy) => isOfGroup(copy) && isLater(copy));
  }

  /** When a record of the timer topic or the schedule topic is due, in epoch ms. */
  async dueMsOf({ storedIn, properties, address, queueId, storeTimestamp }: Copy): Promise<number | undefined> {
    if (storedIn === TIMER_TOPIC) return Number(properties.get('TIMER_OUT_MS'));
    const levels = (await this.admin.brokers.config(address)).get('messageDelayLevel');
    const level = levels?.split(/\s+/)[queueId] ?? '';
    const unitMs = UNIT_MS[level.slice(-1)];
    return unitMs === undefined ? undefined : storeTimestamp + parseInt(level, 10) * unitMs;
  }

  private async at(master: BrokerLocation, storedIn: string): Promise<Copy[]> {
    const { messages } = this.admin;
    const { entries: found, isCut } = await messages.indexedAt(master, storedIn, this.messageId, { max: MAX_RECORDS });
    const bytes = found.reduce((sum, { body }) => sum + body.length, 0);
    this.isTruncated ||= isCut || found.length >= MAX_RECORDS || bytes >= MAX_BYTES;
    return found
      .filter(({ messageId }) => messageId === this.messageId)
      .map((message) => ({ ...message, storedIn, address: master.address }));
  }
}

export const isSameRecord = (one: Delivery | undefined, other: Delivery | undefined): boolean =>
  one?.brokerName === other?.brokerName && one?.physicalOffset === other?.physicalOffset;

export const follows = (copy: Copy, earlier: Copy): boolean =>
  copy.brokerName === earlier.brokerName && copy.physicalOffset > earlier.physicalOffset;
