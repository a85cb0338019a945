import { readNetworkConfig } from '@batonmq/config';
import type { Host } from '@batonmq/host';
import { AdmissionGate, admissionScope } from '@batonmq/host/internals';
import type { Properties } from './launch';

/**
 * The gate of all ports of a program.
 * @param updatedKeys see `Composition.updatedKeys`
 * @returns undefined if it admits everyone
 */
export function gateFor(
  host: Host,
  properties: Properties,
  updatedKeys: () => ReadonlyMap<string, string> | undefined = () => undefined,
): AdmissionGate | undefined {
  const { source, machine, servesMessages = false } = properties;
  const tls = readNetworkConfig(host, properties.map, source, machine);
  // The environment's name servers are the default of the key.
  const map = new Map([['namesrvAddr', machine.namesrvAddr ?? ''], ...properties.map]);
  const atStart = admissionScope({ map, tls, servesMessages });
  if (atStart.kind === 'everyone') return undefined;

  return new AdmissionGate(host, () => {
    const updated = updatedKeys();
    return updated?.size ? admissionScope({ map: new Map([...map, ...updated]), tls, servesMessages }) : atStart;
  });
}
