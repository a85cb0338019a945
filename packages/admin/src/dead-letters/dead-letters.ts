import {
  BrokerOffsetStore,
  anything,
  count,
  groupName,
  optionsOf,
  topicName,
  validate,
  type MessageQueue,
  type Session,
} from '@batonmq/client/internals';
import { ClientError, canRead } from '@batonmq/cluster-client';
import { codeOf } from '@batonmq/host';
import { DLQ_PREFIX } from '@batonmq/message';
import { TOOLS_GROUP } from '@batonmq/protocol';
import { notReadable } from '../not-readable';
import type { GroupAdmin } from '../groups';
import type { KeySearch, MessageAdmin, QueueRange } from '../messages';
import { nowhere, savedBy, toGroup, toTopic, type Destination } from './destinations';
import { planSteps, stepBefore } from './plan-steps';
import { QueueLease } from './queue-lease';
import { requeue } from './requeue';
import { deadLetterOf, hasCondition, matcherOf, type DeadLetter, type DeadLetterSelection } from './selection';

/** The options that a redrive and a discard share. */
export interface HandlingOptions extends DeadLetterSelection {
  /** Takes only the first so many of the selection. Default: all that are waiting when the call starts. */
  readonly max?: number | undefined;
  /** Ends the call between two steps, so that no letter is repeated. */
  readonly signal?: AbortSignal | undefined;
  /** Called after each step with the number of letters that are recorded as handled, and those of this step. */
  readonly onProgress?: ((count: number, letters: readonly DeadLetter[]) => void) | undefined;
  /** Called if the call has to wait for another redrive or discard of the group. */
  readonly onWait?: (() => void) | undefined;
}

/** Options of `admin.deadLetters.redrive`. */
export interface RedriveOptions extends HandlingOptions {
  /** Publishes to this topic, for all its groups. Default: only the group's consumers get them. */
  readonly topic?: string | undefined;
}

/** Options of `admin.deadLetters.discard`. */
export interface DiscardOptions extends HandlingOptions {
  /** Must be true if there is no condition. */
  readonly all?: boolean | undefined;
  /** Gets the letters of each step before they are given up. If it fails, they stay. */
  readonly save?: ((letters: readonly DeadLetter[]) => void | Promise<void>) | undefined;
}

type Skipped = Pick<KeySearch, 'except'>;

/** A queue, and the offsets of its waiting letters. */
type Waiting = MessageQueue & QueueRange & { readonly isReadable: boolean };

/** One redrive or discard. */
interface Job extends HandlingOptions {
  readonly group: string;
  readonly destination: Destination;
  readonly isSelected: (letter: DeadLetter) => boolean;
  handled: number;
}

const SELECTION_KEYS = ['ids', 'letters', 'key', 'reason', 'beginMs', 'endMs'];
const HANDLING_KEYS = [...SELECTION_KEYS, 'max', 'signal', 'onProgress', 'onWait'];

/**
 * Lists, redrives and discards the letters of the dead-letter queue `%DLQ%<group>`. One offset per queue divides the
 * handled letters from the waiting ones. Before it passes a letter that is not selected, that one is appended again, so
 * an interruption can repeat a letter, but not lose one. Design: docs/decisions/0047-single-dead-letters.md.
 */
export class DeadLetterAdmin {
  private readonly cursor: BrokerOffsetStore;

  constructor(
    private readonly session: Session,
    private readonly messages: MessageAdmin,
    private readonly groups: Pick<GroupAdmin, 'connectionAt' | 'findConfig'>,
  ) {
    this.cursor = new BrokerOffsetStore(session, TOOLS_GROUP);
  }

  /** The number of dead letters that were neither redriven nor discarded. */
  async count(group: string, { except }: Skipped = {}): Promise<number> {
    return (await this.ranges(group, except)).reduce((sum, { minOffset, maxOffset }) => sum + maxOffset - minOffset, 0);
  }

  /**
   * The waiting dead letters, or a selection of them, in the order in which they would be redriven.
   * @throws ClientError BAD_OPTION, also after the others if some are in a topic without read permission
   */
  async *read(group: string, options: DeadLetterSelection & Skipped = {}): AsyncGenerator<DeadLetter, void, undefined> {
    checkKeys(options, [...SELECTION_KEYS, 'except']);
    const isSelected = matcherOf(options);
    const ranges = await this.ranges(group, options.except);
    for (const range of ranges.filter(({ isReadable }) => isReadable)) {
      for await (const letter of this.lettersOf(range)) if (isSelected(letter)) yield letter;
    }
    await requireReadable(this.session, ranges);
  }

  /**
   * Delivers dead letters again. For consumers that pop, a message starts with its first attempt. For others it
   * keeps its count: if that exceeds `maxRetries`, it gets one more attempt.
   * @returns the number of messages
   * @throws ClientError BAD_OPTION if no `topic` is given and no online member would get the next message, which then
   * remains a dead letter; TIMEOUT if another redrive or discard does not end; REQUEST_FAILED, ABORTED
   */
  async redrive(group: string, options: RedriveOptions = {}): Promise<number> {
    checkKeys(options, [...HANDLING_KEYS, 'topic']);
    const { session, messages, groups } = this;
    const { topic } = options;
    if (topic === undefined) return this.handle(group, options, toGroup(session, messages, groups, group));
    validate('options.topic', topicName, topic);
    return this.handle(group, options, toTopic(session, messages, topic));
  }

