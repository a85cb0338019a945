import type { Host } from '@batonmq/host';
import { RecordHeader, decodeMessages, LMQ_PREFIX, splitRecord } from '@batonmq/message';
import type { Peer, RemotingCommand } from '@batonmq/remoting';
import type { Tenants } from '../limits/tenants';
import { clientOf } from './client-context';
import { HookFailures } from './hook-failures';
import type { ConsumeMessageContext, ConsumeMessageHook } from './message-hooks';
import { withPlainBodies } from './plain-bodies';

/** The fields of a consumer's request. */
interface Consumption extends Pick<ConsumeMessageContext, 'topic' | 'consumerGroup'> {
  /** Where a pull starts. That can be inside an inner batch, whose earlier messages the consumer skips. */
  readonly queueOffset?: number;
}

/** Runs the user's consume hooks. */
export class ConsumeHooks {
  private readonly failures: HookFailures;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'log' | 'checksums' | 'compression'>,
    private readonly tenants: Pick<Tenants, 'userOf'>,
    private readonly hooks: readonly ConsumeMessageHook[],
  ) {
    this.failures = new HookFailures(host);
  }

  /**
   * Call this just before responding to a consumer with messages.
   * @param body one or several whole records each
   */
  delivering(
    mode: ConsumeMessageContext['mode'],
    { topic, consumerGroup, queueOffset }: Consumption,
    request: RemotingCommand,
    peer: Peer,
    body: readonly Buffer[],
  ): void {
    if (this.hooks.length === 0) return;
    const common = { ...clientOf(this.tenants, request, peer), topic, consumerGroup, mode };
    // A record has the offsets of its topic, not those of an LMQ.
    const records = [...this.unpacked(body, topic.startsWith(LMQ_PREFIX) ? undefined : queueOffset)];
    for (const hook of this.hooks) {
      // `concat` copies the records, whose memory the store reuses after the response.
      const messages = withPlainBodies(decodeMessages(Buffer.concat(records)), this.host.compression);
      this.failures.guard(hook, () => hook.consumeMessageBefore({ ...common, messages }));
    }
  }

  private *unpacked(body: readonly Buffer[], from: number | undefined): Generator<Buffer> {
    const header = new RecordHeader();
    for (const bytes of body) {
      for (let at = 0; header.read(bytes, at, bytes.length - at) > 0; at += header.size) {
        yield* splitRecord(bytes.subarray(at, at + header.size), this.host.checksums, from);
      }
    }
  }
}
