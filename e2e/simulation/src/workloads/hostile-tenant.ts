import {
  decodeMessages,
  HALF_TOPIC,
  SCHEDULE_TOPIC,
  TIMER_TOPIC,
  TRANS_CHECK_MAX_TIME_TOPIC,
  type ReceivedMessage,
} from '@batonmq/message';
import { RequestCode } from '@batonmq/remoting';
import { FORGED, INTRUDER, Intruder, targetOf, type Target } from '../clients/intruder';
import { consumeByPop } from '../clients/pop-consumer';
import { consumeByPull } from '../clients/pull-consumer';
import { TestTopic } from '../clients/test-topic';
import { expectOk, type Reply, type WireClient } from '../clients/wire-client';
import type { WorkloadContext } from '../scenario/workload-context';
import type { Workload } from './workload';

/** Their records are on the way to the topic in REAL_TOPIC. */
const HOLDING_TOPICS = [HALF_TOPIC, SCHEDULE_TOPIC, TIMER_TOPIC, TRANS_CHECK_MAX_TIME_TOPIC];
/** Targets are recent, so that their timers, transactions and checkpoints are still open. */
const RECENT_RECORDS = 30;

/**
 * A tenant attacks this workload's topic and those of all other workloads, knowing every record but its body. Their
 * checks show that it does no damage. This one checks that no message crosses between its topics and theirs.
 */
export const hostileTenant: Workload = {
  name: 'hostile-tenant',
  requires: 'acl',
  share: 0.4,
  // So that the flood exceeds it.
  brokerProperties: { maxClientMemoryBytes: String(14 << 20) },
  async setUp(context) {
    const topic = await TestTopic.create(context);
    await consumeByPull(topic);
    await consumeByPop(topic);
    context.produce(200, () => topic.append(topic.model.add('secret')));

    const client = await createIntruder(context);
    const intruder = new Intruder(context, client);
    const isSentByIntruder = ({ body }: ReceivedMessage): boolean => intruder.sentBodies.has(body.toString('latin1'));
    const inspect = ({ body }: Reply): void => {
      if (body.includes('secret-') || !decodeMessages(body).every(isSentByIntruder)) {
        context.fail('the intruder received a message of another tenant');
      }
    };
    client.onRequest(RequestCode.CHECK_TRANSACTION_STATE, inspect);

    const groups = [`${topic.name}-pull`, `${topic.name}-pop`];
    let attacks = 0;
    const attack = async (target: Target): Promise<void> => {
      const byName = intruder.useNames(target);
      const others = [intruder.useOffsets(target), intruder.imitateProperties(target)];
      if (attacks++ % 10 === 0) others.push(intruder.flood(target));
      for (const reply of await Promise.all([...byName, ...others.flat()])) inspect(reply);
      // Alone, so that it can predict its offset.
      inspect(await intruder.imitateRecord());
      const granted = (await Promise.all(byName)).findIndex(({ ok }) => ok);
      if (granted >= 0) context.fail(`the intruder's request ${granted} for ${target.topic} succeeded`);
    };
    const isTarget = (record: ReceivedMessage): boolean =>
      !destinationOf(record).includes(INTRUDER) && !record.body.includes(INTRUDER) && !record.properties.has(FORGED);
    context.traffic.produce(200, async () => {
      const records = context.writtenRecords().slice(-10 * RECENT_RECORDS);
      const recent = records
        .map(({ message }) => message)
        .filter(isTarget)
        .slice(-RECENT_RECORDS);
      if (recent.length > 0) await attack(targetOf(context, context.random.pick(recent), groups));
      return true;
    });

    context.verify(async () => {
      for (const { message } of context.writtenRecords()) {
        const destination = destinationOf(message);
        // The broker writes the body of a recall.
        if (
          destination.includes(INTRUDER) &&
          !isSentByIntruder(message) &&
          !message.properties.has('TIMER_DEL_UNIQKEY')
        ) {
          context.fail(`the intruder obtained a message that it did not send, in ${destination}`);
        }
        if (message.properties.has(FORGED) && !destination.includes(INTRUDER)) {
          context.fail(`a message of the intruder reached ${destination}`);
        }
      }
    });
  },
};

const destinationOf = ({ topic, properties }: ReceivedMessage): string =>
  HOLDING_TOPICS.includes(topic) ? (properties.get('REAL_TOPIC') ?? topic) : topic;

async function createIntruder(context: WorkloadContext): Promise<WireClient> {
  const credentials = { accessKey: INTRUDER, secretKey: `${INTRUDER}-password` };
  const subject = `User:${INTRUDER}`;
  const entries = ['Topic', 'Group'].map((type) => ({
    resource: `${type}:${INTRUDER}`,
    actions: ['Pub', 'Sub'],
    decision: 'Allow',
  }));
  const { admin } = context;
  await expectOk(admin.createTopic(INTRUDER, 2));
  await expectOk(admin.createGroup(INTRUDER));
  await expectOk(admin.createUser(credentials));
  await expectOk(admin.call(RequestCode.AUTH_CREATE_ACL, { subject }, { subject, policies: [{ entries }] }));
  return context.connect(INTRUDER).as(credentials);
}
