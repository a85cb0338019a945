import * as capability from '@batonmq/broker';
import { RequestCode } from '@batonmq/remoting';
import { BROKER_NAME } from '@batonmq/testing';
import { expectOk, topicHeader, type Reply } from '../clients/wire-client';
import { MessageModel } from '../model/message-model';
import { SECOND_GROUP } from '../scenario/settings';
import type { Workload } from './workload';

/**
 * Where the second segment of the logical queue starts. Like the offset that `mqadmin` chooses, it is above anything
 * that the first segment can reach, which on an old store begins near 2^32.
 */
const SECOND_SEGMENT = 2 ** 33;

/** A logical queue moves to another replica group during the faults, and is read across both segments. */
export const staticTopics: Workload = {
  name: 'static-topics',
  capabilities: [capability.staticTopics],
  requires: 'two-groups',
  async setUp(context) {
    const { name: topic, random } = context;
    const [from, to] = random.chance(0.5) ? [BROKER_NAME, SECOND_GROUP] : [SECOND_GROUP, BROKER_NAME];
    const first = {
      gen: 0,
      queueId: 0,
      bname: from,
      logicOffset: 0,
      startOffset: 0,
      endOffset: -1,
      timeOfStart: -1,
      timeOfEnd: -1,
    };
    const second = { ...first, gen: 1, bname: to, logicOffset: SECOND_SEGMENT };
    const undecided = { ...second, logicOffset: -1 };
    let epoch = 0;
    const map = (bname: string, ...items: object[]): Promise<Reply> => {
      const mapping = {
        topic,
        scope: '__global__',
        totalQueues: 1,
        bname,
        epoch: ++epoch,
        dirty: false,
        currIdMap: {},
        hostedQueues: { 0: items },
      };
      return context.admin
        .to(context.masterAddress(bname))
        .call(RequestCode.UPDATE_AND_CREATE_STATIC_TOPIC, { ...topicHeader(topic, 1), force: false }, mapping);
    };
    await expectOk(map(from, first));

    const queue = { topic, consumerGroup: 'static-readers' };
    for (const admin of context.admins) await expectOk(admin.createGroup(queue.consumerGroup));
    const producer = await context.user('static-writer', 'Pub', [`Topic:${topic}`]);
    const reader = await context.user('static-reader', 'Sub', [`Topic:${topic}`, `Group:${queue.consumerGroup}`]);
    const model = new MessageModel(context);
    const group = model.subscribeByPull(queue.consumerGroup);
    // The steps of `mqadmin remappingStaticTopic`; each is repeated until it is confirmed.
    const steps = [() => map(to, first, undecided), () => map(from, first, undecided), () => map(to, first, second)];
    const leader = (): string => context.masterAddress(steps.length === 0 ? to : from);
    const moveAfter = 3 + random.int(15);
    const move = async (): Promise<boolean> => {
      if (model.messages.size < moveAfter) return true;
      while ((await steps[0]?.())?.ok) steps.shift();
      return steps.length === 0;
    };

    context.produce(150, async () => {
      if (!(await move())) return false;
      const message = model.add();
      const { ok } = await producer.to(leader).send(topic, message.body);
      if (ok) message.state = 'confirmed';
      // An operator has to repeat a move that an unclean election has undone.
      else if (steps.length === 0 && context.losses.ofMetadata(0)) await map(to, first, second);
      return ok;
    });
    let offset = 0;
    context.consume(async () => {
      const { messages, next } = await reader.to(leader).pull(queue, offset);
      for (const { body } of messages) group.commit(group.deliver(body));
      offset = next;
      await context.sleep(400);
    });
  },
};
