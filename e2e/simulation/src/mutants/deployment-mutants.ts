import type { Broker } from '@batonmq/broker';
import { QueueCopier } from '@batonmq/broker/internals';
import type { Scope } from '@batonmq/host';
import { RequestCode } from '@batonmq/remoting';
import type { ScenarioPlan } from '../scenario/scenario-plan';
import { HEAL, SWITCH, acksOf, at, isolate, kill, round, type Script } from './script';

/** A bug that BatonMQ once had, and that shows only with certain settings, rates or lasting faults. */
export interface DeploymentMutant {
  readonly name: string;
  /** Brings about the situation in which the bug shows. */
  readonly script: Script;
  /** `simulate --mutants` measures how soon drawn plans find the bug, and skips the others to save time. */
  readonly isPromising: (plan: ScenarioPlan) => boolean;
  readonly mutate: (broker: Broker) => void;
  /** For objects that a broker does not expose: patches their class for one run. @returns undoes that */
  readonly patch?: () => () => void;
  readonly detectedBy: RegExp;
}

interface Mastership {
  isCutOff(): boolean;
  ports: { contact: { msSinceContact: number } };
  set: { options: { lateMs: number } };
}
interface Roles {
  readonly watch: { start(): void };
  readonly deps: { createMastership(scope: Scope): Mastership };
}

interface Snapshots {
  load(): void;
  isTrueOfLog(saved: { readonly appliedTo: number; readonly progressAt: number }): boolean;
  readonly file: { removeBlocking(): void };
}

const rolesOf = ({ replication }: Broker): Roles => (replication!['parts'] as unknown as { roles: Roles }).roles;

function inMasterships(broker: Broker, mutate: (mastership: Mastership) => void): void {
  const { deps } = rolesOf(broker);
  const create = deps.createMastership.bind(deps);
  deps.createMastership = (scope) => {
    const mastership = create(scope);
    mutate(mastership);
    return mastership;
  };
}

/** How many members have an acknowledged message; Infinity for all, and 0 without controllers. */
function copiesOf({ cluster: { classic, brokerProperties: keys = {} } }: ScenarioPlan): number {
  if (classic !== undefined) return 0;
  return keys['allAckInSyncStateSet'] === 'false' ? Number(keys['inSyncReplicas']) : Infinity;
}
const membersOf = ({ cluster: { brokers = 0, learners = 0 } }: ScenarioPlan): number => brokers - learners;
const lastingOf = ({ rounds }: ScenarioPlan) => rounds.at(-1)?.lasting;

