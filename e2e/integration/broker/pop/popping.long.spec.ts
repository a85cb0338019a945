import { GOOD, runPopping, verdictOf } from './popping-run';
import { kinds } from '../../support/depth';
import { SEGMENT_TRUNCATED, allowErrorLogs } from '../../support/error-logs';

describe('messages popped from a group that loses its masters', () => {
  it.each(kinds(1, ['crash', 'kill', 'partition'] as const))(
    'are all acknowledged or redelivered (%s)',
    async (end) => {
      // A partitioned master keeps appending, so the tail that it later truncates can span log files.
      if (end === 'partition') allowErrorLogs(SEGMENT_TRUNCATED);
      const run = await runPopping(1, end);
      expect(run.sent.length).toBeGreaterThan(100);
      expect(verdictOf(run)).toEqual(GOOD);
    },
  );

  it.each(kinds(1, [1000, 10_000]))('are not lost in a run of %i messages', async (messages) => {
    const run = await runPopping(3, 'kill', {}, messages);
    expect(run.sent.length).toBeGreaterThan(messages * 0.99);
    expect(verdictOf(run)).toEqual(GOOD);
  });

  it('are not lost when checkpoints are buffered in memory', async () => {
    expect(verdictOf(await runPopping(2, 'kill', { enablePopBufferMerge: 'true' }))).toEqual(GOOD);
  });
});
