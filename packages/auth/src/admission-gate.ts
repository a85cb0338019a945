import type { Host } from '@batonmq/host';
import { isLoopback, withoutIpv4Mapping, isHostName, type PeerGate } from '@batonmq/host/internals';
import { isInside, readAddress, readNetwork, type AddressRange, type AddressSegments } from './addresses';
import type { AdmissionScope } from './admission-scope';

const rangesOf = (networks: readonly string[]): AddressRange[] =>
  networks.map((text) => readNetwork(text.replace(/^\[(.*)\]$/, '$1'))).filter((range) => range !== undefined);

/** Private (RFC 1918, RFC 4193), shared (RFC 6598) and link-local networks, which the Internet does not route. */
const NOT_PUBLIC = rangesOf([
  '10.0.0.0/8',
  '172.16.0.0/12',
  '192.168.0.0/16',
  '100.64.0.0/10',
  '169.254.0.0/16',
  'fc00::/7',
  'fe80::/10',
]);

/** How long the interfaces and the addresses of names are remembered, so that strangers cannot cause work. */
const REFRESH_MS = 5000;

const ADMITTED = {
  machine: 'its own machine',
  surroundings: 'its subnets, private networks and the addresses in its configuration',
};
const REMEDY = {
  machine:
    'set brokerIP1 (in a proxy, remotingAccessAddr) to admit private networks, or bindAddress=0.0.0.0 to admit everyone',
  surroundings: 'enable access control, or set bindAddress=0.0.0.0 to admit everyone',
};

/** Applies an {@link AdmissionScope} to the peers of all ports of a server, and logs those that it refuses. */
export class AdmissionGate implements PeerGate {
  private interfaces = { untilMs: -Infinity, addresses: [] as AddressRange[], subnets: [] as AddressRange[] };
  private readonly lastAnswers = new Map<string, readonly string[]>();
  private lookup: { names: string; untilMs: number; ranges: Promise<AddressRange[]> } | undefined;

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
    const address: AddressSegments = readAddress(ip) ?? [];
    const isIn = (ranges: readonly AddressRange[]): boolean => ranges.some((range) => isInside(address, range));
    if (isLoopback(ip)) return undefined;

    const scope = this.scopeOf();
    if (scope.kind === 'everyone' || isIn(this.ownInterfaces().addresses)) return undefined;
    // A socket that its client has already reset has no address, and is no reason for a warning.
    if (address.length === 0) return 'the address of this connection is unknown';
    if (scope.kind === 'machine') return this.refuse(ip, scope.kind);
    if (isIn(NOT_PUBLIC) || isIn(this.ownInterfaces().subnets) || isIn(rangesOf(scope.named))) return undefined;

    const names = scope.named.filter((one) => isHostName(one) && !one.includes('/'));
    if (names.length === 0) return this.refuse(ip, scope.kind);
    return this.addressesOf(names).then((ranges) => (isIn(ranges) ? undefined : this.refuse(ip, scope.kind)));
  }

  private refuse(ip: string, kind: keyof typeof ADMITTED): string {
    const from = withoutIpv4Mapping(ip);
    const fields = { from, admitted: ADMITTED[kind], hint: REMEDY[kind] };
    this.host.log.warn(fields, 'refused a connection, because this server has neither access control nor bindAddress');
    return `${from} is not admitted: without access control, this server admits only ${ADMITTED[kind]}. On the server, ${REMEDY[kind]}`;
  }

  private ownInterfaces(): { addresses: AddressRange[]; subnets: AddressRange[] } {
    const { clock, machine } = this.host;
    if (clock.monotonicMs() < this.interfaces.untilMs) return this.interfaces;
    const networks = machine.networks?.() ?? [machine.address];
    const addresses = rangesOf(networks.map((one) => one.replace(/\/.*/, '')));
    this.interfaces = { untilMs: clock.monotonicMs() + REFRESH_MS, addresses, subnets: rangesOf(networks) };
    return this.interfaces;
  }

  /** A name that cannot be resolved keeps its last addresses, so that a failure of DNS cuts no node off. */
  private addressesOf(names: readonly string[]): Promise<AddressRange[]> {
    const { clock, network } = this.host;
    if (this.lookup?.names === names.join() && clock.monotonicMs() < this.lookup.untilMs) return this.lookup.ranges;

    const resolving = names.map(async (name) => {
      const addresses = await network.resolve(name).catch(() => this.lastAnswers.get(name) ?? []);
      this.lastAnswers.set(name, addresses);
      return rangesOf(addresses);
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
