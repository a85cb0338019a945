import { OutcomeSearch, TransactionLeader } from '@batonmq/broker/internals';
import { runHalfWrittenCommit, runTransactions, verdictOf } from './transactional-run';

// Mutants: a broker that ignores the previous master's commits in the log, and one that ends a transaction twice.
afterEach(() => jest.restoreAllMocks());

it('detects a commit that is applied twice', async () => {
  jest.spyOn(TransactionLeader.prototype, 'hasEnded').mockReturnValue(false);
  expect(verdictOf(await runTransactions(1, 'kill')).twice.length).toBeGreaterThan(0);
});

it("detects a new master that repeats the previous master's commit", async () => {
  jest.spyOn(OutcomeSearch.prototype, 'isCommitted').mockReturnValue(false);
  expect(await runHalfWrittenCommit()).toEqual(['paid', 'paid']);
});
