import type { Host } from '@batonmq/host';

/** Gives a simulated host time shares whose turns begin only when the test grants them. */
export function holdTurns({ network }: Host) {
  const owners: unknown[] = [];
  const waiting: (() => void)[] = [];
  const turn = (owner: unknown) => (owners.push(owner), new Promise<void>((resolve) => waiting.push(resolve)));
  Object.defineProperty(network, 'timeShares', { value: { turn } });
  return { owners, grant: () => waiting.splice(0).forEach((resolve) => resolve()) };
}
