import { once } from 'node:events';
import { Metadata, type Client, type ClientDuplexStream } from '@grpc/grpc-js';
import { messagingService, type MethodDefinition } from '@batonmq/proxy';
import { SKIPPED, type Observation } from './observation';
import type { Operation } from './operations';
import { GRPC_OK, INVISIBLE_MS, POPPERS, TIMEOUT_MS, type Subject } from './subject';

const SIMPLE_CONSUMER = 3;
const JAVA = 1;
const IPV4 = 1;
const TAG = 1;
const NORMAL = 1;
const IDENTITY = 1;
const group = { name: POPPERS };
const invisibleDuration = { seconds: INVISIBLE_MS / 1000 };
/** Fields whose values differ between any two runs. Only their presence is compared. */
const VARYING = /^(receiptHandle|storeTimestamp|storeHost|endpoints)$/;

interface Reply {
  readonly status?: { readonly code: string };
  readonly receiptHandle?: string;
  readonly message?: { readonly systemProperties: { readonly messageId: string; readonly receiptHandle: string } };
}

/** Performs the operations of 5.x clients on a subject. */
export class GrpcOperations {
  private readonly received: { messageId: string; receiptHandle: string }[] = [];
  private telemetry: ClientDuplexStream<object, unknown> | undefined;

  constructor(
    private readonly client: Client,
    private readonly subject: Subject,
  ) {}

  async perform(operation: Extract<Operation, { type: `grpc${string}` }>): Promise<Observation> {
    const { subject, received } = this;
    const topic = { name: subject.topic };
    switch (operation.type) {
      case 'grpcRoute':
        return observation(await this.call('QueryRoute', { topic, endpoints: this.endpoints }));
      case 'grpcAssignment':
        return observation(await this.call('QueryAssignment', { topic, group, endpoints: this.endpoints }));
      case 'grpcSend':
        return subject.sending(1, async ([id = '']) => {
          const send = async (): Promise<Observation> =>
            observation(await this.call('SendMessage', { messages: [this.message(id, operation)] }));
          const first = await send();
          // After a move, proxies take turns between the two brokers, and clients retry.
          return first.code === GRPC_OK || subject.leader === 'broker-a' ? first : send();
        });
      case 'grpcReceive': {
        await this.announce();
        const replies = await this.call('ReceiveMessage', {
          group,
          invisibleDuration,
          batchSize: operation.count,
          // After a move, both replica groups have messages, and BatonMQ would give a SimpleConsumer those of either
          // (decision 39). The receive of a push consumer stays at the requested group on both sides.
          autoRenew: subject.leader !== 'broker-a',
          longPollingTimeout: { seconds: 0 },
          messageQueue: { topic, id: -1, broker: { name: subject.leader } },
          filterExpression: { type: TAG, expression: operation.filter },
        });
        const messages = replies.flatMap(({ message }) => message ?? []);
        for (const { systemProperties: one } of messages) {
          received.push({ messageId: one.messageId, receiptHandle: one.receiptHandle });
        }
        return observation([{ status: replies.find(({ status }) => status)?.status, messages } as Reply]);
      }
      case 'grpcAck': {
        const entries = received.splice(operation.nth % received.length, 1);
        return entries.length === 0 ? SKIPPED : observation(await this.call('AckMessage', { group, topic, entries }));
      }
      case 'grpcDeadLetter': {
        const [entry] = received.splice(operation.nth % received.length, 1);
        if (entry === undefined) return SKIPPED;
        const request = { group, topic, deliveryAttempt: 1, maxDeliveryAttempts: 1, ...entry };
        return subject.deadLettering(POPPERS, async () =>
          observation(await this.call('ForwardMessageToDeadLetterQueue', request)),
        );
      }
      case 'grpcProlong': {
        const entry = received[operation.nth % received.length];
        if (entry === undefined) return SKIPPED;
        const replies = await this.call('ChangeInvisibleDuration', { group, topic, invisibleDuration, ...entry });
        entry.receiptHandle = replies[0]?.receiptHandle || entry.receiptHandle;
        return observation(replies);
      }
    }
  }

  close(): void {
    this.telemetry?.cancel();
  }

  private get endpoints(): object {
    const [host, port] = this.subject.side.grpc.split(':');
    return { scheme: IPV4, addresses: [{ host, port: Number(port) }] };
  }

  private get metadata(): Metadata {
    return Metadata.fromHttp2Headers({ 'x-mq-client-id': `client-of-${this.subject.parent}`, 'x-mq-language': 'JAVA' });
  }

  private message(messageId: string, { tag, property }: { tag: string; property: string }): object {
    const born = { bornTimestamp: { seconds: 1 }, bornHost: 'producer' };
    return {
      topic: { name: this.subject.parent },
      body: Buffer.from(`message ${messageId}`),
      userProperties: { [property]: '42', ...this.subject.routing },
      systemProperties: { ...born, messageId, tag, keys: ['key'], messageType: NORMAL, bodyEncoding: IDENTITY },
    };
  }

  /** A proxy serves only the consumers whose settings it has. */
  private async announce(): Promise<void> {
    if (this.telemetry !== undefined) return;
    const { path, requestSerialize, responseDeserialize } = messagingService['Telemetry'] as MethodDefinition;
    this.telemetry = this.client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, this.metadata);
    const subscriptions = [{ topic: { name: this.subject.topic }, expression: { type: TAG, expression: '*' } }];
    const settings = { clientType: SIMPLE_CONSUMER, accessPoint: this.endpoints, userAgent: { language: JAVA } };
    this.telemetry.on('error', () => {}).write({ settings: { ...settings, subscription: { group, subscriptions } } });
    await once(this.telemetry, 'data');
  }

  /** On the wire, a unary call is a stream with one reply. */
  private call(method: string, request: object): Promise<Reply[]> {
    const { path, requestSerialize, responseDeserialize } = messagingService[method] as MethodDefinition;
    const options = { deadline: Date.now() + TIMEOUT_MS };
    return this.client
      .makeServerStreamRequest(path, requestSerialize, responseDeserialize, request, this.metadata, options)
      .toArray();
  }
}

const brokerOf = (queue: object): string => /broker-\w/.exec(JSON.stringify(queue))?.[0] ?? '';
const byBroker = (a: object, b: object): number => brokerOf(a).localeCompare(brokerOf(b));

function observation([reply]: readonly Reply[]): Observation {
  const { status, ...rest } = JSON.parse(
    JSON.stringify(reply, (name, value: unknown) => {
      if (name === 'status') return (value as Reply['status'])?.code;
      // RocketMQ lists brokers in the order of a hash table.
      if (name === 'messageQueues' || name === 'assignments') return [...(value as object[])].sort(byBroker);
      if ((value as { type?: unknown } | null)?.type === 'Buffer') return String(Buffer.from(value as Uint8Array));
      return VARYING.test(name) && value ? 'present' : value;
    }),
  ) as { status: string };
  return { code: status, ...rest };
}
