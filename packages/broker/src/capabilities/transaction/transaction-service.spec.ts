import type { MessageStore } from '@batonmq/broker-store';
import { Scope } from '@batonmq/host';
import type { ConsumerOffsets } from '../../core/offsets/consumer-offsets';
import type { TopicTable } from '../../core/topics/topic-table';
import { TransactionService } from './transaction-service';

describe('TransactionService', () => {
  it('bounds the recovery waiters and releases them on losing the master role', async () => {
    const host = { timers: { after: () => () => {} } } as never;
    const service = new TransactionService({
      host,
      store: { minOffsetInQueue: () => 0, log: { maxOffset: () => 0 } } as unknown as MessageStore,
      topics: {} as TopicTable,
      offsets: { query: () => undefined } as unknown as ConsumerOffsets,
    });
    const scope = new Scope(host, 'master');
    service.lead(scope);
    let woken = 0;
    const waiting = Array.from({ length: 10_000 }, () => service.whenReady().then(() => woken++));
    await service.whenReady();
    expect([woken, service.ready]).toEqual([0, false]);
    scope.end();
    await Promise.all(waiting);
    expect([woken, service.ready]).toEqual([10_000, false]);
  });
});
