import {
  Countdown,
  Cursors,
  DeletionLog,
  GroupSession,
  Inbox,
  OutcomeSearch,
  ensureTopic,
  type BrokerCore,
} from '@batonmq/broker/internals';
import { decodeMessage, isSystemTopic, propertyOf } from '@batonmq/message';
import { Requests, ForwardingHeader } from '@batonmq/protocol';
import { Messaging } from '@batonmq/proxy';
import { SWITCH, at, isolate, kill, repeat, round } from '../../src/mutants/script';
import type { Scene } from '../../src/scenario/incidents';
import { inBrokers, itDetects, type Mutant } from './it-detects';

/** The log expires after the first round. A slave then gets a new disk and takes over, while the clients are quiet. */
const newDiskAfterExpiry = (workload: string): Mutant['script'] => ({
  cluster: { brokerProperties: { mappedFileSizeCommitLog: '16384' } },
  settings: ['retention'],
  workloads: [workload],
  rounds: [
    round(1500),
    { ...round(500, at(0, { kind: 'replace-disk', target: 'replica', downMs: 10, promote: true })), quiet: [workload] },
  ],
});

/** Keeps each batch in flight for longer than the time between two messages of a lite topic. */
async function slowDownLiteConsumers({ environment, master }: Scene): Promise<void> {
  const consumers = environment.clientMachines.filter((name) => name.startsWith('lite/lite-'));
  for (const name of consumers) environment.cluster.world.slowLink(name, master.name, 600);
  await environment.sleep(2000);
}

const skipTransfers = (pattern: RegExp) => (core: BrokerCore) => {
  const admission = core.admission as unknown as { transfers: { name: string }[] };
  admission.transfers = admission.transfers.filter(({ name }) => !pattern.test(name));
};

const { arrived, blockedBy, recheck } = GroupSession.prototype;
const { set: setCursor } = Cursors.prototype;

