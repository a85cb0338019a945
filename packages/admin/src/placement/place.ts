import { parseAddress } from '@batonmq/host';

/** The failure domains of a node. */
export interface Place {
  readonly machine: string;
  /** Undefined if the node reports none, as RocketMQ's servers do. */
  readonly zone: string | undefined;
}

/** @param config the node's configuration; undefined if it did not respond */
export const placeOf = (address: string, config: ReadonlyMap<string, string> | undefined): Place => ({
  machine: config?.get('machineName') || (parseAddress(address)?.host ?? address),
  zone: config?.get('zoneName') || undefined,
});
