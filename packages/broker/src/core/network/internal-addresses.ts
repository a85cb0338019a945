import type { ReplicationService } from '@batonmq/broker-ha';
import { NameServers } from '@batonmq/cluster-client';
import { internalAddressOf } from '@batonmq/protocol';
import type { RemotingClient } from '@batonmq/remoting';
import type { BrokerRole } from '../role/role';

interface Deps {
  readonly config: { readonly namesrvAddr: string | undefined };
  readonly remoting: Pick<RemotingClient, 'invoke'>;
  readonly role: Pick<BrokerRole, 'masterAddress'>;
  readonly replication: Pick<ReplicationService, 'replicas'> | undefined;
}

/** Finds `brokerIP2:listenPort` of other brokers, for when their advertised address is unreachable. */
export class InternalAddresses {
  /** From the last registration response, which RocketMQ's name servers also send. */
  master: { readonly address: string | undefined; readonly haAddress: string } | undefined;
  private readonly nameServers: NameServers;

  constructor(private readonly deps: Deps) {
    this.nameServers = new NameServers(deps.remoting, () => deps.config.namesrvAddr);
  }

  async lookup(address: string): Promise<string | undefined> {
    const member = await this.deps.replication?.replicas.memberAt(address);
    if (member?.internalAddress !== undefined) return member.internalAddress;
    if (address === this.deps.role.masterAddress && address === this.master?.address) {
      return internalAddressOf(address, this.master.haAddress);
    }
    // Anyone can register an address with a name server, so it must not decide where link proofs are sent.
    return member === undefined ? this.nameServers.internalAddressOf(address) : undefined;
  }
}
