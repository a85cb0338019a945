// A commit that raises the baseline of the cost checks must give a reason (README.md, "Cost checks").
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';

const BASELINE = 'e2e/integration/broker/costs/baseline.json';
const RECENT_CHANGES = 10;

/** Returns what git prints; nothing outside a repository, or for a file that a commit lacks. */
const git = (...args) =>
  spawnSync('git', args, { cwd: new URL('../..', import.meta.url), encoding: 'utf8' }).stdout ?? '';
const baselineAt = (commit) => JSON.parse(git('show', `${commit}:${BASELINE}`) || '{}');

/**
 * The costs that have risen without a reason in `message`. A new workload raises nothing, an absent cost is 0, and a
 * removed workload could hide any increase.
 */
function unexplainedIncreases(before, after, message) {
  if (/^Cost-Increase: *\S/m.test(message)) return [];
  const removed = Object.keys(before).filter((workload) => !(workload in after));
  const raised = Object.entries(after).flatMap(([workload, costs]) =>
    Object.keys(costs)
      .filter((cost) => workload in before && costs[cost] > (before[workload][cost] ?? 0))
      .map((cost) => `${workload}: ${cost}`),
  );
  return [...raised, ...removed];
}

const NEEDS_HISTORY = { skip: git('rev-parse', 'HEAD') === '' && 'needs git and a clone' };

test('recent commits explain the costs that they raise', NEEDS_HISTORY, () => {
  const commits = git('log', `-${RECENT_CHANGES}`, '--no-merges', '--format=%H', '--', BASELINE).split('\n');
  for (const commit of commits.filter(Boolean)) {
    const message = git('log', '-1', '--format=%B', commit);
    const raised = unexplainedIncreases(baselineAt(`${commit}^`), baselineAt(commit), message);
    assert.deepEqual(raised, [], `commit ${commit} needs a line "Cost-Increase: <reason>" for ${raised.join(', ')}`);
  }
});

test('only an increase needs a reason', () => {
  const before = { send: { checksums: 2 } };
  const after = { send: { checksums: 1, fileReads: 1 }, pop: { checksums: 5 } };
  assert.deepEqual(unexplainedIncreases(before, after, 'store: verify writes'), ['send: fileReads']);
  assert.deepEqual(unexplainedIncreases(before, after, 'store: verify writes\n\nCost-Increase: reads back'), []);
  assert.deepEqual(unexplainedIncreases(before, { 'plain send': { checksums: 3 } }, 'tests: rename'), ['send']);
});