export const deploymentMutants: readonly DeploymentMutant[] = [
  {
    name: 'a timer of a former master raises the confirm offset above its truncated log',
    script: {
      cluster: { controllers: 3, brokerProperties: acksOf(1) },
      settings: ['default-timeouts', 'heavy-load'],
      rounds: [
        {
          ...round(5000, at(200, isolate('master', 'servers')), at(2200, HEAL), at(4700, kill('master'))),
          loadMs: 900,
        },
      ],
    },
    isPromising: (plan) => copiesOf(plan) === 1 && plan.rounds.some(({ loadMs }) => loadMs !== undefined),
    mutate: (broker) =>
      inMasterships(broker, (mastership) => {
        const { scope, log } = mastership as unknown as { scope: Scope; log: { durableOffset(): number } };
        const { after, every } = broker.core.host.timers;
        const timers = { ...scope.timers, after, every };
        const outliving = new Proxy(scope, {
          get: (target, key) => {
            const value: unknown = key === 'hasEnded' ? false : key === 'timers' ? timers : Reflect.get(target, key);
            return typeof value === 'function' ? (value.bind(target) as unknown) : value;
          },
        });
        // The durable offset is a second protection, which would hide the bug, so the former master ignores it.
        const durableOffset = (): number => (scope.hasEnded ? Infinity : log.durableOffset());
        const unbounded = new Proxy(log, {
          get: (target, key) => (key === 'durableOffset' ? durableOffset : (Reflect.get(target, key) as unknown)),
        });
        Object.assign(mastership, { scope: outliving, log: unbounded });
      }),
    detectedBy: /the confirm offset \d+ is beyond the log end/,
  },
  {
    name: 'a master stops serving when it has not heard from a controller',
    script: { rounds: [{ ...round(300), lasting: { target: 'controllers', how: 'dead' } }] },
    isPromising: (plan) => lastingOf(plan)?.target.startsWith('controller') === true,
    mutate: (broker) =>
      inMasterships(broker, (mastership) => {
        mastership.isCutOff = () =>
          mastership.ports.contact.msSinceContact > broker.core.config.controllerHeartBeatTimeoutMills;
      }),
    detectedBy: /^unavailable .* controller/,
  },
  {
    name: 'a truncation rewinds derived state only in memory, and the next start believes what was saved',
    script: {
      cluster: { brokerProperties: acksOf(1) },
      workloads: ['timers', 'delay-levels', 'transactions'],
      rounds: [
        {
          ...round(9500, at(200, isolate('master', 'servers')), at(7000, HEAL), at(9300, kill('master'))),
          restartAfterTruncationMs: 300,
        },
      ],
    },
    isPromising: (plan) => copiesOf(plan) === 1 && plan.rounds.some((round) => 'restartAfterTruncationMs' in round),
    mutate: ({ core: { state }, store }) => {
      const { states } = state as unknown as { states: Map<string, { snapshots: Snapshots }> };
      for (const { snapshots } of states.values()) {
        const load = snapshots.load.bind(snapshots);
        let loads = 0;
        snapshots.file.removeBlocking = () => {};
        snapshots.isTrueOfLog = (saved) =>
          loads === 1 && Math.max(saved.appliedTo, saved.progressAt) <= store.log.maxOffset();
        snapshots.load = () => {
          loads++;
          load();
        };
      }
    },
    detectedBy: /^derived state: |failed to update derived state|never received confirmed message|was not redelivered/,
  },
  {
    name: 'an election with inSyncReplicas=2 goes by heartbeats',
    script: {
      cluster: { brokers: 3, brokerProperties: acksOf(2) },
      settings: ['default-timeouts', 'heavy-load'],
      // The heartbeats of the last slave stop first, so the slave that then falls behind seems to have the longer log.
      // The master dies before it can remove that slave from its set.
      rounds: [
        round(
          3500,
          at(0, isolate('replica', 'controllers'), 'last'),
          at(1600, isolate('replica', 'brokers')),
          at(1850, kill('master')),
        ),
      ],
    },
    isPromising: (plan) => copiesOf(plan) === 2 && membersOf(plan) > 2,
    mutate: ({ core: { remoting } }) => {
      const invoke = remoting.invoke.bind(remoting);
      remoting.invoke = (address, request, ...rest) => {
        if (request.code !== RequestCode.CONTROLLER_REGISTER_BROKER) return invoke(address, request, ...rest);
        return invoke(address, { ...request, header: { ...request.header, ackReplicas: undefined } }, ...rest);
      };
    },
    detectedBy: /is lost$|never received confirmed message|was consumed$/,
  },
  {
    name: 'compacted queues copy at most 256 messages a second',
    script: {
      cluster: { brokerProperties: { mappedFileSizeCommitLog: '262144', mappedFileSizeConsumeQueue: '12000' } },
      settings: ['high-rate'],
      workloads: ['compaction'],
      rounds: [{ ...round(900, at(800, SWITCH)), loadMs: 850 }],
    },
    isPromising: ({ settings, workloads }) => settings.includes('high-rate') && workloads.includes('compaction'),
    mutate: ({ store }) => {
      const scan = store.scan.bind(store);
      store.scan = (topic, queueId, offset, count, ...rest) =>
        scan(topic, queueId, offset, topic === 'compaction' ? 32 : count, ...rest);
    },
    patch: () => {
      const { prototype } = QueueCopier;
      const original = Object.getOwnPropertyDescriptors(prototype);
      prototype.catchUp = function (this: QueueCopier, ...queue) {
        original.catchUp.value?.apply(this, queue);
        return 'none';
      };
      // Readers got only what had been copied, not the rest from the log.
      prototype.caughtUpQueue = function (this: QueueCopier, ...queue) {
        this.catchUp(...queue);
        return this.open(...queue).queue;
      };
      return () => void Object.defineProperties(prototype, original);
    },
    detectedBy: /^compaction: .* was moved back/,
  },
  {
    name: 'a slave that is always late stays in the SyncStateSet',
    script: { cluster: { brokers: 3 }, rounds: [{ ...round(300), lasting: { target: 'replica', how: 'slow' } }] },
    isPromising: (plan) =>
      copiesOf(plan) === Infinity && lastingOf(plan)?.how === 'slow' && lastingOf(plan)?.target === 'replica',
    mutate: (broker) =>
      inMasterships(broker, ({ set }) => {
        set.options.lateMs = 0;
      }),
    detectedBy: /^unavailable .* the median send takes/,
  },
];
