import { RequestCode } from '@batonmq/remoting';
import { TestTopic } from '../clients/test-topic';
import { expectOk, type WireClient } from '../clients/wire-client';
import type { WorkloadContext } from '../scenario/workload-context';
import type { Workload } from './workload';

const FILLER = Buffer.alloc(7000);
/** Between the usage at which consumed files are deleted, and that at which absent members lose theirs. */
const NEARLY_FULL = 0.88;

type Reader = 'stopped-group' | 'first-group' | 'absent-member';

/**
 * A reader is away during every round of load, and while days pass. Neither a filling disk nor the default retention
 * may delete its messages.
 */
function backlogOf(reader: Reader): Workload {
  return {
    name: reader,
    share: 0.15,
    keepsDefaultRetention: true,
    async setUp(context) {
      const topic = await TestTopic.create(context);
      const consumerGroup = `${topic.name}-readers`;
      const client = (await topic.createGroup(consumerGroup)).to(() => context.masterAddress());
      const model = topic.model.subscribeByPull(consumerGroup);
      const queue = { topic: topic.name, consumerGroup, queueId: 0 };
      let offset = topic.firstOffset(0);
      let isAway = false;

      const read = async (): Promise<void> => {
        if (reader === 'absent-member') await joinBroadcast(client, topic.name, consumerGroup);
        const { next, messages, fields } = await client.pull({ ...queue, commitOffset: offset }, offset);
        // A slave does not move a consumer past deleted messages.
        offset = Math.max(next, Number(fields['minOffset'] ?? 0));
        for (const { body } of messages) model.commit(model.deliver(body));
        if (reader === 'stopped-group') {
          await client.call(RequestCode.UPDATE_CONSUMER_OFFSET, { ...queue, commitOffset: offset });
        }
        if (reader === 'absent-member') {
          await client.call(RequestCode.UNREGISTER_CLIENT, { clientID: 'member', consumerGroup });
        }
      };
      await read();

      context.produce(200, () => topic.append(topic.model.add()));
      context.consume(async () => {
        if (reader === 'absent-member' && mayNeedAllSpace(context)) {
          for (const message of topic.model.messages.values()) message.state = 'unknown';
        }
        if (!context.isLoaded() && !isAway) await read();
      });

      if (!context.keepsDefaultRetention()) return;
      // The other workloads' messages stay for as long as these do.
      context.keepsLogFor(Infinity);
      context.on('expiry', async () => {
        isAway = true;
        await context.sleep(1000);
        await topic.append(topic.model.add('old'));
        for (let count = 0; count < 3; count++) await expectOk(context.admin.send('filler', FILLER));
      });
      context.on('expired', async () => {
        isAway = false;
      });
    },
  };
}

function joinBroadcast(client: WireClient, topic: string, groupName: string): Promise<unknown> {
  const subscriptionDataSet = [{ topic, subString: '*', subVersion: 0 }];
  const consumer = { groupName, consumeType: 'CONSUME_PASSIVELY', messageModel: 'BROADCASTING', subscriptionDataSet };
  return client.call(RequestCode.HEART_BEAT, {}, { clientID: 'member', consumerDataSet: [consumer] });
}

function mayNeedAllSpace({ cluster, disruptions }: WorkloadContext): boolean {
  const isCrowded = cluster.brokers.some(
    ({ machine: { disk } }) => disk.foreignBytes > NEARLY_FULL * disk.capacityBytes,
  );
  return isCrowded || disruptions.since(Infinity, 'full-disk');
}

export const stoppedGroup = backlogOf('stopped-group');
export const firstGroup = backlogOf('first-group');
export const absentMember = backlogOf('absent-member');
