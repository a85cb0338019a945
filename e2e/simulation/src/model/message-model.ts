import type { WorkloadContext } from '../scenario/workload-context';
import type { Exposure } from './disruptions';

/** What a producer knows about one message. Times are virtual milliseconds. */
export interface ModelMessage {
  /** Unique within its model. */
  readonly body: string;
  readonly number: number;
  readonly sentMs: number;
  /**
   * `confirmed` must be delivered, `cancelled` must not, `unknown` (no successful response) may be. It becomes
   * `unknown` again if the record that decided it is among the permitted losses.
   */
  state: 'unknown' | 'confirmed' | 'cancelled';
  notBeforeMs: number;
  /** The client abandoned, or may yet abandon, an attempt that was in flight. */
  mayBeResent?: boolean;
}

/** What one consumer group has done with one message. */
export interface Consumption {
  readonly message: ModelMessage;
  deliveries: number;
  /** Deliveries that the consumer failed on purpose, or could not acknowledge. Each calls for one more delivery. */
  failures: number;
  processed: boolean;
  /** The first begins with the send, and each further one with a delivery after a commit. */
  readonly exposures: [Exposure, ...Exposure[]];
}

/** The timer does not rewind for a step back of up to two slots. */
const CLOCK_CATCH_UP_MS = 2000;

/** Shorter than every request timeout and invisible time. */
const PROMPT_MS = 1400;

type Context = Pick<
  WorkloadContext,
  'now' | 'fail' | 'note' | 'eventually' | 'disruptions' | 'losses' | 'name' | 'expiredUntilMs'
>;

/** The reference model of a topic: which messages each consumer group must, may and must not receive. */
export class MessageModel {
  readonly messages = new Map<string, ModelMessage>();

  constructor(
    private readonly context: Context,
    private readonly topic = context.name,
  ) {}

  /** Call it before the message is sent. */
  add(label = 'm'): ModelMessage {
    const number = this.messages.size;
    const body = `${label}-${number}`;
    const { context, topic } = this;
    let state: ModelMessage['state'] = 'unknown';
    let confirmedMs = Infinity;
    let decidedMs = Infinity;
    const message: ModelMessage = {
      body,
      number,
      sentMs: context.now(),
      notBeforeMs: 0,
      get state() {
        if (state === 'confirmed' && context.losses.includes(topic, body, decidedMs)) return 'unknown';
        return state === 'cancelled' && context.losses.between(confirmedMs, decidedMs) ? 'unknown' : state;
      },
      set state(next) {
        state = next;
        decidedMs = context.now();
        if (next === 'confirmed') confirmedMs = decidedMs;
      },
    };
    this.messages.set(body, message);
    return message;
  }

  /** Registers the checks of one consumer group. */
  subscribe(group: string, matches: (message: ModelMessage) => boolean = () => true): GroupModel {
    return this.register(new GroupModel(this.context, this.messages, this.topic, group, matches, () => false));
  }

  /** The same for a group whose consumers keep their own offsets, which a loss can leave ahead of the queue. */
  subscribeByPull(group: string, matches: (message: ModelMessage) => boolean = () => true): GroupModel {
    const mayBeSkipped = ({ body }: ModelMessage): boolean => this.context.losses.mayBeSkipped(this.topic, body);
    return this.register(new GroupModel(this.context, this.messages, this.topic, group, matches, mayBeSkipped));
  }

  private register(model: GroupModel): GroupModel {
    this.context.eventually(() => model.problems());
    return model;
  }
}

export class GroupModel {
  /** An offset commit without a response may still arrive, and undo later ones. */
  hasUnconfirmedCommit = false;
  /** Each crash repeats messages, so duplicates are not counted. */
  hasCrashingConsumers = false;
  /**
   * For consumers that return to the committed offset when they find a new master: how long they may keep reading from
   * the former one. A message that is sent in that time can arrive once more, although the cluster has recovered.
   */
  followsMasterWithinMs: number | undefined;
  private readonly consumptions = new Map<ModelMessage, Consumption>();

  constructor(
    private readonly context: Context,
    private readonly messages: ReadonlyMap<string, ModelMessage>,
    private readonly topic: string,
    readonly group: string,
    private readonly matches: (message: ModelMessage) => boolean,
    private readonly mayBeSkipped: (message: ModelMessage) => boolean,
  ) {}

