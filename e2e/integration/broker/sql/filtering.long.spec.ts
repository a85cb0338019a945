import type { Broker } from '@batonmq/broker';
import type { MessageFilter } from '@batonmq/broker-store';
import { seeds } from '../../support/depth';
import { runFiltering } from './filtering-run';

describe('groups that filter by SQL, while their masters are killed', () => {
  it.each(seeds(1, 10))('get every message that matches, and no other (seed %i)', async (seed) => {
    const { sent, ...wrong } = await runFiltering(seed);
    expect(wrong).toEqual({ missing: [], unwanted: [] });
    expect(sent).toBeGreaterThan(100);
  });

  it('detect a mutant that skips matching messages', async () => {
    let looks = 0;
    const run = await runFiltering(
      1,
      inFilters((filter) => ({
        ...filter,
        matchesMessage: (...record) => ++looks % 20 !== 0 && filter.matchesMessage?.(...record) === true,
      })),
    );
    expect(run.missing.length).toBeGreaterThan(0);
  });

  it('detect a mutant that accepts non-matching messages', async () => {
    let looks = 0;
    const run = await runFiltering(
      1,
      inFilters((filter) => ({
        ...filter,
        matchesMessage: (...record) => ++looks % 20 === 0 || filter.matchesMessage?.(...record) === true,
      })),
    );
    expect(run.unwanted.length).toBeGreaterThan(0);
  });
});

/** Injects a bug into all compiled filters of a broker. */
const inFilters =
  (change: (filter: MessageFilter) => MessageFilter) =>
  ({ core: { filters } }: Broker): void => {
    const compile = filters.compile.bind(filters);
    filters.compile = (type, expression) => {
      const filter = compile(type, expression);
      return filter && type === 'SQL92' ? change(filter) : filter;
    };
  };
