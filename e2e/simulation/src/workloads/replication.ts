import { forwarding } from '@batonmq/broker';
import { Consumer, Producer } from '@batonmq/client';
import { parseOffsetMessageId } from '@batonmq/message';
import { TestTopic } from '../clients/test-topic';
import { bodyOf, numberOf } from '../history';
import type { Workload } from './workload';

/** Plain sends and pulls, recorded with their log positions for the checks in `../checks`. */
export const replication: Workload = {
  name: 'replication',
  capabilities: [forwarding],
  async setUp(context) {
    const { cluster, history, random, name: topic } = context;
    const created = await TestTopic.create(context, { queues: 1 + random.int(3) });
    const pauseMs = context.has('heavy-load') ? random.between(5, 30) : 200;
    const record = (number: number, messageId: string, queueId: number, queueOffset: number): void => {
      const { host, physicalOffset } = parseOffsetMessageId(messageId);
      const broker = cluster.brokers.find((node) => node.machine.address === host)?.name ?? host;
      history.acknowledged.push({ number, queueId, queueOffset, physicalOffset, broker, atMs: context.now() });
    };

    const producer = new Producer({
      ...context.clientOptions('producer', created.producer),
      attemptTimeoutMs: 1500,
      sendTimeoutMs: 6000,
    });
    for (let loops = 1 + random.int(3); loops > 0; loops--) {
      context.produce(pauseMs, async () => {
        const number = history.nextNumber();
        const receipt = await context.attempt(producer.send({ topic, body: bodyOf(number) }));
        if (receipt !== undefined) record(number, receipt.offsetMessageId, receipt.queueId, receipt.queueOffset);
        return receipt !== undefined;
      });
    }

    // Clients with a stale route, each on its own machine: they find a deposed master that still acknowledges.
    for (const { name, address } of cluster.brokers) {
      const pinned = context.connect(name).as(created.producer.credentials).to(address);
      context.produce(pauseMs, async () => {
        const number = history.nextNumber();
        const { ok, fields } = await pinned.send(topic, bodyOf(number), {}, { queueId: number % created.queues });
        if (ok) record(number, String(fields['msgId']), Number(fields['queueId']), Number(fields['queueOffset']));
        return ok;
      });
    }

    const group = 'readers';
    const seen = new Set<number>();
    const options = context.clientOptions('reader', await created.createGroup(group));
    await new Consumer(
      { ...options, group, topic, from: 'first', pollRouteMs: 500 },
      ({ body, queueId, queueOffset, physicalOffset }) => {
        const number = numberOf(body);
        if (seen.has(number) && number < history.expired) return;
        seen.add(number);
        history.delivered.push({ number, queueId, queueOffset, physicalOffset, atMs: context.now() });
      },
    ).start();
    context.eventually(() => {
      context.losses.removeFrom(history, topic);
      return history.acknowledged
        .filter(({ number }) => !seen.has(number) && !history.excused.has(number))
        .map(({ number }) => `message ${number} was never consumed`);
    });
  },
};
