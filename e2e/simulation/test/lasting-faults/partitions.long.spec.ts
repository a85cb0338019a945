// An outage ends with its network fault, although TCP has backed off on every connection.
import { allowErrorLogs } from '../error-logs';
import { seeds } from '../seeds/depth';
import { ThreeMachines } from './three-machines';

const RESUME_MS = 5000;

function separateMachines(site: ThreeMachines): void {
  site.cluster.partition(site.serversOn(1), site.serversOn(2, 3));
  site.cluster.partition(site.serversOn(2), site.serversOn(3));
}

const PARTITIONS = {
  'all machines': separateMachines,
  'all machines and the clients': (site: ThreeMachines) => {
    separateMachines(site);
    site.cluster.partition(['proxy', 'direct'], site.serversOn(1, 2, 3));
  },
  "the master's machine": (site: ThreeMachines) => site.cluster.partition(site.serversOn(1), site.serversOn(2, 3)),
  "a slave's machine": (site: ThreeMachines) => site.cluster.partition(site.serversOn(3), site.serversOn(1, 2)),
};

// A master that was replaced truncates what it appended alone.
beforeEach(() => allowErrorLogs(/moved a segment past the log end/));

describe.each([
  ['all machines', 20],
  ['all machines', 31],
  ['all machines and the clients', 120],
  ["the master's machine", 31],
  ["a slave's machine", 31],
] as const)('a partition of %s for %i s', (name, seconds) => {
  it.each(seeds(1, 10))('leaves nothing impaired (seed %i)', async (seed) => {
    const site = await ThreeMachines.start({ seed, traceLevel: 'warn' });
    const { world } = site.cluster;
    await site.pass(world.random.next() * 5000);
    PARTITIONS[name](site);
    await site.pass(seconds * 1000);

    site.cluster.heal();
    await site.untilServed(RESUME_MS);
    expect(await site.longestPauseIn(RESUME_MS)).toBeLessThan(2000);
    expect(site.members).toEqual([1, 2, 3]);
    expect(await site.longestPauseIn(10_000)).toBeLessThan(2000);

    expect(site.epoch).toBe(name === "the master's machine" ? 2 : 1);
    const warnings = world.trace.join('\n');
    expect(warnings).toContain('a network fault left silent');
    expect(warnings).not.toContain('unfit to be master');
    site.startConsumer();
    expect(await site.unconsumed()).toEqual([]);
  });
});
