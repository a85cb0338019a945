import { reservedHoursOf } from '@batonmq/broker-store/internals';
import { errorFields } from '@batonmq/host';
import { SharedTask } from '@batonmq/host/internals';
import { RESERVE_TIME, reserveHoursOf } from '@batonmq/protocol';
import type { ExpiredPrefix } from '../read/queues';
import type { WithClients } from '../steps/clients';
import type { KeptSwitch } from './kept-switch';

const HOUR_MS = 3_600_000;
/** More than a hundred thousand years. */
const MAX_HOURS = 1_000_000_000;

type Attributes = Readonly<Record<string, string>>;
type Deps = Pick<WithClients, 'host' | 'config' | 'store' | 'topics' | 'queues'>;

/** Why a kind of topic has no `reserve.time`; undefined if it can have one. */
function objectionTo(attributes: Attributes): string | undefined {
  if (attributes['message.type'] === 'LITE') return 'lite topics expire by lite.topic.expiration';
  if (attributes['cleanup.policy'] === 'COMPACTION') return 'a compacted topic keeps the last message of each key';
  return undefined;
}

/**
 * Applies RocketMQ's topic attribute `reserve.time`. Each replica hides the messages that are older, by moving the
 * start of their queues. If the time is longer than the broker's, `NeedSearch` reports the others as needed.
 */
export class TopicRetention {
  /** Undefined until the topics are loaded and looked at. */
  private known: Map<string, number> | undefined;
  private readonly refreshing = new SharedTask(() => this.findExpired());

  constructor(
    private readonly deps: Deps,
    private readonly keptSwitch: KeptSwitch,
  ) {
    const { topics, queues, store } = deps;
    topics.attributes.define(RESERVE_TIME, { min: -1, max: MAX_HOURS });
    topics.attributes.check((present, wanted) => this.objectionToChange(present, wanted));
    topics.table.onChange(({ key, value }) => {
      const hours = value && this.hoursIn(value.attributes);
      if (this.known === undefined || hours === this.known.get(key)) return;
      if (hours === undefined) this.known.delete(key);
      else this.known.set(key, hours);
      queues.setExpired(key, undefined);
      void this.refresh();
    });
    topics.onDeleted((topic) => queues.setExpired(topic, undefined));
    keptSwitch.onChange(() => void this.refresh());
    // oxlint-disable-next-line batonmq/no-own-recovery -- the offsets are found again from the queues
    store.onTruncate(() => void this.refresh());
  }

  /** The topics that have the attribute, with its hours, whether or not it applies. */
  get topics(): ReadonlyMap<string, number> {
    if (this.known !== undefined) return this.known;
    this.known = new Map();
    for (const [name, { attributes }] of this.deps.topics.confirmed) {
      const hours = this.hoursIn(attributes);
      if (hours !== undefined) this.known.set(name, hours);
    }
    return this.known;
  }

  /** Undefined if the broker's retention applies. */
  hoursOf(topic: string): number | undefined {
    return this.keptSwitch.isOn ? this.topics.get(topic) : undefined;
  }

  /** Whether a topic keeps its messages for longer than the broker does. */
  isLonger(topic: string): boolean {
    return (this.hoursOf(topic) ?? 0) > reservedHoursOf(this.deps.config);
  }

  get hasLonger(): boolean {
    return this.keptSwitch.isOn && this.topics.keys().some((topic) => this.isLonger(topic));
  }

  /** Hides what has expired by now. Never rejects. */
  refresh(): Promise<void> {
    return this.refreshing.run();
  }

  private hoursIn(attributes: Attributes): number | undefined {
    return objectionTo(attributes) === undefined ? reserveHoursOf(attributes) : undefined;
  }

  /** A value that a topic has already, such as one from RocketMQ, does not keep it from being changed otherwise. */
  private objectionToChange(present: Attributes | undefined, wanted: Attributes): string | undefined {
    const hours = reserveHoursOf(wanted);
    const isUnchanged = hours === reserveHoursOf(present) && objectionTo(wanted) === objectionTo(present ?? {});
    if (hours === undefined || isUnchanged) return undefined;
    const { queues, config } = this.deps;
    const reason = queues.hasBucket
      ? 'with tiered storage, all topics stay in the bucket for tieredStoreFileReservedTime'
      : this.keptSwitch.isOn
        ? objectionTo(wanted)
        : `${config.brokerName} does not keep files yet; mqadmin keepFiles turns that on`;
    return reason && `${RESERVE_TIME} would have no effect: ${reason}`;
  }

  private async findExpired(): Promise<void> {
    const { queues, host } = this.deps;
    for (const topic of [...this.topics.keys()]) {
      const hours = this.hoursOf(topic);
      try {
        const prefix = hours === undefined ? undefined : await this.prefixOf(topic, hours);
        if (hours === this.hoursOf(topic)) queues.setExpired(topic, prefix);
      } catch (error) {
        host.log.warn({ topic, ...errorFields(error) }, 'cannot tell which messages of a topic have expired');
      }
    }
  }

  /** Undefined if the topic was deleted meanwhile. */
  private async prefixOf(topic: string, hours: number): Promise<ExpiredPrefix | undefined> {
    const { store, topics, queues } = this.deps;
    const deletedAt = topics.deletedAt(topic);
    const { readQueueNums = 0, writeQueueNums = 0 } = topics.get(topic) ?? {};
    const storedBeforeMs = store.expiryClock.nowMs() - hours * HOUR_MS;
    const firstOffsets: number[] = [];
    while (firstOffsets.length < Math.max(readQueueNums, writeQueueNums, store.queueCountOf(topic))) {
      firstOffsets.push(await queues.firstStoredSince(topic, firstOffsets.length, storedBeforeMs));
    }
    return topics.deletedAt(topic) === deletedAt ? { storedBeforeMs, firstOffsets } : undefined;
  }
}
