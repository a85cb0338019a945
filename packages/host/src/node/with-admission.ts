import { AdmissionGate } from '../admission-gate';
import { admissionScope } from '../admission-scope';
import { hasChosenAddress } from '../default-address';
import type { Host } from '../host';
import { NodeNetwork } from './network';

/**
 * Gives a server that a program constructs the admission rule of the server programs, unless its network has one.
 * @param given the options that the server was given
 */
export function withAdmission<H extends Pick<Host, 'network' | 'machine' | 'clock' | 'log'>>(
  host: H,
  given: object,
  { servesMessages }: { readonly servesMessages: boolean },
): H {
  const { network } = host;
  if (!(network instanceof NodeNetwork) || network.hasAdmissionRule) return host;
  const entries = Object.entries(given).filter(([key, value]) =>
    key === 'brokerIP1' ? hasChosenAddress(given) : value !== undefined,
  );
  const scope = admissionScope({ map: new Map(entries.map(([key, value]) => [key, String(value)])), servesMessages });
  return scope.kind === 'everyone'
    ? host
    : { ...host, network: network.withGate(new AdmissionGate(host, () => scope)) };
}
