import {
  runHalfWrittenCommit,
  runLargeChecks,
  runPowerLoss,
  runTooFewReplicas,
  runTransactions,
  verdictOf,
} from './transactional-run';
import { seeds } from '../../support/depth';
import { SEGMENT_TRUNCATED, allowErrorLogs } from '../../support/error-logs';

beforeEach(() => allowErrorLogs(SEGMENT_TRUNCATED));

const GOOD = { lost: [], twice: [], unwanted: [], unsettled: 0 };

describe('transactions in a group that loses its masters', () => {
  it.each(['kill', 'crash', 'partition'] as const)('commit exactly once or not at all (%s)', async (end) => {
    for (const seed of seeds(1, 2)) {
      const run = await runTransactions(seed, end);
      expect(run.committed.length).toBeGreaterThan(20);
      expect(run.others.length).toBeGreaterThan(5);
      expect([seed, verdictOf(run)]).toEqual([seed, GOOD]);
    }
  });
});

it('a commit whose op message was lost with the previous master is not applied again', async () => {
  expect(await runHalfWrittenCommit()).toEqual(['paid']);
});

it('a transaction survives when its commit is lost in a power failure', async () => {
  for (const seed of seeds(4, 12)) expect([seed, await runPowerLoss(seed)]).toEqual([seed, ['paid']]);
});

// Known loss `half-dropped`: the half message was discarded after a few checks while minInSyncReplicas was not met.
it('known-losses: half-dropped: a transaction waits for the SyncStateSet as any message does', async () => {
  expect(await runTooFewReplicas()).toEqual(['t0']);
});

it.each([
  [5, 5],
  [8, 6],
])(
  'of %i half messages of 3 MB, %i are checked per round, so a hung producer cannot exhaust memory',
  async (count, asked) => {
    expect(await runLargeChecks(count, 3_000_000)).toBe(asked);
  },
);
