import { parseAddress } from '@batonmq/host';
import { splitAddresses } from '@batonmq/host/internals';
import { controllerMembers } from '@batonmq/protocol';

const MAX_PEERS = 16;

/**
 * Decides which addresses a broker uses for the controllers. A list in `controllerAddr` names them individually. A
 * single address for a larger group is shared (a DNS name or a load balancer): the broker then uses the members' own
 * addresses, and the shared one only to discover them or if they are unreachable.
 */
export class ControllerAddresses {
  readonly configured: readonly string[];
  /** The IP addresses of the configured name, with `fetchControllerAddrByDnsLookup`. */
  resolved: readonly string[] = [];
  /** Whether the last leader could only be reached at a shared address. */
  needsSharedAddress = false;
  private peers: readonly string[] = [];

  constructor(controllerAddr: string) {
    this.configured = splitAddresses(controllerAddr);
  }

  /** One address per controller. A second connection with heartbeats would look like a duplicate broker. */
  get members(): readonly string[] {
    return this.configured.length === 1 && this.peers.length > 1 ? this.peers : this.configured;
  }

  /** Where to look for the leader. */
  get candidates(): readonly string[] {
    return [...new Set([...this.members, ...this.configured, ...this.resolved])];
  }

  isShared(address: string): boolean {
    return !this.members.includes(address);
  }

  /** @param peers the field of response 1005 */
  learn(peers: string | undefined): void {
    const addresses = controllerMembers({ peers })
      .map(({ address }) => address)
      .filter((address) => parseAddress(address) !== undefined);
    if (addresses.length > 0) this.peers = addresses.slice(0, MAX_PEERS);
  }
}
