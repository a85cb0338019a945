import * as capability from '@batonmq/broker';
import { decodeMessages, parseOffsetMessageId } from '@batonmq/message';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { consumeByPullOrPop } from '../clients/pop-consumer';
import { TestTopic } from '../clients/test-topic';
import type { Fields } from '../clients/wire-client';
import type { ModelMessage } from '../model/message-model';
import type { Workload } from './workload';

const PREPARED = 4;
const COMMIT = 8;
const ROLLBACK = 12;

/** Long enough for three checks. */
const MAX_SLOW_MS = 6000;
const MAX_COMMIT_ATTEMPTS = 10;

/** A local transaction that is still running when its checks come. Only its producer's own commit decides it. */
interface SlowTransaction {
  readonly message: ModelMessage;
  /** Of END_TRANSACTION. */
  readonly header: Fields;
  dueMs: number;
  attemptsLeft: number;
}

/**
 * Commits and rollbacks. Some transactions stay open until the broker checks back with the producer. Others are
 * committed late, after a check has rolled them back or the broker has made its last check.
 */
export const transactions: Workload = {
  name: 'transactions',
  capabilities: [capability.transactions],
  brokerProperties: { transactionCheckInterval: '1500', transactionTimeOut: '1000' },
  async setUp(context) {
    const topic = await TestTopic.create(context);
    const { producer, model, name: producerGroup } = topic;
    await consumeByPullOrPop(topic);
    const running = new Map<string, SlowTransaction>();
    const decide = (body: string): number => {
      const message = model.messages.get(body);
      if (message === undefined || message.state === 'cancelled' || body.startsWith('slow')) return ROLLBACK;
      message.notBeforeMs = 0;
      return COMMIT;
    };

    producer.onRequest(RequestCode.CHECK_TRANSACTION_STATE, ({ fields, body }, from) => {
      const text = String(decodeMessages(body)[0]?.body);
      context.note(`${from} checks ${text}`);
      // Half of the checkers are careful, and leave the outcome unknown.
      if ((running.get(text)?.message.number ?? 0) % 2 === 1) return;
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

    const commitLate = async (slow: SlowTransaction): Promise<void> => {
      const { message, header } = slow;
      slow.dueMs = Infinity;
      message.notBeforeMs = 0;
      const { ok, code, remark } = await producer.call(RequestCode.END_TRANSACTION, {
        ...header,
        commitOrRollback: COMMIT,
      });
      context.note(`late commit of ${message.body}: ${code}`);
      if (code === ResponseCode.ILLEGAL_OPERATION) context.fail(`the commit of ${message.body} was refused: ${remark}`);
      if (ok && message.state === 'unknown') message.state = 'confirmed';
      slow.dueMs = context.now() + 1000;
      // A client whose response is lost repeats its commit.
      if (--slow.attemptsLeft === 0 || (ok && context.random.chance(0.7))) running.delete(message.body);
    };
    context.consume(async () => {
      await Promise.all([...running.values()].filter(({ dueMs }) => dueMs <= context.now()).map(commitLate));
      await context.sleep(200);
    });

    context.produce(150, async () => {
      const commits = context.random.chance(0.7);
      // With a low maximum, a fault can use up the checks, so no commit is left to them.
      const isSlow = commits && (context.has('tiny-limits') || context.random.chance(0.2));
      const message = model.add(isSlow ? 'slow' : commits ? 'commit' : 'rollback');
      if (commits) message.notBeforeMs = Infinity;
      else message.state = 'cancelled';
      const { ok, fields } = await topic.send(
        message,
        { TRAN_MSG: true, PGROUP: producerGroup },
        { sysFlag: PREPARED },
      );
      if (!ok || (!isSlow && context.random.chance(0.3))) return ok;
      const { msgId = '', queueOffset, transactionId } = fields;
      const header = {
        topic: topic.name,
        producerGroup,
        msgId: transactionId,
        transactionId,
        fromTransactionCheck: false,
        tranStateTableOffset: queueOffset,
        commitLogOffset: parseOffsetMessageId(String(msgId)).physicalOffset,
      };
      if (isSlow) {
        message.state = 'unknown';
        const dueMs = context.now() + context.random.between(0, MAX_SLOW_MS);
        running.set(message.body, { message, header, dueMs, attemptsLeft: MAX_COMMIT_ATTEMPTS });
        return true;
      }
      const ended = await producer.call(RequestCode.END_TRANSACTION, {
        ...header,
        commitOrRollback: decide(message.body),
      });
      return ended.ok;
    });
  },
};
