import { parseOffsetMessageId } from '@batonmq/message';
import { RequestCode, type ExtFields } from '@batonmq/remoting';
import { COMPACTED } from '../support/replica-group';
import type { StoredBroker } from './stored-broker';

/** A feature that stores something. Its checks also run on the fixtures of all earlier formats. */
interface Feature {
  /** Writes before a clean restart, so that the state is in snapshots. */
  write?(broker: StoredBroker): Promise<void>;
  /** Writes just before the broker is killed, so that the state is only in logs and journals. */
  writeLast?(broker: StoredBroker): Promise<void>;
  check?(broker: StoredBroker): Promise<void>;
  /** Runs when all delays have passed. */
  checkLater?(broker: StoredBroker): Promise<void>;
}

const HALF = { TRAN_MSG: 'true', PGROUP: 'shop' };
const FIRST_PULL = {
  queueOffset: '0',
  maxMsgNums: '1',
  sysFlag: '4',
  commitOffset: '0',
  suspendTimeoutMillis: '0',
  subscription: '*',
  subVersion: '0',
};
const COMMITTED = { consumerGroup: 'billing', topic: 'Orders', queueId: '0' };

async function fill({ group }: StoredBroker, topic: string, attributes: string, ...bodies: string[]): Promise<void> {
  await group.createTopic(topic, attributes);
  for (const body of bodies) await group.send(topic, 1, { KEYS: body }, { body });
}

const commit = (broker: StoredBroker, queueOffset: string, physicalOffset: number, msgId: string) =>
  broker.group.invoke(RequestCode.END_TRANSACTION, {
    producerGroup: 'shop',
    topic: 'Payments',
    commitOrRollback: '8',
    msgId,
    tranStateTableOffset: queueOffset,
    commitLogOffset: String(physicalOffset),
  });

const sendHalf = ({ group }: StoredBroker, body: string): Promise<ExtFields> =>
  group.send('Payments', 1, { ...HALF, UNIQ_KEY: body }, { body, sysFlag: 4 });

