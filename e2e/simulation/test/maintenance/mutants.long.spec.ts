import type { Broker } from '@batonmq/broker';
import type { Controller } from '@batonmq/controller';
import { SWITCH, at, round } from '../../src/mutants/script';
import { itDetects, type Mutant } from '../mutants/it-detects';
import { controllersReplaced, alternatingProtocols } from './operations';

/** Bugs that appear only during maintenance operations. */
const mutants: readonly Mutant[] = [
  {
    name: 'a broker that cannot verify its HA connection is treated as untrusted',
    // Each of the two brokers is master once.
    script: { rounds: [round(500, at(200, SWITCH))] },
    prepare: alternatingProtocols.begin,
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
    script: { cluster: { controllers: 3 }, rounds: [round(5000)] },
    prepare: controllersReplaced.begin,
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

mutants.forEach(itDetects);
