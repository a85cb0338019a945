import { splitAddresses } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import {
  decodeReply,
  type RemotingClient,
  type RemotingCommand,
  type Reply,
  type RequestType,
  type RequestHeader,
} from '@batonmq/remoting';
import type { ElectionSettings } from '../core/replica-group-state';

/** `master`: serving as master. `running`: in another role. `absent`: not found at the address. */
export type ProbeStatus = 'master' | 'running' | 'absent';

/** A broker's self-reported state. */
export interface ProbeResult {
  readonly clusterName: string | undefined;
  readonly brokerName: string | undefined;
  /** Its id in the group; undefined if not reported, as by a Java master. */
  readonly brokerId: number | undefined;
  readonly isMaster: boolean;
  /** Its last epoch and log end; -1 if not reported. */
  readonly epoch: number;
  readonly maxOffset: number;
  /** What its registration would say; undefined for a Java broker. */
  readonly settings?: ElectionSettings | undefined;
}

/** The addresses that a broker uses; undefined if not reported. */
export interface BrokerTopology {
  /** Its own HA address and its master's, even if that master is down. */
  readonly haAddress: string | undefined;
  readonly follows: string | undefined;
  readonly nameServers: readonly string[];
}

const TIMEOUT_MS = 500;
const MAX_NAME_SERVERS = 8;
/** The response contains all topics of a broker. */
const TOPICS_TIMEOUT_MS = 3000;

/**
 * Probes brokers at their registered addresses, since heartbeats and requests on an open port can be forged. Uses
 * GET_BROKER_EPOCH_CACHE (1007), which Java brokers also support.
 */
export class BrokerProbe {
  /** Concurrent probes of an address share one request. */
  private readonly inFlight = new Map<string, Promise<ProbeResult | undefined>>();

  private readonly called = new Set<string>();

  constructor(private readonly client: Pick<RemotingClient, 'invoke' | 'invokeOnNewConnection'>) {}

  async statusOf(address: string, brokerName: string, brokerId: number): Promise<ProbeStatus> {
    const result = await this.inspect(address, brokerId);
    if (result === undefined || (result.brokerName !== undefined && result.brokerName !== brokerName)) return 'absent';
    return result.isMaster ? 'master' : 'running';
  }

  /** undefined if there is no response, or if the address has moved to another replica. */
  async inspect(address: string, brokerId: number): Promise<ProbeResult | undefined> {
    const result = await this.probeShared(address);
    return result !== undefined && isAnother(result, brokerId) ? undefined : result;
  }

  /** Connects to a broker, which only looks whether that works (docs/internals/replication.md, "Closed ports"). */
  async call(address: string): Promise<void> {
    if (this.called.has(address)) return;
    this.called.add(address);
    await this.client
      .invokeOnNewConnection(address, Requests.GetBrokerEpochCache.request({}), TIMEOUT_MS)
      .catch(() => {});
    this.called.delete(address);
  }

  private probeShared(address: string): Promise<ProbeResult | undefined> {
    const before = this.inFlight.get(address);
    if (before !== undefined) return before;
    const response = this.probeOnce(address).finally(() => this.inFlight.delete(address));
    this.inFlight.set(address, response);
    return response;
  }

  private async probeOnce(address: string): Promise<ProbeResult | undefined> {
    try {
      return parseProbeResult(await this.client.invoke(address, Requests.GetBrokerEpochCache.request({}), TIMEOUT_MS));
    } catch {
      return undefined;
    }
  }

  /**
   * A master's current epoch, or -1. Read from its topic config version, because the epoch file lags while nothing is
   * written (controller.md 8.5).
   */
  async masterEpochOf(address: string): Promise<number> {
    try {
      const { dataVersion } = await this.read(address, Requests.GetAllTopicConfig, {}, TOPICS_TIMEOUT_MS);
      return dataVersion?.stateVersion ?? -1;
    } catch {
      return -1;
    }
  }

  async topologyOf(address: string): Promise<BrokerTopology> {
    const [config, follows] = await Promise.all([
      this.configOf(address).catch(() => new Map<string, string>()),
      this.masterOf(address).catch(() => undefined),
    ]);
    const ip = config.get('brokerIP2');
    const haPort = Number(config.get('haListenPort') ?? 0);
    // The default HA port, listenPort + 1, does not appear in the configuration.
    const port = haPort > 0 ? haPort : Number(config.get('listenPort')) + 1;
    const nameServers = splitAddresses(config.get('namesrvAddr') ?? '').slice(0, MAX_NAME_SERVERS);
    return { haAddress: ip ? `${ip}:${port}` : undefined, follows, nameServers };
  }

  /** The master address registered at this name server; undefined if there is none or the request fails. */
  async registeredMaster(nameServer: string, clusterName: string, brokerName: string): Promise<string | undefined> {
    try {
      const body = await this.read(nameServer, Requests.GetBrokerMemberGroup, { clusterName, brokerName }, TIMEOUT_MS);
      return body.brokerMemberGroup.brokerAddrs['0'];
    } catch {
      return undefined;
    }
  }

  private async configOf(address: string): Promise<ReadonlyMap<string, string>> {
    return await this.read(address, Requests.GetBrokerConfig, {}, TIMEOUT_MS);
  }

  private async masterOf(address: string): Promise<string | undefined> {
    const status = await this.read(address, Requests.GetBrokerHaStatus, {}, TIMEOUT_MS);
    return status.haClientRuntimeInfo?.masterAddr || undefined;
  }

  private async read<T extends RequestType>(
    address: string,
    type: T,
    header: RequestHeader<T>,
    timeoutMs: number,
  ): Promise<Reply<T>['body']> {
    return decodeReply(type, await this.client.invoke(address, type.request(header), timeoutMs)).body;
  }
}

/** Parses a response to 1007. */
export function parseProbeResult(response: Pick<RemotingCommand, 'body'>): ProbeResult {
  const cache = Requests.GetBrokerEpochCache.response.body.of(response);
  const brokerId = cache.brokerControllerId ?? cache.brokerId;
  return {
    clusterName: cache.clusterName || undefined,
    brokerName: cache.brokerName || undefined,
    brokerId: brokerId > 0 ? brokerId : undefined,
    isMaster: cache.brokerId === 0,
    epoch: cache.epochList.at(-1)?.epoch ?? -1,
    maxOffset: cache.maxOffset,
    settings: cache.electionSettings,
  };
}

/** Whether the response definitely came from a different broker. */
export const isAnother = (result: Pick<ProbeResult, 'brokerId'>, brokerId: number): boolean =>
  result.brokerId !== undefined && result.brokerId !== brokerId;
