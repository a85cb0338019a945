import type { Broker } from '@batonmq/broker';
import type { Controller } from '@batonmq/controller';
import type { SimulatedCluster } from '@batonmq/testing';
import { planReplication, runScenario } from '../../src';
import { controllersReplaced, alternatingProtocols, type Operation } from './operations';

const SEEDS = 20;

interface Mutant {
  readonly name: string;
  readonly during: Operation;
  readonly mutate: (cluster: SimulatedCluster) => void;
  readonly detectedBy: RegExp;
}

/** Bugs that appear only during maintenance operations. */
const mutants: readonly Mutant[] = [
  {
    name: 'a broker that cannot verify its HA connection is treated as untrusted',
    during: alternatingProtocols,
    mutate: ({ brokers }) => {
      for (const node of brokers) {
        node.onCreated(({ core: { remoting } }: Broker) => {
          const invoke = remoting.invoke.bind(remoting);
          remoting.invoke = async (address, request, ...rest) => {
            const response = await invoke(address, request, ...rest);
            const isMute =
              request.header?.['linkProof'] !== undefined && response.extFields['linkProven'] === undefined;
            if (isMute) Object.assign(response.extFields, { linkProven: 'false' });
            return response;
          };
        });
      }
    },
    detectedBy: /complete/,
  },
  {
    name: 'a controller that comes back without its disk misses the first changes',
    during: controllersReplaced,
    mutate: ({ controllers }) => {
      for (const node of controllers) {
        let starts = 0;
        node.onCreated((controller: Controller) => {
          const { machine } = controller as unknown as { machine: { apply(data: Buffer): Buffer } };
          const apply = machine.apply.bind(machine);
          let toMiss = starts++ === 0 ? 0 : 3;
          machine.apply = (data) => (toMiss-- > 0 ? Buffer.from('{"code":0}') : apply(data));
        });
      }
    },
    detectedBy: /^controllers differ at entry/,
  },
];

it.each(mutants)('detected: $name', async ({ during, mutate, detectedBy }) => {
  const seen = new Set<string>();
  for (let seed = 1; seed <= SEEDS; seed++) {
    const plan = planReplication(seed);
    const { violations } = await runScenario(during.adjust?.(plan) ?? plan, (cluster) => {
      during.begin(cluster);
      mutate(cluster);
    });
    if (violations.some((line) => detectedBy.test(line))) return;
    for (const line of violations) seen.add(line);
  }
  throw new Error(`not detected within ${SEEDS} seeds; seen instead: ${[...seen].slice(0, 5).join('\n')}`);
});
