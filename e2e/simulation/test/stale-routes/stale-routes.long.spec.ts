import { planReplication } from '../../src';
import { runStaleRoutes } from './stale-route-run';
import { FAULT_ERROR_LOGS } from '../../src/scenario/error-logs';
import { allowErrorLogs } from '../error-logs';

beforeEach(() => allowErrorLogs(...FAULT_ERROR_LOGS));

const SEEDS = Number(process.env['BATONMQ_SEEDS'] ?? 4 * Number(process.env['BATONMQ_DEPTH'] ?? 1));
const FROM = Number(process.env['BATONMQ_FROM'] ?? 1);
const seeds = Array.from({ length: SEEDS }, (_, index) => FROM + index);

// Known loss `clients-wait-30s`.
describe('clients with stale routes get only correct responses under random faults', () => {
  if (SEEDS === 0) it('has no seeds to run', () => {});
  it.each(seeds)('seed %i', async (seed) => {
    const { violations, acknowledged, passed } = await runStaleRoutes(planReplication(seed));
    expect(violations).toEqual([]);
    expect(Math.min(acknowledged, passed)).toBeGreaterThan(0);
  });
});
