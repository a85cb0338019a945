import type { Half } from './half-message';
import type { OpenTransactions } from './open-transactions';
import { TransactionService } from './transaction-service';

it('leaves other users room beside the transactions of an earlier master', () => {
  let halves = new Map<number, Half>();
  const state = { add: (open: OpenTransactions) => ((halves = open.halves), {}) };
  const service = new TransactionService({ state } as never);
  const half = {} as Half;
  while (halves.size < 99_990) halves.set(halves.size, half);
  while (service.hasRoomFor('greedy')) {
    service.opened(halves.size, { user: 'greedy', release: () => {} });
    halves.set(halves.size, half);
  }
  expect([halves.size, service.hasRoomFor('modest')]).toEqual([99_995, true]);
  service.ended(99_994);
  halves.delete(99_994);
  expect(service.hasRoomFor('greedy')).toBe(true);
});
