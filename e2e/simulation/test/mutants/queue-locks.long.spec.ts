import { QueueLock } from '@batonmq/client/internals';
import type { Broker } from '@batonmq/broker';
import { round } from '../../src/mutants/script';
import { inBrokers, itDetects } from './it-detects';

const script = { workloads: ['queue-locks'], rounds: [round(120_000)], drainLimitMs: 80_000 };

itDetects({
  name: 'a lock outlives the connection of its holder',
  script,
  mutate: inBrokers(({ core }: Broker) => Object.assign(core.locks, { connectionClosed() {} })),
  detectedBy: /still holds a lock/,
});

itDetects({
  name: 'a consumer trusts its lock after a blocked event loop',
  script,
  patch() {
    const spy = jest.spyOn(QueueLock.prototype, 'mayStart').mockImplementation(function (this: QueueLock, master) {
      return this.isHeld(master);
    });
    return () => spy.mockRestore();
  },
  detectedBy: /a handler started on queue/,
});
