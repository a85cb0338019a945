import { silentLog } from '@batonmq/host';
import type { ReplicaGroupState } from '../core/replica-group-state';
import { RoleNotifier } from './role-notifier';

const group = { brokerName: 'a', masterEpoch: 2, syncStateSetEpoch: 3, syncStateSet: [1], replicas: new Map() };

// Regression: after a 30 s outage, a half-open connection delayed the notification by 9 s.
it('closes a silent connection before notifying', async () => {
  const done: string[] = [];
  const client = {
    closeIfIdle: (address: string) => void done.push(`${address} is looked at`),
    oneway: async (address: string) => void done.push(`${address} is told`),
  };
  new RoleNotifier({ log: silentLog }, client).notify(group as unknown as ReplicaGroupState, ['b:1']);
  expect(done).toEqual(['b:1 is looked at', 'b:1 is told']);
});
