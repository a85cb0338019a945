import { defaultsOf } from '@batonmq/config';
import { DLQ_PREFIX } from '@batonmq/message';
import { proxyConfig, Messaging, type ProxySettings, type ResponseTracker } from '@batonmq/proxy';
import { BROKER_NAME } from '@batonmq/testing';
import { GRPC_OK, callProxy, type GrpcResponse } from '../clients/grpc-client';
import { TestTopic } from '../clients/test-topic';
import { expectOk, type WireClient } from '../clients/wire-client';
import { CLUSTER_USER } from '../scenario/settings';
import type { WorkloadContext } from '../scenario/workload-context';
import type { Workload } from './workload';

export const proxySettings = (context: WorkloadContext): ProxySettings => ({
  ...(defaultsOf(proxyConfig) as ProxySettings),
  namesrvAddr: context.cluster.namesrvAddress,
  minInvisibleTimeMillsForRecv: 1000,
  grpcClientConsumerMinLongPollingTimeoutMillis: 1000,
  ...(context.has('acl') && {
    authenticationEnabled: true,
    authorizationEnabled: true,
    innerClientAuthenticationCredentials: JSON.stringify(CLUSTER_USER),
  }),
});

const QUICK_RENEWALS = { defaultInvisibleTimeMills: 4000, renewAheadTimeMillis: 1000, renewSchedulePeriodMillis: 500 };

/**
 * 5.x clients send, receive and acknowledge through the proxy. A message that is never acknowledged becomes a dead
 * letter. The consumer is sometimes a push consumer, whose messages the proxy renews until their connection breaks.
 */
export const proxy: Workload = {
  name: 'proxy',
  async setUp(context) {
    const topic = await TestTopic.create(context, { queues: 2 });
    const group = { name: 'proxy-workers' };
    const resource = { name: topic.name };
    const consumer = await topic.createGroup(group.name, { retryMaxTimes: 1 });
    const model = topic.model.subscribe(group.name);
    const host = context.host('server');
    const server = new Messaging(host, { ...proxySettings(context), ...QUICK_RENEWALS }, () => 8081);
    await server.start();
    const call = async (
      { credentials }: WireClient,
      method: string,
      request: object,
      connection?: ResponseTracker,
    ): Promise<GrpcResponse[]> =>
      (await context.attempt(callProxy(server, host, credentials, method, request, connection))) ?? [];

    context.produce(200, async () => {
      const message = topic.model.add();
      const systemProperties = { messageId: message.body, messageType: 1, bornTimestamp: { seconds: 1 } };
      const [response] = await call(topic.producer, 'SendMessage', {
        messages: [{ topic: resource, body: Buffer.from(message.body), systemProperties }],
      });
      context.note(`sent ${message.body}: ${JSON.stringify(response?.status)}`);
      if (response?.status?.code === GRPC_OK) message.state = 'confirmed';
      return message.state === 'confirmed';
    });

    const poison = 'm-1';
    let hasSeenPoison = false;
    const handle = async ({ message }: GrpcResponse): Promise<void> => {
      if (message === undefined) return;
      const consumption = model.deliver(message.body);
      hasSeenPoison ||= consumption.message.body === poison;
      if (consumption.message.body === poison) return void consumption.failures++;
      consumption.processed = true;
      const { messageId, receiptHandle } = message.systemProperties;
      const [response] = await call(consumer, 'AckMessage', {
        group,
        topic: resource,
        entries: [{ messageId, receiptHandle }],
      });
      if (response?.status?.code === GRPC_OK) model.commit(consumption);
    };
    context.consume(async () => {
      const connection = { mayBeLost: false, ping: () => 0 };
      const request = {
        group,
        messageQueue: { topic: resource, broker: { name: BROKER_NAME } },
        batchSize: 16,
        invisibleDuration: { seconds: 3 },
        longPollingTimeout: { seconds: 2 },
        autoRenew: !hasSeenPoison || context.random.chance(0.5),
      };
      const responses = await call(consumer, 'ReceiveMessage', request, connection);
      await Promise.all(responses.map(handle));
      // The client reconnects at once, and has lost what it has not acknowledged.
      connection.mayBeLost = true;
    });

    // Responses that a fault loses use up attempts too, so any message may end here.
    const deadLetters = { topic: DLQ_PREFIX + group.name, consumerGroup: 'proxy-audit' };
    await expectOk(context.admin.createGroup(deadLetters.consumerGroup));
    let offset = 0;
    context.consume(async () => {
      // A real consumer has no route until the first dead letter, and `doctor` reports one that pulls regardless.
      const exists = context.cluster.brokers.some(({ service }) => service?.core.topics.get(deadLetters.topic));
      if (!exists) return context.sleep(800);
      const { messages, next } = await context.admin.pull(deadLetters, offset);
      offset = next;
      for (const { body } of messages) {
        const consumption = model.deliver(body);
        consumption.processed = true;
        if (String(body) !== poison && !context.disruptions.since(consumption.message.sentMs)) {
          context.fail(`${String(body)} became a dead letter without failing`);
        }
      }
      await context.sleep(800);
    });
  },
};
