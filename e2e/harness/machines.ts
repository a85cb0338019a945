import type { LocalClusterOptions } from 'batonmq';

/** Hosts with separate addresses that can be partitioned. Implemented in e2e/harness/network.mjs. */
export interface Machines {
  readonly hostAddress: string;
  hostOf(index: number): string;
  /** The floating address advertised to clients, if any. */
  floatingOf?(index: number): string;
  commandOf(index: number, args: readonly string[]): [string, string[]];
  cut(index: number): void;
  heal(index: number): void;
  remove(): void;
}

/** Converts to the `machines` option of a cluster. */
export function placesOn(machines: Machines, brokers: number): NonNullable<LocalClusterOptions['machines']> {
  const places = Array.from({ length: brokers }, (_, index) => {
    const [command, args] = machines.commandOf(index, []);
    const floatingAddress = machines.floatingOf?.(index);
    const own = { address: machines.hostOf(index), command: [command, ...args] };
    return floatingAddress === undefined ? own : { ...own, floatingAddress };
  });
  return { here: machines.hostAddress, brokers: places };
}
