import { Countdown, ensureTopic, type BrokerCore } from '@batonmq/broker/internals';
import { Cursors, DeletionLog, GroupSession } from '@batonmq/broker-lite-topics/internals';
import { decodeMessage, isSystemTopic, propertyOf } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { ForwardingHeader } from '@batonmq/protocol/internals';
import type { SimulatedCluster } from '@batonmq/testing';
import { planFeatures, runScenario, type Fault, type ScenarioPlan } from '../../src';

/** A bug that BatonMQ or RocketMQ once had. The seeds draw the same features and faults as in `npm run simulate`. */
interface Mutant {
  readonly name: string;
  /** Seeds that do not draw these workloads and settings, and such a fault, are skipped to save time. */
  readonly features: readonly string[];
  readonly fault?: (fault: Fault) => boolean;
  readonly mutate: (core: BrokerCore) => void;
  readonly detectedBy: RegExp;
}

const SEEDS = 1000;
const isDiskReplacement = (fault: Fault): boolean => fault.kind === 'replace-disk' && fault.promote;

const skipTransfers = (pattern: RegExp) => (core: BrokerCore) => {
  const admission = core.admission as unknown as { transfers: { name: string }[] };
  admission.transfers = admission.transfers.filter(({ name }) => !pattern.test(name));
};

const { arrived, recheck } = GroupSession.prototype;
const { set: setCursor } = Cursors.prototype;

const mutants: readonly Mutant[] = [
  {
    name: 'a forwarded send is dropped because an earlier message has the same key',
    features: ['sends', 'reused-keys'],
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
    features: ['compaction', 'retention'],
    fault: isDiskReplacement,
    mutate: skipTransfers(/compacted/),
    detectedBy: /^compaction: .* has no value/,
  },
  {
    name: 'a replica with a new disk joins without the end offsets of quiet queues',
    features: ['retention'],
    fault: isDiskReplacement,
    mutate: skipTransfers(/queue end/),
    detectedBy: /confirmed at queue offset 0|moved back from offset/,
  },
  {
    name: 'a deposed master confirms the user changes that were waiting for replication',
    features: ['users'],
    fault: (fault) => fault.kind === 'isolate' && fault.target === 'master',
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
    features: ['transactions'],
    fault: (fault) => fault.kind === 'clock' && fault.target === 'master' && fault.aheadMs > 3_600_000,
    mutate: () => {
      jest
        .spyOn(Countdown.prototype, 'remainingMs')
        .mockImplementation((start, delay, now) => start + delay - now.wallMs);
    },
    detectedBy: /^transactions: .* never received confirmed message/,
  },
  {
    name: 'an offset reset is confirmed before it is replicated',
    features: ['offset-resets'],
    fault: ({ kind }) => kind === 'switch',
    mutate: ({ offsetChanges, offsets }) => {
      offsetChanges.reset = async (targets) => {
        for (const { topic, group, queueId, offset } of targets) offsets.commit(topic, group, queueId, offset);
      };
    },
    detectedBy: /^offset-resets: reset-pull\d+: expected/,
  },
  {
    name: 'a timer fires into a deleted topic, and the next master recreates the topic from its queues',
    features: ['topics'],
    fault: ({ kind }) => kind === 'switch',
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
    features: ['lite'],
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
    name: 'the expiry of a lite topic is not replicated',
    features: ['lite-expiry', 'retention'],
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
    features: ['lite-exclusive'],
    fault: ({ kind }) => kind === 'switch',
    mutate: () => {
      jest.spyOn(Cursors.prototype, 'set').mockImplementation(function (this: Cursors, group, liteTopic, cursor) {
        setCursor.call(this, group, liteTopic, { ...cursor, owner: undefined });
      });
    },
    detectedBy: /^lite-exclusive: two owners/,
  },
];

function isPromising({ workloads, settings, rounds }: ScenarioPlan, { features, fault }: Mutant): boolean {
  const relevant = features.includes('retention') ? rounds.slice(1) : rounds;
  const hasFault = fault === undefined || relevant.some(({ faults }) => faults.some((planned) => fault(planned.fault)));
  return hasFault && features.every((name) => [...workloads, ...settings].includes(name));
}

afterEach(() => jest.restoreAllMocks());

it.each(mutants)(`detected within ${SEEDS} seeds: $name`, async (mutant) => {
  const mutate = ({ brokers }: SimulatedCluster): void => {
    for (const node of brokers) node.onCreated(({ core }) => mutant.mutate(core));
  };
  for (let seed = 1; seed <= SEEDS; seed++) {
    const plan = planFeatures(seed);
    if (!isPromising(plan, mutant)) continue;
    // Waiting for lost messages is most of the cost. The control run below has the same limit.
    const hurried = { ...plan, drainLimitMs: 20_000 };
    const { violations } = await runScenario(hurried, mutate);
    jest.restoreAllMocks();
    if (!violations.some((line) => mutant.detectedBy.test(line))) continue;
    if ((await runScenario(hurried)).violations.length === 0) return;
  }
  throw new Error('no seed fails with the mutant and passes without it');
});