  /**
   * Gives dead letters up. They are no longer listed or counted, and the broker may delete their files.
   * @returns the number of messages
   * @throws ClientError BAD_OPTION without a condition or `all`; TIMEOUT, REQUEST_FAILED and ABORTED as `redrive`
   */
  async discard(group: string, options: DiscardOptions): Promise<number> {
    checkKeys(options, [...HANDLING_KEYS, 'all', 'save']);
    const destination = options.save === undefined ? nowhere : savedBy(options.save);
    if (options.all === true || hasCondition(options)) return this.handle(group, options, destination);
    throw new ClientError('BAD_OPTION', 'a discard needs ids, a key, a reason or a time, but has none', {
      hint: 'to discard every waiting letter, set all',
    });
  }

  private async handle(group: string, options: HandlingOptions, destination: Destination): Promise<number> {
    if (options.max !== undefined) validate('options.max', count, options.max);
    const job: Job = { ...options, group, destination, isSelected: matcherOf(options), handled: 0 };
    const release = this.session.host.keepAlive?.();
    try {
      const ranges = await this.ranges(group);
      for (const range of ranges.filter(
        ({ isReadable, minOffset, maxOffset }) => isReadable && maxOffset > minOffset,
      )) {
        await this.handleQueue(job, range);
        if (job.handled === job.max) return job.handled;
      }
      await requireReadable(this.session, ranges);
      return job.handled;
    } finally {
      release?.();
    }
  }

  private async handleQueue(job: Job, queue: MessageQueue): Promise<void> {
    const lease = new QueueLease(this.session, queue);
    try {
      await lease.acquire(job.signal, job.onWait);
      // The previous holder of the lock may have moved both ends.
      const range = { ...queue, ...(await this.waitingIn(queue)) };
      // A user who may send but not record it would deliver the same letters with every attempt.
      await this.cursor.save(queue, range.minOffset);
      await this.takeSteps(job, range, lease);
    } finally {
      await lease.release();
    }
  }

  private async takeSteps(job: Job, range: MessageQueue & QueueRange, lease: QueueLease): Promise<void> {
    const goOn = async (): Promise<void> => {
      const { signal } = job;
      if (signal?.aborted === true) throw new ClientError('ABORTED', 'interrupted', { cause: signal.reason });
      await lease.renew();
    };
    let selectedCount = (job.max ?? Infinity) - job.handled;
    if (hasCondition(job)) selectedCount = await this.countSelected(job, range, selectedCount, goOn);

    for await (const planned of planSteps(this.lettersOf(range), job.isSelected, selectedCount)) {
      await goOn();
      const departure = await (planned.selected.length === 0 ? nowhere : job.destination)(range, planned.selected);
      const { refusal } = departure;
      const { selected, passed, next } = refusal === undefined ? planned : stepBefore(planned, refusal.letter);
      await departure.send(selected);
      await requeue(this.session, job.group, range, passed);
      await this.cursor.save(range, next);
      job.handled += selected.length;
      job.onProgress?.(job.handled, selected);
      if (refusal !== undefined) throw refusal.error;
    }
  }

  /** Reads ahead, so that no letter is passed over for a selection that is empty, or that nobody would receive. */
  private async countSelected(
    job: Job,
    range: MessageQueue & QueueRange,
    max: number,
    goOn: () => Promise<void>,
  ): Promise<number> {
    let found = 0;
    for await (const letter of this.lettersOf(range)) {
      await goOn();
      if (!job.isSelected(letter)) continue;
      const refusal = found === 0 ? (await job.destination(range, [letter])).refusal : undefined;
      if (refusal !== undefined) throw refusal.error;
      found++;
      if (found === max) break;
    }
    return found;
  }

  private async *lettersOf(range: MessageQueue & QueueRange): AsyncGenerator<DeadLetter> {
    const fail = (error: ClientError): never => {
      throw error;
    };
    for await (const message of this.messages.read(
      range,
      range.minOffset,
      range.maxOffset,
      '*',
      'TAG',
      undefined,
      fail,
    )) {
      yield deadLetterOf(message);
    }
  }

  private async waitingIn(queue: MessageQueue): Promise<QueueRange> {
    const { minOffset, maxOffset } = await this.messages.range(queue);
    const handled = await this.cursor.load(await this.session.routes.masterOf(queue.topic, queue.brokerName), queue);
    return { minOffset: Math.min(maxOffset, Math.max(minOffset, handled ?? 0)), maxOffset };
  }

  /** Includes the queues that cannot be read: RocketMQ up to 4.9.1 creates dead-letter topics as write-only. */
  private async ranges(group: string, except: readonly string[] = []): Promise<Waiting[]> {
    validate('group', groupName, group);
    const topic = DLQ_PREFIX + group;
    const route = await this.session.routes
      .refresh(topic)
      .catch((error: unknown) => (codeOf(error) === 'NO_ROUTE' ? undefined : Promise.reject(error)));
    const queues = (route?.queues ?? [])
      .filter(({ brokerName }) => !except.includes(brokerName))
      .sort((a, b) => (a.brokerName < b.brokerName ? -1 : 1))
      .flatMap((one) =>
        Array.from({ length: Math.max(one.readQueueNums, one.writeQueueNums) }, (_, queueId) => ({
          queue: { topic, brokerName: one.brokerName, queueId },
          isReadable: canRead(one),
        })),
      );

    return Promise.all(
      queues.map(async ({ queue, isReadable }) => ({ ...queue, isReadable, ...(await this.waitingIn(queue)) })),
    );
  }
}

async function requireReadable(session: Session, ranges: readonly Waiting[]): Promise<void> {
  const hidden = ranges.find(({ isReadable, minOffset, maxOffset }) => !isReadable && maxOffset > minOffset);
  if (hidden !== undefined) throw await notReadable(session, hidden.topic, hidden.brokerName);
}

/** A misspelt condition would select every letter. */
const checkKeys = (options: object, known: readonly string[]): void =>
  validate('options', optionsOf(Object.fromEntries(known.map((key) => [key, anything]))), options);
