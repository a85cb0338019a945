import {
  DLQ_PREFIX,
  pair,
  PROPERTY,
  propertyOf,
  RETRY_PREFIX,
  withoutProperty,
  appendProperties,
  TRANS_CHECK_MAX_TIME_TOPIC,
  HALF_TOPIC,
  LITE_PREFIX,
  SCHEDULE_TOPIC,
  SYSTEM_PREFIX,
  splitLmqNames,
} from '@batonmq/message';
import type { LmqIndex } from './lmq-index';
import { isLmqName } from './lmq-name';

/** Property that lists the LMQs of a message, separated by commas. */
export const LMQ_NAMES = PROPERTY.lmqNames;
/** Property that lists the message's offset in each of its LMQs, separated by commas. */
export const LMQ_OFFSETS = PROPERTY.lmqOffsets;

/** The properties to store for a message, and the LMQs to dispatch it to. */
export interface LmqPlan {
  readonly properties: string;
  readonly names: readonly string[];
  /** The message's offset in each of them. */
  readonly offsets: readonly number[];
}

/**
 * Dispatches a message of a normal topic to the light message queues (LMQs) listed in its properties.
 * @source LmqDispatch, MultiDispatchUtils
 */
export class LmqDispatch {
  /**
   * @param isEnabled whether properties can name LMQs. An offset that is assigned but never dispatched would stay in
   * memory
   */
  constructor(
    private readonly index: LmqIndex,
    private readonly isEnabled: boolean,
  ) {}

  /**
   * Assigns LMQ offsets. Drops offsets supplied by the producer, because invalid ones block dispatch on RocketMQ
   * brokers (`poison-dispatch`). Also drops invalid and duplicate names.
   * @param lmq see `MessageInput.lmq`
   * @returns undefined if the message has no LMQ properties
   */
  plan(topic: string, properties: string, lmq?: string): LmqPlan | undefined {
    if (lmq === undefined && !properties.includes('INNER_MULTI_')) return undefined;
    const text = withoutProperty(properties, LMQ_OFFSETS);
    const names = this.namesIn(lmq ?? (this.supportsLmq(topic) ? propertyOf(text, LMQ_NAMES) : undefined));
    if (names.length === 0) return { properties: text, names, offsets: [] };
    const offsets = names.map((name) => this.index.nextOffset(name));
    const others = withoutProperty(withoutProperty(text, LMQ_NAMES), 'WAIT');
    const named = appendProperties(others, pair(LMQ_NAMES, names.join(',')));
    return { properties: appendProperties(named, pair(LMQ_OFFSETS, offsets.join(','))), names, offsets };
  }

  /** Unlike RocketMQ, excludes dead letters and half messages: a consumer can create them without LMQ permissions. */
  private supportsLmq(topic: string): boolean {
    if (!this.isEnabled || topic === SCHEDULE_TOPIC || topic === HALF_TOPIC || topic === TRANS_CHECK_MAX_TIME_TOPIC) {
      return false;
    }
    return !topic.startsWith(RETRY_PREFIX) && !topic.startsWith(DLQ_PREFIX) && !topic.startsWith(SYSTEM_PREFIX);
  }

  private namesIn(text: string | undefined): string[] {
    return [...new Set(splitLmqNames(text))].filter(isLmqName);
  }

  /** Visits each LMQ of a stored record with its offset. Takes the raw property values, and ignores malformed ones. */
  eachUnit(names: string, offsets: string, unit: (name: string, offset: number) => void): void {
    if (!this.isEnabled && !names.startsWith(LITE_PREFIX)) return;
    const nameList = splitLmqNames(names);
    const offsetList = offsets.split(',');
    if (nameList.length !== offsetList.length) return;
    for (const [i, name] of nameList.entries()) {
      const offset = offsetList[i] as string;
      if (isLmqName(name) && /^\d{1,15}$/.test(offset)) unit(name, Number(offset));
    }
  }
}
