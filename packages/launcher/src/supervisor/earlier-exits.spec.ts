import { Diagnostics } from '@batonmq/host';
import { EarlierExits, reportEarlierExits } from './earlier-exits';

afterEach(() => jest.restoreAllMocks());

it.each([
  [1, false],
  [3, true],
])('a new child reports %i earlier exits; recurring: %s', (count, isRecurring) => {
  const now = jest.spyOn(performance, 'now');
  const exits = new EarlierExits();
  for (let minute = 0; minute < count; minute++) {
    now.mockReturnValue(60_000 * minute);
    exits.add('SIGKILL');
  }

  const diagnostics = new Diagnostics({ monotonicMs: () => 0 });
  reportEarlierExits({ diagnostics }, exits.environment());
  expect(diagnostics.report().log).toMatchObject([{ level: 'error', code: 'SIGKILL', count, isRecurring }]);
});
