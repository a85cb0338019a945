import type { Broker } from '@batonmq/broker';
import type { Host } from '@batonmq/host';
import type { SimulatedCluster } from '@batonmq/testing';
import { withFaults, type ScenarioPlan } from '../../src';

/** A bug injected into production code, to verify that the checkers detect it. */
export interface Mutant {
  readonly name: string;
  readonly mutate?: (cluster: SimulatedCluster) => void;
  readonly adjust?: (drawn: ScenarioPlan) => ScenarioPlan;
  /** First seed to try. Default 1. */
  readonly from?: number;
  /** Needs a dozen seeds or more, so it runs only in `npm run test:deep`. */
  readonly rare?: true;
  /** Matches the expected violation. */
  readonly detectedBy: RegExp;
}

const inBrokers =
  (mutate: (broker: Broker, host: Host) => void) =>
  (cluster: SimulatedCluster): void => {
    for (const node of cluster.brokers) node.onCreated(mutate);
  };

/** Power losses that drop unsynced data, each followed by an immediate restart. */
const powerLosses = (drawn: ScenarioPlan): ScenarioPlan => ({
  ...drawn,
  cluster: {
    ...drawn.cluster,
    brokerProperties: { ...drawn.cluster.brokerProperties, flushDiskType: 'ASYNC_FLUSH' },
  },
  rounds: withFaults(drawn, (faults) =>
    faults.map((planned, index) => {
      if (index % 2 !== 0) return planned;
      const target = planned.random < 0.6 ? 'master' : 'replica';
      return { ...planned, fault: { kind: 'crash', target, downMs: planned.random * 200, silent: index % 4 === 0 } };
    }),
  ).rounds,
});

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

export const mutants: readonly Mutant[] = [
  {
    name: 'a member does not report losing its log tail in a power failure',
    rare: true,
    adjust: powerLosses,
    mutate: inBrokers(({ store }) => {
      store.log.unsyncedTailLost = () => false;
    }),
    detectedBy: /is lost$/,
  },
  {
    name: 'a role assignment for the previous process is applied before the new one registers',
    rare: true,
    adjust: powerLosses,
    from: 101,
    mutate: inBrokers(({ replication }) => {
      const { roles } = replication?.['parts'] as unknown as {
        roles: { registered(id: number): void; offer(word: unknown): void };
      };
      const { session } = replication?.['parts'] as unknown as { session: { brokerId: number } };
      const offer = roles.offer.bind(roles);
      roles.offer = (word) => {
        if (session.brokerId > 0) roles.registered(session.brokerId);
        offer(word);
      };
    }),
    detectedBy: /is lost$|replicas are identical/,
  },
  {
    name: 'the broker acknowledges before replicas have the message',
    mutate: inBrokers(({ replication }) => {
      (replication as Replication).onReplicated = (_endOffset, callback) => callback('ok');
    }),
    detectedBy: /is lost$/,
  },
  {
    name: 'HA connections are not authenticated',
    adjust: (drawn) => ({
      ...drawn,
      cluster: { ...drawn.cluster, brokers: 2 },
      rounds: withFaults(drawn, () =>
        [400, 2000].flatMap((atMs) => [
          { atMs, fault: { kind: 'impersonate', ms: 300 }, random: 0 },
          { atMs: atMs + 250, fault: { kind: 'kill', target: 'master', downMs: 1200 }, random: 0 },
        ]),
      ).rounds,
    }),
    mutate: inBrokers(({ replication }) => {
      const { authenticator } = (
        replication?.['parts'] as unknown as { server: { authenticator: ReplicaAuthenticator } }
      ).server;
      authenticator.check = async (link) => authenticator.accept(link);
    }),
    detectedBy: /is lost$/,
  },
  {
    name: 'one replica of the set is enough for an acknowledgement',
    rare: true,
    mutate: inBrokers(({ replication }) => {
      const { deps } = (replication?.['parts'] as unknown as { roles: { deps: RoleChangerInternals } }).roles;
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
    rare: true,
    adjust: (drawn) => ({
      ...drawn,
      cluster: { ...drawn.cluster, controllerProperties: { enableElectUncleanMaster: 'true' } },
    }),
    detectedBy: /is lost$/,
  },
  {
    name: 'a deposed master does not truncate its log',
    mutate: inBrokers(({ store }) => {
      store.log.truncate = async () => {};
    }),
    detectedBy: /complete again|replicas are identical/,
  },
  {
    name: 'consumers read beyond the confirm offset',
    mutate: inBrokers(({ store }) => {
      store.log.onAppended((end) => store.log.setConfirmOffset(end));
    }),
    detectedBy: /consumer saw only/,
  },
];