  mustReceive(message: ModelMessage): boolean {
    return message.state === 'confirmed' && this.matches(message) && !this.mayBeSkipped(message);
  }

  /** Records and checks a delivery. Follow it with `failures++`, or with `processed = true` and `commit`. */
  deliver(bytes: Uint8Array): Consumption {
    const { context, group } = this;
    const body = Buffer.from(bytes).toString();
    const fail = (problem: string): void => context.fail(`${group} received ${body.slice(0, 40)} ${problem}`);
    context.note(`${group} received ${body}`);
    const known = this.messages.get(body);
    if (known === undefined) fail('which was never sent');
    const message = known ?? { body, number: -1, sentMs: 0, state: 'unknown', notBeforeMs: 0 };
    if (!this.matches(message)) fail('which does not match its subscription');
    // The log is made to expire by moving the wall clocks, too.
    const hasClockMoved = (): boolean =>
      message.sentMs <= context.expiredUntilMs() ||
      context.disruptions.since(message.sentMs - CLOCK_CATCH_UP_MS, 'clock');
    if (context.now() < message.notBeforeMs && !hasClockMoved()) fail('too early');

    const consumption = this.consumptions.getOrInsertComputed(message, newConsumption);
    const duplicates = consumption.deliveries++ - consumption.failures;
    const allowed = duplicates > 0 ? this.allowedDuplicates(consumption) : 0;
    if (duplicates > allowed && !this.hasCrashingConsumers) {
      fail(`again: duplicate ${duplicates}, but faults explain only ${allowed}`);
    }
    const { exposures } = consumption;
    if (exposures.at(-1)?.committedMs !== Infinity) exposures.push({ fromMs: context.now(), committedMs: Infinity });
    return consumption;
  }

  private allowedDuplicates({ message: { sentMs, mayBeResent }, exposures }: Consumption): number {
    const { followsMasterWithinMs: lagMs } = this;
    const { disruptions } = this.context;
    const wasInFlight =
      mayBeResent === true || this.hasUnconfirmedCommit || exposures[0].committedMs - sentMs > PROMPT_MS;
    const mayHaveOldRoute = lagMs !== undefined && disruptions.mayHaveHiddenMaster(sentMs - lagMs);
    return Math.max(Number(mayHaveOldRoute), disruptions.allowedDuplicates(sentMs, exposures, wasInFlight));
  }

  /** @param withinMs for clients that commit in the background: how long that may take */
  commit(consumption: Consumption, withinMs = 0): void {
    consumption.processed = true;
    const exposure = consumption.exposures.at(-1) as Exposure;
    exposure.committedMs = Math.min(exposure.committedMs, this.context.now() + withinMs);
  }

  /** Records the outcome of a pop acknowledgement. One that a fault made fail calls for one more delivery. */
  acknowledge(consumption: Consumption, isConfirmed: boolean): void {
    if (isConfirmed) this.commit(consumption);
    else if (this.context.disruptions.since(this.context.now())) consumption.failures++;
  }

  problems(): string[] {
    const problems: string[] = [];
    for (const message of this.messages.values()) {
      const { body, state } = message;
      const consumption = this.consumptions.get(message);
      if (consumption === undefined) {
        if (this.mustReceive(message)) {
          problems.push(`${this.group} never received confirmed message ${body}`);
        } else if (state === 'cancelled' && this.context.now() < message.notBeforeMs + 2000) {
          problems.push(`${body} is not due yet`);
        }
      } else if (state === 'cancelled') {
        const isPermitted = this.context.losses.isOnlyFromReplacedMasters(this.topic, body);
        if (!isPermitted) this.context.fail(`${this.group} received cancelled message ${body}`);
      } else if (!consumption.processed && !this.mayBeGone(message)) {
        problems.push(`${body} was not redelivered to ${this.group}`);
      }
    }
    return problems;
  }

  private mayBeGone(message: ModelMessage): boolean {
    return (
      this.mayBeSkipped(message) ||
      (message.state === 'unknown' && this.context.losses.includes(this.topic, message.body))
    );
  }
}

function newConsumption(message: ModelMessage): Consumption {
  const exposures: Consumption['exposures'] = [{ fromMs: message.sentMs, committedMs: Infinity }];
  return { message, deliveries: 0, failures: 0, processed: false, exposures };
}
