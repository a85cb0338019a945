import { codeOf } from '@batonmq/host';
import { reasonOf } from '../consumer/failed-messages';
import type { Message } from '../message/message';
import type { Delivery } from '../message/received';
import { validateMessage } from '../message/validate-message';
import type { SendReceipt } from '../producer/options';
import type { Attributes, OpenTelemetryApi, Span } from './open-telemetry';

/** The values of OpenTelemetry's SpanKind and SpanStatusCode. */
const KINDS = { send: 3, process: 4 };
const STATUS_ERROR = 2;

/**
 * Records the spans of one client.
 * @see https://opentelemetry.io/docs/specs/semconv/messaging/messaging-spans/
 */
export class Spans {
  constructor(
    private readonly api: OpenTelemetryApi,
    private readonly clientId: string,
  ) {}

  /**
   * Records one span for a send with all its retries. A message that already has a trace context, as one from an outbox
   * table does, keeps it, and the span links to that context.
   * @param messages at least one, all of one topic
   * @param send gets copies of the messages, with the span's context in their properties
   */
  async send<R extends SendReceipt | SendReceipt[]>(
    messages: readonly Message[],
    send: (messages: readonly Message[]) => Promise<R>,
  ): Promise<R> {
    const { context, propagation, trace } = this.api;
    for (const message of messages) validateMessage(message);
    const origins = messages.map(({ properties }) => this.contextOf({ ...properties }));
    const span = this.start('send', messages, context.active(), origins, {});
    const carrier = {};
    propagation.inject(trace.setSpan(context.active(), span), carrier);
    const traced = messages.map((message, index) =>
      trace.getSpanContext(origins[index])
        ? message
        : { ...message, properties: { ...carrier, ...message.properties } },
    );
    return endAfter(span, async () => {
      const result = await send(traced);
      span.setAttributes(positionOf(Array.isArray(result) ? result : [result]));
      return result;
    });
  }

  /**
   * Records a span that is active during `handle`. It links to the send of each message, and for a single message it is
   * also the child of that send.
   * @param messages at least one, all of one queue
   */
  process(group: string, messages: readonly Delivery[], handle: () => Promise<unknown>): Promise<unknown> {
    const { ROOT_CONTEXT, context, trace } = this.api;
    const origins = messages.map(({ properties }) => this.contextOf(Object.fromEntries(properties)));
    // The active context is unrelated: it belongs to the code that opened the connection, or to an earlier message.
    const parent = origins.length === 1 ? origins[0] : ROOT_CONTEXT;
    const attributes = { ...positionOf(messages), 'messaging.consumer.group.name': group };
    const span = this.start('process', messages, parent, origins, attributes);
    return endAfter(span, async () => context.with(trace.setSpan(parent, span), handle));
  }

  private contextOf(properties: Record<string, string>): unknown {
    return this.api.propagation.extract(this.api.ROOT_CONTEXT, properties);
  }

  private start(
    operation: keyof typeof KINDS,
    messages: readonly (Message | Delivery)[],
    parent: unknown,
    origins: readonly unknown[],
    more: Attributes,
  ): Span {
    const { trace } = this.api;
    const { topic, tags, keys = [] } = messages[0] as Message | Delivery;
    const attributes: Attributes = {
      'messaging.system': 'rocketmq',
      'messaging.operation.name': operation,
      'messaging.operation.type': operation,
      'messaging.destination.name': topic,
      'messaging.client.id': this.clientId,
      ...more,
    };
    if (messages.length > 1) {
      attributes['messaging.batch.message_count'] = messages.length;
    } else {
      if (tags) attributes['messaging.rocketmq.message.tag'] = tags;
      if (keys.length > 0) attributes['messaging.rocketmq.message.keys'] = [keys].flat();
    }
    const links = origins.map((origin) => ({ context: trace.getSpanContext(origin) })).filter(({ context }) => context);
    const options = { kind: KINDS[operation], attributes, links };
    return trace.getTracer('@batonmq/client').startSpan(`${operation} ${topic}`, options, parent);
  }
}

function positionOf(messages: readonly (SendReceipt | Delivery)[]): Attributes {
  const { brokerName, queueId, messageId } = messages[0] as SendReceipt | Delivery;
  const queue = { 'messaging.destination.partition.id': `${brokerName}@${queueId}` };
  return messages.length > 1 ? queue : { ...queue, 'messaging.message.id': messageId };
}

async function endAfter<R>(span: Span, work: () => Promise<R>): Promise<R> {
  try {
    return await work();
  } catch (error) {
    span.setAttributes({ 'error.type': codeOf(error) ?? (error instanceof Error ? error.name : '_OTHER') });
    span.setStatus({ code: STATUS_ERROR, message: reasonOf(error) });
    throw error;
  } finally {
    span.end();
  }
}
