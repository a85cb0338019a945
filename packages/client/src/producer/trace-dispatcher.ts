import { TRACE_TOPIC } from '@batonmq/message';
import type { Session } from '../session/session';
import { isDelayed, type Message } from '../message/message';
import type { SendReceipt } from './options';

const FIELD = '\u0001';
const RECORD = '\u0002';
/** Traces are batched to keep their overhead low. */
const BATCH = 100;
const DELAY_MS = 500;
/** Queue limit. New traces are dropped when it is reached. */
const MAX_WAITING = 2048;
/**
 * Ordinals of RocketMQ's message types.
 * @source MessageType
 */
const NORMAL = 0;
const HALF = 1;
const DELAYED = 3;

interface Waiting {
  readonly text: string;
  readonly keys: readonly string[];
}

/** Writes send traces to RocketMQ's trace topic, for `mqadmin queryMsgTraceById` and the dashboard (broker.md 16). */
export class TraceDispatcher {
  private readonly waiting: Waiting[] = [];
  private cancel: (() => void) | undefined;

  constructor(
    private readonly session: Session,
    private readonly group: string,
    private readonly send: (message: Message) => Promise<unknown>,
  ) {}

  sent(
    message: Message,
    bodyBytes: number,
    receipt: SendReceipt,
    storeHost: string,
    tookMs: number,
    isHalf: boolean,
  ): void {
    if (this.waiting.length >= MAX_WAITING || message.topic === TRACE_TOPIC) return;
    const { topic, tags = '', keys = [] } = message;
    const all = typeof keys === 'string' ? [keys] : keys;
    const kind = isHalf ? HALF : isDelayed(message) ? DELAYED : NORMAL;
    const fields = [
      'Pub',
      this.session.host.clock.wallMs(),
      'DefaultRegion',
      this.group,
      topic,
      receipt.messageId,
      tags,
      all.join(' '),
      storeHost,
      bodyBytes,
      Math.round(tookMs),
      kind,
      receipt.offsetMessageId,
      true,
    ];
    this.waiting.push({ text: fields.join(FIELD) + RECORD, keys: [receipt.messageId, ...all] });
    this.cancel ??= this.session.host.timers.after(DELAY_MS, () => void this.flush());
  }

  /** Best effort: errors are ignored. */
  async flush(): Promise<void> {
    this.cancel?.();
    this.cancel = undefined;
    while (this.waiting.length > 0) {
      const batch = this.waiting.splice(0, BATCH);
      const keys = [...new Set(batch.flatMap((one) => one.keys))].filter((key) => key !== '');
      await this.send({ topic: TRACE_TOPIC, body: batch.map(({ text }) => text).join(''), keys }).catch(() => {});
    }
  }
}