/** Bugs that BatonMQ or RocketMQ once had. */
const mutants: readonly Mutant<BrokerCore>[] = [
  {
    name: 'a forwarded send is dropped because an earlier message has the same key',
    script: { cluster: { brokers: 3 }, settings: ['reused-keys'], workloads: ['sends'], rounds: [round(4000)] },
    mutate: ({ requests, store }) =>
      requests.intercept((request) => {
        if (request.code !== Requests.SendMessageV2.code || ForwardingHeader.field(request, 'hop') === undefined) {
          return undefined;
        }
        const { topic, properties = '' } = Requests.SendMessageV2.header.of(request);
        const [record] = store.queryByKey(
          topic,
          propertyOf(properties, 'UNIQ_KEY') ?? '',
          1,
          0,
          Number.MAX_SAFE_INTEGER,
        ).records;
        if (record === undefined) return undefined;
        const { queueId, queueOffset } = decodeMessage(record);
        return { code: 0, header: { msgId: '', queueId: String(queueId), queueOffset: String(queueOffset) } };
      }),
    detectedBy: /^sends: .* never received confirmed message/,
  },
  {
    name: 'a replica with a new disk joins without the compacted data',
    script: newDiskAfterExpiry('compaction'),
    mutate: skipTransfers(/compacted/),
    detectedBy: /^compaction: .* has no value/,
  },
  {
    name: 'a replica with a new disk joins without the end offsets of quiet queues',
    script: newDiskAfterExpiry('sends'),
    mutate: skipTransfers(/queue end/),
    detectedBy: /confirmed at queue offset 0|moved back from offset/,
  },
  {
    name: 'a deposed master confirms the user changes that were waiting for replication',
    script: {
      settings: ['acl', 'default-timeouts'],
      workloads: ['users'],
      rounds: repeat(
        2,
        round(
          1300,
          at(100, isolate('master', 'brokers')),
          at(1000, { kind: 'reset', target: 'master', from: 'controllers', seenBy: 'both' }),
        ),
      ),
    },
    mutate: ({ metadataLog }) => {
      const { waiting } = metadataLog as unknown as { waiting: Set<(problem?: string) => void> };
      const stepDown = metadataLog.stepDown.bind(metadataLog);
      metadataLog.stepDown = () => {
        for (const finish of waiting) finish();
        stepDown();
      };
    },
    detectedBy: /^users: .* expected/,
  },
  {
    name: 'transaction checks go by log time, which stays ahead after a clock jump',
    script: {
      workloads: ['transactions'],
      rounds: [round(6000, at(100, { kind: 'clock', target: 'master', aheadMs: 86_400_000, ms: 1000 }))],
    },
    mutate: () => {
      jest
        .spyOn(Countdown.prototype, 'remainingMs')
        .mockImplementation((start, delay, now) => start + delay - now.wallMs);
    },
    detectedBy: /^transactions: .* never received confirmed message/,
  },
  {
    name: 'a commit after the rollback of a check counts as a repetition',
    script: { workloads: ['transactions'], rounds: [round(20_000)] },
    mutate: () => void jest.spyOn(OutcomeSearch.prototype, 'recorded').mockReturnValue('commit'),
    detectedBy: /^transactions: .* never received confirmed message slow/,
  },
  {
    name: 'a commit after the last check counts as a repetition',
    script: {
      cluster: { brokerProperties: { transactionCheckMax: '1' } },
      settings: ['tiny-limits'],
      workloads: ['transactions'],
      rounds: [round(8000)],
    },
    mutate: () => {
      const { recorded } = OutcomeSearch.prototype;
      if (jest.isMockFunction(recorded)) return;
      jest.spyOn(OutcomeSearch.prototype, 'recorded').mockImplementation(function (this: OutcomeSearch) {
        const outcome = recorded.call(this);
        return outcome === 'discard' ? 'commit' : outcome;
      });
    },
    detectedBy: /^transactions: .* never received confirmed message slow/,
  },
  {
    name: 'an offset reset is confirmed before it is replicated',
    script: {
      settings: ['default-timeouts'],
      workloads: ['offset-resets'],
      rounds: repeat(8, round(800, at(700, kill('master')))),
    },
    mutate: ({ offsetChanges, offsets }) => {
      offsetChanges.reset = async (targets) => {
        for (const { topic, group, queueId, offset } of targets) offsets.commit(topic, group, queueId, offset);
      };
    },
    detectedBy: /^offset-resets: reset\d+: expected "pull/,
  },
  {
    name: 'a timer fires into a deleted topic, and the next master recreates the topic from its queues',
    script: { workloads: ['topics'], rounds: [round(18_000, at(17_500, SWITCH))] },
    mutate: ({ topics, store, registration, role }) => {
      topics.deletedAt = () => undefined;
      const activate = registration.activate.bind(registration);
      registration.activate = () => {
        for (const { topic } of store.queues) if (role.isMaster && !isSystemTopic(topic)) ensureTopic(topics, topic, 1);
        activate();
      };
    },
    detectedBy: /^topics: .* expected "absent", found/,
  },
  {
    name: 'the event of a lite message is lost if it arrives while a batch is in flight',
    script: { workloads: ['lite'], rounds: [{ ...round(0), steps: slowDownLiteConsumers }] },
    mutate: () => {
      jest.spyOn(GroupSession.prototype, 'recheck').mockImplementation(function (this: GroupSession, liteTopic) {
        const session = this as unknown as {
          blocked: Map<string, { hasArrival?: boolean }>;
          unblock(name: string): void;
        };
        if (session.blocked.get(liteTopic)?.hasArrival) session.unblock(liteTopic);
        else recheck.call(this, liteTopic);
      });
      jest.spyOn(GroupSession.prototype, 'arrived').mockImplementation(function (this: GroupSession, liteTopic) {
        Object.assign((this as unknown as { blocked: Map<string, object> }).blocked.get(liteTopic) ?? {}, {
          hasArrival: true,
        });
        arrived.call(this, liteTopic);
      });
    },
    detectedBy: /^lite: .* never received confirmed message/,
  },
  {
    name: 'the repetition of a lost response has only one of its lite topics',
    script: { workloads: ['lite-bursts'], rounds: [round(2000)] },
    mutate: () => {
      jest.spyOn(GroupSession.prototype, 'blockedBy').mockImplementation(function (this: GroupSession, attemptId) {
        return blockedBy.call(this, attemptId).slice(-1);
      });
    },
    detectedBy: /^lite-bursts: the repetition of a lost response lacks/,
  },
  {
    name: 'lite topics without messages count towards a burst',
    script: { workloads: ['lite-bursts'], rounds: [round(2000)] },
    mutate: () => {
      jest.spyOn(Inbox.prototype, 'add').mockImplementation(function (this: Inbox, liteTopic) {
        this.confirm(liteTopic);
        this.wake();
      });
    },
    detectedBy: /^lite-bursts: a response has \d+ lite topics, although/,
  },
  {
    name: 'the expiry of a lite topic is not replicated',
    script: { settings: ['retention'], workloads: ['lite-expiry'], rounds: [round(2000), round(500)] },
    mutate: () => {
      jest.spyOn(DeletionLog.prototype, 'append').mockImplementation(function (this: DeletionLog, queues) {
        const { store } = (this as unknown as { core: BrokerCore }).core;
        for (const queue of queues) store.forgetTopic(queue, store.dispatchedOffset());
      });
    },
    detectedBy: /^lite-expiry: the replicas have different lite topics/,
  },
  {
    name: 'only the master knows the owner of an exclusive lite topic, so its successor accepts the evicted one',
    script: { workloads: ['lite-exclusive'], rounds: repeat(12, round(1200, at(400, SWITCH))) },
    mutate: () => {
      jest.spyOn(Cursors.prototype, 'set').mockImplementation(function (this: Cursors, group, liteTopic, cursor) {
        setCursor.call(this, group, liteTopic, { ...cursor, owner: undefined });
      });
    },
    detectedBy: /^lite-exclusive: two owners/,
  },
  {
    name: 'a delete marker cancels nothing unless its key has the form that BatonMQ writes',
    script: { workloads: ['recall'], rounds: [round(8000)] },
    mutate: ({ putHooks }) => putHooks.addStamp((properties) => properties.replace('+', '-')),
    detectedBy: /^recall: .* received cancelled message/,
  },
  {
    name: 'a job that is returned loses an attempt',
    script: { workloads: ['worker'], rounds: [round(3000)] },
    mutate: ({ requests }) =>
      requests.intercept(({ code, extFields }) => {
        if (code === Requests.ChangeMessageInvisibleTime.code) Object.assign(extFields, { suspend: 'false' });
        return undefined;
      }),
    detectedBy: /^worker: .* has attempt 2 instead of 1/,
  },
  {
    name: "a job's lease ends although it was renewed",
    script: { workloads: ['worker'], rounds: [round(3000)] },
    mutate: ({ requests }) =>
      requests.intercept(({ code, extFields }) => {
        if (code === Requests.ChangeMessageInvisibleTime.code) Object.assign(extFields, { invisibleTime: '0' });
        return undefined;
      }),
    detectedBy: /^worker: .* again: duplicate/,
  },
];

itDetects({
  name: 'a proxy renews the messages of a broken connection for as long as their client is connected',
  script: { workloads: ['proxy'], rounds: [round(2000)] },
  patch: () => {
    const { start } = Messaging.prototype;
    const spy = jest.spyOn(Messaging.prototype, 'start').mockImplementation(function (this: Messaging) {
      const { renewals } = this as unknown as { renewals: { add(...parameters: unknown[]): void } };
      const add = renewals.add.bind(renewals);
      renewals.add = (clientKey, given, delivery, attempt) => add(clientKey, given, delivery, attempt);
      return start.call(this);
    });
    return () => spy.mockRestore();
  },
  detectedBy: /^proxy: .*m-1 was not redelivered/,
});

for (const mutant of mutants) itDetects({ ...mutant, mutate: inBrokers(({ core }) => mutant.mutate?.(core)) });
