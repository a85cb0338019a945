import type { Broker } from '@batonmq/broker';
import type { Scope } from '@batonmq/host';
import type { ScenarioPlan } from '../../src';

/** A bug that BatonMQ once had, and that shows only with certain settings, rates or lasting faults. */
export interface DeploymentMutant {
  readonly name: string;
  /** A seed of `npm run simulate` that detects it. The search starts there, and goes on if that has changed. */
  readonly seed: number;
  /** Other seeds are skipped to save time. */
  readonly isPromising: (plan: ScenarioPlan) => boolean;
  readonly mutate: (broker: Broker) => void;
  readonly detectedBy: RegExp;
}

interface Mastership {
  isCutOff(): boolean;
  msSinceContact(): number;
  set: { options: { lateMs: number } };
}
interface Roles {
  readonly watch: { start(): void };
  readonly deps: { createMastership(scope: Scope): Mastership };
}

const rolesOf = ({ replication }: Broker): Roles => (replication as unknown as { roles: Roles }).roles;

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
const lastingOf = ({ rounds }: ScenarioPlan) => rounds.at(-1)?.lasting;

export const deploymentMutants: readonly DeploymentMutant[] = [
  {
    name: 'a timer of a former master raises the confirm offset above its truncated log',
    seed: 132,
    isPromising: (plan) => copiesOf(plan) === 1 && plan.rounds.some(({ loadMs }) => loadMs !== undefined),
    mutate: (broker) =>
      inMasterships(broker, (mastership) => {
        const { scope } = mastership as unknown as { scope: Scope };
        const timers = { ...scope.timers, after: broker.core.host.timers.after };
        const outliving = new Proxy(scope, {
          get: (target, key) => {
            const value: unknown = key === 'hasEnded' ? false : key === 'timers' ? timers : Reflect.get(target, key);
            return typeof value === 'function' ? (value.bind(target) as unknown) : value;
          },
        });
        Object.assign(mastership, { scope: outliving });
      }),
    detectedBy: /the confirm offset \d+ is beyond the log end/,
  },
  {
    name: 'a master stops serving when it has not heard from a controller',
    seed: 173,
    isPromising: (plan) => plan.cluster.controllers === 1 && lastingOf(plan)?.target === 'controller-leader',
    mutate: (broker) =>
      inMasterships(broker, (mastership) => {
        mastership.isCutOff = () => mastership.msSinceContact() > broker.core.config.controllerHeartBeatTimeoutMills;
      }),
    detectedBy: /^unavailable .* controller-leader/,
  },
  {
    name: 'a slave that is always late stays in the SyncStateSet',
    seed: 179,
    isPromising: (plan) => copiesOf(plan) === Infinity && lastingOf(plan)?.how === 'slow',
    mutate: (broker) => inMasterships(broker, ({ set }) => void (set.options.lateMs = 0)),
    detectedBy: /^unavailable .* the median send takes/,
  },
];
