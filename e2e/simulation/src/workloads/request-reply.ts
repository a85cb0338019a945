import { replies } from '@batonmq/broker';
import { Consumer, Producer } from '@batonmq/client';
import { TestTopic } from '../clients/test-topic';
import type { Workload } from './workload';

/** A requester gets its own reply or an error, and always a reply while there is no fault. */
export const requestReply: Workload = {
  name: 'request-reply',
  capabilities: [replies],
  async setUp(context) {
    const topic = await TestTopic.create(context, { allGroups: true });
    const group = 'responders';
    const responder = await topic.createGroup(group);
    const replier = new Producer(context.clientOptions('replier', responder));
    const options = { ...context.clientOptions('responder', responder), group, topic: topic.name };
    await new Consumer({ ...options, from: 'first' }, async (request) => {
      await replier.reply(request, `re: ${String(request.body)}`).catch((error: Error) => context.note(error.message));
    }).start();

    const requester = new Producer(context.clientOptions('requester', topic.producer));
    context.produce(300, async () => {
      const { body } = topic.model.add();
      const reply = await context.attempt(requester.request({ topic: topic.name, body }, { timeoutMs: 3000 }));
      if (reply !== undefined && String(reply.body) !== `re: ${body}`) {
        context.fail(`${body} got the reply ${String(reply.body)}`);
      }
      return reply !== undefined;
    });
  },
};
