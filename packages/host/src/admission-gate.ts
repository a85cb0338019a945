import { isHostName } from './address';
import type { AdmissionScope } from './admission-scope';
import type { Host } from './host';
import { canonicalIp, isInNetworks, isLoopback, isPrivateIp, withoutIpv4Mapping } from './ip-address';
import type { PeerGate } from './peer-gate';

/** How long the interfaces and the addresses of names are remembered, so that strangers cannot cause work. */
const REFRESH_MS = 5000;

const ADMITTED = {
  machine: 'its own machine',
  surroundings: 'private networks, its IPv6 subnets and the addresses in its configuration',
};
const REMEDY = {
  machine:
    'set brokerIP1 (in a proxy, remotingAccessAddr) to admit private networks, or bindAddress=0.0.0.0 to admit everyone',
  surroundings: 'enable access control, or set bindAddress=0.0.0.0 to admit everyone',
};

/** Applies an {@link AdmissionScope} to the peers of all ports of a server, and logs those that it refuses. */
export class AdmissionGate implements PeerGate {
  private interfaces = { untilMs: -Infinity, addresses: [] as string[], subnets: [] as string[] };
  private readonly lastAnswers = new Map<string, readonly string[]>();
  private lookup: { names: string; untilMs: number; ranges: Promise<string[]> } | undefined;

  /** @param scopeOf is called for each connection from another machine, because some of its keys are live */
  constructor(
    private readonly host: Pick<Host, 'machine' | 'clock' | 'log'> & { network: Pick<Host['network'], 'resolve'> },
    private readonly scopeOf: () => AdmissionScope,
  ) {}

  /** Logs who is admitted, unless that is everyone. */
  announce(): void {
    const { kind } = this.scopeOf();
    if (kind === 'everyone') return;
    this.host.log.info(
      { admitted: ADMITTED[kind], hint: REMEDY[kind] },
      'without access control, this server does not admit everyone',
    );
  }

  refusalOf(remote: string): string | undefined | Promise<string | undefined> {
    // A link-local address has the name of its interface after `%`.
    const ip = remote.slice(0, remote.lastIndexOf(':')).replace(/%.*/, '');
    const isIn = (networks: readonly string[]): boolean => isInNetworks(ip, networks);
    if (isLoopback(ip)) return undefined;

    const scope = this.scopeOf();
    if (scope.kind === 'everyone' || isIn(this.ownInterfaces().addresses)) return undefined;
    // A socket that its client has already reset has no address, and is no reason for a warning.
    if (canonicalIp(ip) === undefined) return 'the address of this connection is unknown';
    if (scope.kind === 'machine') return this.refuse(ip, scope.kind);
    if (isPrivateIp(ip) || isIn(this.ownInterfaces().subnets) || isIn(scope.named)) return undefined;

    const names = scope.named.filter((one) => isHostName(one) && !one.includes('/'));
    if (names.length === 0) return this.refuse(ip, scope.kind);
    return this.addressesOf(names).then((ranges) => (isIn(ranges) ? undefined : this.refuse(ip, scope.kind)));
  }

  private refuse(ip: string, kind: keyof typeof ADMITTED): string {
    const from = withoutIpv4Mapping(ip);
    const fields = { from, admitted: ADMITTED[kind], hint: REMEDY[kind] };
    this.host.log.warn(fields, 'refused a connection, because this server has no access control');
    return `${from} is not admitted: without access control, this server admits only ${ADMITTED[kind]}. On the server, ${REMEDY[kind]}`;
  }

  private ownInterfaces(): { addresses: string[]; subnets: string[] } {
    const { clock, machine } = this.host;
    if (clock.monotonicMs() < this.interfaces.untilMs) return this.interfaces;
    const networks = machine.networks?.() ?? [machine.address];
    const addresses = networks.map((one) => one.replace(/\/.*/, ''));
    // Rented servers share a public IPv4 subnet with strangers, whereas an IPv6 subnet belongs to one site.
    const subnets = networks.filter((one) => one.includes(':'));
    this.interfaces = { untilMs: clock.monotonicMs() + REFRESH_MS, addresses, subnets };
    return this.interfaces;
  }

  /** A name that cannot be resolved keeps its last addresses, so that a failure of DNS cuts no node off. */
  private addressesOf(names: readonly string[]): Promise<string[]> {
    const { clock, network } = this.host;
    if (this.lookup?.names === names.join() && clock.monotonicMs() < this.lookup.untilMs) return this.lookup.ranges;

    const resolving = names.map(async (name) => {
      const addresses = await network.resolve(name).catch(() => this.lastAnswers.get(name) ?? []);
      this.lastAnswers.set(name, addresses);
      return addresses;
    });
    const ranges = Promise.all(resolving).then((all) => {
      lookup.untilMs = clock.monotonicMs() + REFRESH_MS;
      return all.flat();
    });
    const lookup = { names: names.join(), untilMs: Infinity, ranges };
    this.lookup = lookup;
    return ranges;
  }
}
