import * as capability from '@batonmq/broker';
import { decodeMessages, parseOffsetMessageId } from '@batonmq/message';
import { RequestCode } from '@batonmq/remoting';
import { consumeByPullOrPop } from '../clients/pop-consumer';
import { TestTopic } from '../clients/test-topic';
import type { Workload } from './workload';

const PREPARED = 4;
const COMMIT = 8;
const ROLLBACK = 12;

/** Commits and rollbacks. Some transactions stay open until the broker checks back with the producer. */
export const transactions: Workload = {
  name: 'transactions',
  capabilities: [capability.transactions],
  brokerProperties: { transactionCheckInterval: '1500', transactionTimeOut: '1000' },
  async setUp(context) {
    const topic = await TestTopic.create(context);
    const { producer, model, name: producerGroup } = topic;
    await consumeByPullOrPop(topic);
    const decide = (body: string): number => {
      const message = model.messages.get(body);
      if (message === undefined || message.state === 'cancelled') return ROLLBACK;
      message.notBeforeMs = 0;
      return COMMIT;
    };

    producer.onRequest(RequestCode.CHECK_TRANSACTION_STATE, ({ fields, body }, from) => {
      const text = String(decodeMessages(body)[0]?.body);
      context.note(`${from} checks ${text}`);
      void producer.to(from).call(RequestCode.END_TRANSACTION, {
        ...fields,
        producerGroup,
        commitOrRollback: decide(text),
        fromTransactionCheck: true,
      });
    });
    context.consume(async () => {
      const heartbeat = {
        clientID: context.name,
        producerDataSet: [{ groupName: producerGroup }],
        consumerDataSet: [],
      };
      await producer.to(context.masterAddress()).call(RequestCode.HEART_BEAT, {}, heartbeat);
      await context.sleep(800);
    });
    context.produce(150, async () => {
      const commits = context.random.chance(0.7);
      const message = model.add(commits ? 'commit' : 'rollback');
      if (commits) message.notBeforeMs = Infinity;
      else message.state = 'cancelled';
      const { ok, fields } = await topic.send(
        message,
        { TRAN_MSG: true, PGROUP: producerGroup },
        { sysFlag: PREPARED },
      );
      if (!ok || context.random.chance(0.3)) return ok;
      const { msgId = '', queueOffset, transactionId } = fields;
      const ended = await producer.call(RequestCode.END_TRANSACTION, {
        topic: topic.name,
        producerGroup,
        msgId: transactionId,
        transactionId,
        fromTransactionCheck: false,
        tranStateTableOffset: queueOffset,
        commitLogOffset: parseOffsetMessageId(String(msgId)).physicalOffset,
        commitOrRollback: decide(message.body),
      });
      return ended.ok;
    });
  },
};
