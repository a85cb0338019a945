import { History } from '../history';
import type { CheckContext } from './check';
import { oneAcknowledgingMaster } from './one-acknowledging-master';

it.each([
  { reliesOnLease: true, afterMs: 999, violations: 0 },
  { reliesOnLease: true, afterMs: 1000, violations: 1 },
  { reliesOnLease: false, afterMs: 1, violations: 1 },
])('a master acknowledges after its successor: %j', ({ reliesOnLease, afterMs, violations }) => {
  const history = new History();
  const common = { endOffset: 100, isCutOff: false, reliesOnLease };
  history.brokerAcks = [
    { ...common, broker: 'new', epoch: 2, acceptedMs: 0, ackedMs: 0 },
    { ...common, broker: 'old', epoch: 1, acceptedMs: afterMs, ackedMs: afterMs, excusedBy: 'replication-lag' },
  ];
  const final = { master: { epochs: [{ epoch: 2, startOffset: 0 }] } };
  expect(oneAcknowledgingMaster.run({ history, final } as unknown as CheckContext)).toHaveLength(violations);
});
