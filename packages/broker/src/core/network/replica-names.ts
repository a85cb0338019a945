import { NameServers } from '@batonmq/cluster-client';
import { textOf, type Cancel, type Host } from '@batonmq/host';
import { isHostName, resolveAhead } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import type { RemotingClient } from '@batonmq/remoting';
import type { BrokerSettings } from '../settings';

interface ReplicaNamesDeps {
  readonly host: Host;
  readonly config: BrokerSettings;
  readonly remoting: RemotingClient;
}

const POLL_MS = 2000;
const TIMEOUT_MS = 1000;

/**
 * Resolves the host names of the other replicas in advance, so that the group can form again after a failure that also
 * affects DNS. A broker with IP addresses assumes that the others have them too, and does nothing.
 */
export function resolveReplicaNames({ host, config, remoting }: ReplicaNamesDeps): Cancel {
  const usesNames = [config.brokerIP1, config.brokerIP2].some(isHostName);
  if (!config.enableControllerMode || !usesNames || host.network.resolveAhead === undefined) return () => {};
  const nameServers = new NameServers(remoting, () => config.namesrvAddr);
  /** Each replica's `brokerIP2`, which name servers report only for the master, by its address. */
  const haHosts = new Map<string, string>();

  async function resolveReplica(address: string): Promise<void> {
    resolveAhead(host.network, address);
    if (!haHosts.has(address)) {
      const type = Requests.GetBrokerConfig;
      const response = await remoting.invoke(address, type.request({}), TIMEOUT_MS);
      const haHost = type.response.body.of(response).get('brokerIP2');
      if (haHost === undefined) return;
      haHosts.set(address, haHost);
    }
    resolveAhead(host.network, `${haHosts.get(address)}:${config.listenPort}`);
  }

  async function resolveAll(): Promise<void> {
    const type = Requests.GetBrokerMemberGroup;
    const request = type.request({ clusterName: config.brokerClusterName, brokerName: config.brokerName });
    const { brokerMemberGroup } = type.response.body.of(await nameServers.invoke(request));
    const addresses = Object.values(brokerMemberGroup.brokerAddrs);
    for (const known of haHosts.keys()) if (!addresses.includes(known)) haHosts.delete(known);
    await Promise.all(addresses.map(resolveReplica));
  }

  return host.timers.every(POLL_MS, () => {
    resolveAll().catch((error: unknown) => host.log.debug({ error: textOf(error) }, 'cannot list the replicas'));
  });
}