export const FEATURES: Readonly<Record<string, Feature>> = {
  'messages, keys and the epoch': {
    write: (broker) => fill(broker, 'Orders', '', 'one', 'two', 'three'),
    async check(broker) {
      expect(await broker.pull('Orders')).toEqual(['one', 'two', 'three']);
      const query = { topic: 'Orders', key: 'two', maxNum: '9', beginTimestamp: '0', endTimestamp: String(2 ** 50) };
      expect(String((await broker.must(RequestCode.QUERY_MESSAGE, query)).body)).toContain('two');
      expect([broker.core.role.replicaId, broker.core.replication?.epochAt(0)]).toEqual([1, 1]);
    },
  },
  'committed and reset offsets': {
    async write(broker) {
      await broker.run(broker.admin.groups.save(broker.address, { groupName: 'billing' }));
      await broker.must(RequestCode.UPDATE_CONSUMER_OFFSET, { ...COMMITTED, commitOffset: '2' });
      await broker.run(broker.admin.groups.save(broker.address, { groupName: 'audit', retryMaxTimes: 7 }));
      await broker.run(broker.admin.groups.reset(broker.address, 'audit', 'Orders', { queueId: 0, offset: 1 }));
    },
    async check({ core }) {
      expect(['billing', 'audit'].map((group) => core.offsets.query('Orders', group, 0))).toEqual([2, 1]);
      expect(core.groups.get('audit')).toMatchObject({ retryMaxTimes: 7 });
    },
  },
  'created and deleted topics': {
    async write(broker) {
      await fill(broker, 'Recreated', '', 'deleted');
      await broker.must(RequestCode.DELETE_TOPIC_IN_BROKER, { topic: 'Recreated' });
      await fill(broker, 'Recreated', '', 'kept');
    },
    writeLast: ({ group }) => group.createTopic('Journaled', '', 3),
    async check(broker) {
      expect(await broker.pull('Recreated')).toEqual(['kept']);
      expect(broker.core.topics.get('Journaled')).toMatchObject({ writeQueueNums: 3 });
    },
  },
  'users, policies and quotas': {
    async write(broker) {
      const { admin, address } = broker;
      const entries = [{ resource: 'Topic:Orders', actions: ['Pub'], decision: 'Allow' }];
      await broker.run(admin.access.createUser(address, { username: 'shop', password: 'not a real password' }));
      await broker.run(admin.access.createAcl(address, { subject: 'User:shop', policies: [{ entries }] }));
      // The request for this row needs access control, and all other requests would then need credentials.
      await broker.run(broker.core.metadataLog.commit([['quotas', 'shop', { sentMessages: 500 }]]));
    },
    async check(broker) {
      const { admin, address } = broker;
      const acl = await broker.run(admin.access.acl(address, 'User:shop'));
      expect(acl).toMatchObject({ policies: [{ entries: [{ resource: 'Topic:Orders' }] }] });
      expect(await broker.run(admin.access.quotas(address))).toMatchObject([{ username: 'shop', sentMessages: 500 }]);
    },
  },
  'a static topic, a request mode and a forbidden topic': {
    async write(broker) {
      const item = { gen: 0, queueId: 0, bname: 'broker-a', logicOffset: 1000, startOffset: 0, endOffset: -1 };
      const mapping = { topic: 'Static', scope: '__global__', totalQueues: 1, bname: 'broker-a', epoch: 1 };
      const topic = { topic: 'Static', defaultTopic: 'TBW102', readQueueNums: '1', writeQueueNums: '1', perm: '6' };
      await broker.must(RequestCode.UPDATE_AND_CREATE_STATIC_TOPIC, topic, { ...mapping, hostedQueues: { 0: [item] } });
      await broker.group.send('Static', 1, {}, { body: 'mapped' });
      const mode = { topic: 'Orders', consumerGroup: 'audit', mode: 'POP', popShareQueueNum: 2 } as const;
      await broker.run(broker.admin.groups.setConsumeMode(broker.address, mode));
      const forbidden = { group: 'audit', topic: 'Static', readable: 'false' };
      await broker.must(RequestCode.UPDATE_AND_GET_GROUP_FORBIDDEN, forbidden);
    },
    async check(broker) {
      expect(await broker.pull('Static', 1000)).toEqual(['mapped']);
      const modes = await broker.must(RequestCode.GET_ALL_MESSAGE_REQUEST_MODE, {});
      expect(String(modes.body)).toMatch(/"popShareQueueNum": ?2/);
      const { body } = await broker.must(RequestCode.UPDATE_AND_GET_GROUP_FORBIDDEN, {
        group: 'audit',
        topic: 'Static',
      });
      expect(JSON.parse(String(body))).toMatchObject({ readable: false });
    },
  },
  'a batch queue': {
    write: (broker) => fill(broker, 'Batches', '+queue.type=BatchCQ', 'batched'),
    check: async (broker) => expect(await broker.pull('Batches')).toEqual(['batched']),
  },
  'a compacted topic': {
    async write(broker) {
      await fill(broker, 'Prices', COMPACTED);
      for (const body of ['10', '12']) await broker.group.send('Prices', 1, { KEYS: 'tea' }, { body });
    },
    check: async (broker) => expect((await broker.pull('Prices')).at(-1)).toBe('12'),
  },
  'a light message queue': {
    async write(broker) {
      await fill(broker, 'Devices', '');
      await broker.group.send('Devices', 1, { INNER_MULTI_DISPATCH: '%LMQ%lamp' }, { body: 'on' });
    },
    check: async (broker) => expect(await broker.pull('%LMQ%lamp')).toEqual(['on']),
  },
  'lite topics and their cursors': {
    async write(broker) {
      const { admin, address, group } = broker;
      await fill(broker, 'Replies', '+message.type=LITE');
      await broker.run(
        admin.groups.save(address, { groupName: 'gateway', attributes: { '+lite.bind.topic': 'Replies' } }),
      );
      await group.send('Replies', 1, { __LITE_TOPIC: 'session' }, { body: 'consumed' });
      expect(await broker.consumeLite('session')).toEqual(['consumed']);
      await group.send('Replies', 1, { __LITE_TOPIC: 'session' }, { body: 'waiting' });
    },
    check: async (broker) => expect(await broker.consumeLite('session')).toEqual(['waiting']),
  },
  'an expired lite topic': {
    async write(broker) {
      await fill(broker, 'Expiring', '+message.type=LITE,+lite.topic.expiration=1');
      await broker.group.send('Expiring', 1, { __LITE_TOPIC: 'gone' });
      await broker.cluster.world.run(70_000);
    },
    async check(broker) {
      const info = await broker.run(broker.admin.liteTopics.parent(broker.address, 'Expiring'));
      expect(info).toMatchObject({ liteTopicCount: 0 });
    },
  },
  'timers, delay levels and a recall': {
    async write(broker) {
      const { group } = broker;
      await fill(broker, 'Delayed', '');
      await group.send('Delayed', 1, { TIMER_DELAY_SEC: '2' }, { body: 'past timer' });
      await group.send('Delayed', 1, { DELAY: '2' }, { body: 'past level' });
      await group.send('Delayed', 1, { TIMER_DELAY_SEC: '110' }, { body: 'timer' });
      await group.send('Delayed', 1, { DELAY: '6' }, { body: 'level' });
      const { recallHandle = '' } = await group.send('Delayed', 1, { TIMER_DELAY_SEC: '110' }, { body: 'recalled' });
      await broker.must(RequestCode.RECALL_MESSAGE, { topic: 'Delayed', producerGroup: 'shop', recallHandle });
    },
    check: async (broker) => expect(await broker.pull('Delayed')).toEqual(['past timer', 'past level']),
    checkLater: async (broker) => expect(await broker.pull('Delayed', 2)).toEqual(['timer', 'level']),
  },
  transactions: {
    async write(broker) {
      await fill(broker, 'Payments', '');
      const { queueOffset, msgId } = await sendHalf(broker, 'committed');
      await commit(broker, String(queueOffset), parseOffsetMessageId(String(msgId)).physicalOffset, 'committed');
      await sendHalf(broker, 'open');
    },
    async check(broker) {
      expect(await broker.pull('Payments')).toEqual(['committed']);
      // Only the open transaction can still be committed.
      for (const [queueOffset, body] of ['committed', 'open'].entries()) {
        const physicalOffset = broker.core.store.logOffsetOf('RMQ_SYS_TRANS_HALF_TOPIC', 0, queueOffset);
        await commit(broker, String(queueOffset), physicalOffset, body);
      }
      await broker.cluster.world.run(500);
      expect(await broker.pull('Payments')).toEqual(['committed', 'open']);
    },
  },
  'popped messages': {
    async write(broker) {
      await fill(broker, 'Jobs', '', 'first', 'second');
      await fill(broker, 'Retried', '', 'revived');
      expect(await broker.pop('workers', 'Retried', false, 2000)).toEqual(['revived']);
      expect(await broker.pop('workers', 'Jobs', false)).toEqual(['first']);
      expect(await broker.pop('ordered', 'Jobs', true)).toEqual(['first']);
    },
    async check(broker) {
      expect(await broker.pop('workers', 'Jobs', false)).toEqual(['second']);
      expect(await broker.pop('workers', 'Retried', false)).toEqual(['revived']);
      expect(await broker.pop('ordered', 'Jobs', true)).toEqual([]);
    },
    checkLater: async (broker) => expect(await broker.pop('workers', 'Jobs', false)).toEqual(['first']),
  },
  'the mark of a topic whose last group was deleted': {
    async write(broker) {
      await fill(broker, 'Abandoned', '', 'unread');
      await broker.run(broker.admin.groups.save(broker.address, { groupName: 'retired' }));
      const queue = { consumerGroup: 'retired', topic: 'Abandoned', queueId: '0' };
      await broker.must(RequestCode.UPDATE_CONSUMER_OFFSET, { ...queue, commitOffset: '0' });
      await broker.must(RequestCode.DELETE_SUBSCRIPTIONGROUP, { groupName: 'retired', cleanOffset: 'true' });
    },
    async check({ core }) {
      // Format 1 has neither the topic nor the mark.
      const mark = core.topics.get('Abandoned') && 1;
      expect(core.offsets.query('Abandoned', 'CID_RMQ_SYS_BATON_GIVEN_UP', 0)).toBe(mark);
    },
  },
  'messages that are given up, a broadcasting member and a queue that is being removed': {
    async write(broker) {
      const { admin, address } = broker;
      await fill(broker, 'Ignored', '', 'unread');
      await broker.run(admin.brokers.giveUpMessages(address, { topic: 'Ignored' }));

      await broker.run(admin.createTopic(address, 'Shrinking', 2));
      await broker.run(admin.groups.save(address, { groupName: 'caches' }));
      const consumer = { groupName: 'caches', messageModel: 'BROADCASTING', consumeType: 'CONSUME_PASSIVELY' };
      await broker.must(RequestCode.HEART_BEAT, {}, { clientID: 'cache', consumerDataSet: [consumer] });
      await broker.group.invoke(RequestCode.PULL_MESSAGE, {
        ...FIRST_PULL,
        consumerGroup: 'caches',
        topic: 'Shrinking',
        queueId: '1',
      });
      await broker.group.send('Shrinking', 1, {}, { body: 'unread', queueId: 1 });
      await broker.run(admin.createTopic(address, 'Shrinking', 1));
    },
    async check({ core }) {
      // Formats 1 to 3 have none of this.
      const shrinking = core.topics.get('Shrinking');
      if (shrinking === undefined) return expect(core.givenUp.below('Ignored', '')).toBe(0);
      expect(core.givenUp.below('Ignored', '')).toBe(Infinity);
      expect(core.members.byTopic().get('Shrinking')?.[0]?.positionIn(1)).toMatchObject({ offset: 0 });
      expect([shrinking.readQueueNums, core.removedQueues.drainingFrom(shrinking)]).toEqual([2, 1]);
    },
  },
  'queue locks': {
    write: async (broker) => expect(await broker.lock('in-snapshot', 'holder')).toBe(true),
    writeLast: async (broker) => expect(await broker.lock('in-log', 'holder')).toBe(true),
    async check(broker) {
      for (const group of ['in-snapshot', 'in-log']) {
        expect([await broker.lock(group, 'other'), await broker.lock(group, 'holder')]).toEqual([false, true]);
      }
    },
  },
};
