import type { Broker } from '@batonmq/broker';
import type { PlannedFault } from '../../src';
import { at, isolate, kill, repeat, round, type Script } from '../../src/mutants/script';
import { inBrokers, itDetects, type Mutant } from './it-detects';

const underLoad = (durationMs: number, ...faults: PlannedFault[]): Script => ({
  settings: ['heavy-load'],
  rounds: [round(durationMs, ...faults)],
});

/** With the short timeout, the producers do not wait, and so the master has many messages that its slave lacks. */
const masterDiesAhead: Script = {
  ...underLoad(1200, at(300, isolate('master', 'brokers')), at(1000, kill('master'))),
  cluster: { brokerProperties: { slaveTimeout: '100' } },
};

/** The slave loses power with unsynced messages and restarts at once. The master dies before it has caught up. */
const slaveLosesItsTail: Script = {
  settings: ['default-timeouts'],
  // A power loss can happen to keep all that was written, so there are several.
  rounds: repeat(
    3,
    // The election waits for the master for 10 s.
    round(
      16_000,
      at(0, { kind: 'slow-disk', target: 'replica', ms: 2000 }),
      at(1500, { kind: 'crash', target: 'replica', downMs: 2, silent: true }),
      at(1501, { kind: 'slow-disk', target: 'replica', ms: 0 }),
      at(1501, isolate('master', 'brokers')),
      at(1800, kill('master')),
    ),
  ),
};

type Replication = NonNullable<Broker['replication']>;

/** The SyncStateSet internals that mutants patch. */
interface SyncStateSetInternals {
  acksOf(ids: readonly number[]): number[];
}

interface RoleChangerInternals {
  createMastership: (scope: unknown) => { set: SyncStateSetInternals };
}

/** Authenticates replica connections. */
interface ReplicaAuthenticator {
  check(link: unknown): Promise<void>;
  accept(link: unknown): void;
}

const mutants: readonly Mutant[] = [
  {
    name: 'a member does not report losing its log tail in a power failure',
    script: slaveLosesItsTail,
    mutate: inBrokers(({ store }) => {
      store.log.unsyncedTailLost = () => false;
    }),
    detectedBy: /is lost$/,
  },
  {
    name: 'the broker acknowledges before replicas have the message',
    script: masterDiesAhead,
    mutate: inBrokers(({ replication }) => {
      (replication as Replication).onReplicated = (_endOffset, callback) => callback('ok');
    }),
    detectedBy: /is lost$/,
  },
  {
    name: 'HA connections are not authenticated',
    script: underLoad(1200, at(400, { kind: 'impersonate', ms: 300 }), at(650, kill('master'))),
    mutate: inBrokers(({ replication }) => {
      const { authenticator } = (
        replication!['parts'] as unknown as { server: { authenticator: ReplicaAuthenticator } }
      ).server;
      authenticator.check = async (link) => authenticator.accept(link);
    }),
    detectedBy: /is lost$/,
  },
  {
    name: 'one replica of the set is enough for an acknowledgement',
    script: {
      ...underLoad(
        2500,
        at(300, isolate('replica', 'brokers')),
        at(600, kill('replica'), 'last'),
        at(600.01, kill('master')),
      ),
      cluster: { brokers: 3 },
    },
    mutate: inBrokers(({ replication }) => {
      const { deps } = (replication!['parts'] as unknown as { roles: { deps: RoleChangerInternals } }).roles;
      const { createMastership } = deps;
      deps.createMastership = (scope) => {
        const mastership = createMastership(scope);
        const acksOf = mastership.set.acksOf.bind(mastership.set);
        mastership.set.acksOf = (ids) => {
          const acks = acksOf(ids);
          return acks.length === 0 ? acks : [Math.max(...acks)];
        };
        return mastership;
      };
    }),
    detectedBy: /is lost$/,
  },
  {
    name: 'the controller elects outside the SyncStateSet',
    // An unclean election waits for the master for 10 s.
    script: { rounds: [round(16_000, at(100, isolate('replica', 'brokers')), at(4000, kill('master')))] },
    adjust: (plan) => ({
      ...plan,
      cluster: { ...plan.cluster, controllerProperties: { enableElectUncleanMaster: 'true' } },
    }),
    detectedBy: /is lost$/,
  },
  {
    name: 'a deposed master does not truncate its log',
    script: masterDiesAhead,
    mutate: inBrokers(({ store }) => {
      store.log.truncate = async () => {};
    }),
    detectedBy: /complete again|replicas are identical/,
  },
  {
    name: 'consumers read beyond the confirm offset',
    script: masterDiesAhead,
    mutate: inBrokers(({ store }) => {
      store.log.onAppended((end) => store.log.setConfirmOffset(end));
    }),
    detectedBy: /consumer saw only/,
  },
];

mutants.forEach(itDetects);
