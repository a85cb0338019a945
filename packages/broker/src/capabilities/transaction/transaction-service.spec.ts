import { silentLimits } from '@batonmq/host/internals';
import { ifRoom } from '../../core/limits/table-limits';
import type { Half } from './half-message';
import type { OpenTransactions } from './open-transactions';
import { TransactionService } from './transaction-service';

it('leaves other users room beside the transactions of an earlier master', () => {
  let halves = new Map<number, Half>();
  const state = {
    add: (open: OpenTransactions) => {
      halves = open.halves;
      return {};
    },
  };
  const service = new TransactionService({ state, host: { limits: silentLimits() } } as never);
  const hasRoomFor = (user: string) =>
    ifRoom(() => {
      service.requireRoomFor(user);
      return true;
    });
  const half = {} as Half;
  while (halves.size < 99_990) halves.set(halves.size, half);
  while (hasRoomFor('greedy')) {
    service.opened(halves.size, { user: 'greedy', release: () => {} });
    halves.set(halves.size, half);
  }
  expect([halves.size, hasRoomFor('modest')]).toEqual([99_999, true]);
  service.ended({ offset: 99_994 } as Half, 'commit');
  halves.delete(99_994);
  expect(hasRoomFor('greedy')).toBe(true);
});
