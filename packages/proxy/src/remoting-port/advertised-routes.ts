import type { NameServers } from '@batonmq/cluster-client';
import type { DiagnosticsReport, Host } from '@batonmq/host';
import { Requests, OWN_RELEASE, diagnosticsField, type BrokerData } from '@batonmq/protocol';
import { ResponseCode, writeJson, type RemotingCommand, type Response } from '@batonmq/remoting';
import { relayedResponse } from '@batonmq/remoting/internals';

const RETRY_PREFIX = '%RETRY%';
/** No topic has a longer name. */
export const MAX_ROUTED_LENGTH = 255;

interface AdvertisedRoutesDeps {
  readonly nameServers: Pick<NameServers, 'invoke' | 'routeResponse'>;
  readonly clusterName: string;
  readonly limits: Pick<Host['limits'], 'lastReached'>;
  /** The `host:port` at which clients reach the proxy. */
  address(): string;
  /** See `expiringCertificateMs`. */
  certificateExpiresMs(): number | undefined;
  diagnostics(): Promise<DiagnosticsReport>;
  grpcPort(): number;
  brokerNames(): Promise<readonly string[]>;
  /** See `ReplicaGroups.isOutageRecent`. */
  isOutageRecent(brokerName: string): boolean;
  /** Whether 5.x consumers of this group are connected. */
  hasConsumers(group: string): Promise<boolean>;
}

/**
 * Answers name server requests with each broker address replaced by the proxy's. The broker ids are kept, because
 * producers avoid a group that has no id 0. Only during an election does a route have an id 0 that is not listed.
 */
export class AdvertisedRoutes {
  constructor(private readonly deps: AdvertisedRoutesDeps) {}

  /** @throws ClientError NO_NAME_SERVER */
  async route(request: RemotingCommand): Promise<Response> {
    const type = Requests.GetRouteInfoByTopic;
    const header = type.header.of(request);
    const { response, route } = await this.deps.nameServers.routeResponse(header);
    if (route !== undefined) {
      return success({ ...route, brokerDatas: route.brokerDatas.map((one) => this.here(this.throughElection(one))) });
    }
    const group = header.topic.startsWith(RETRY_PREFIX) ? header.topic.slice(RETRY_PREFIX.length) : '';
    if (group === '' || !(await this.deps.hasConsumers(group))) return relayedResponse(response);
    // Tools find a group's consumers through its retry topic, which groups of 5.x clients do not have.
    const { clusterName: cluster } = this.deps;
    const brokerAddrs = { 0: this.deps.address() };
    const brokerDatas = (await this.deps.brokerNames()).map((brokerName) => ({ brokerName, cluster, brokerAddrs }));
    return success({ brokerDatas, queueDatas: [] });
  }

  /**
   * Also reports the limits that this proxy has reached, its diagnostics and a certificate that expires, because
   * a proxy has no status request of its own.
   * @throws ClientError NO_NAME_SERVER
   */
  async clusterInfo(request: RemotingCommand): Promise<Response> {
    const type = Requests.GetBrokerClusterInfo;
    const response = await this.deps.nameServers.invoke(type.request({}));
    if (response.code !== ResponseCode.SUCCESS) return relayedResponse(response);
    const { brokerAddrTable, clusterAddrTable } = type.response.body.of(response);
    const groups = Object.entries(brokerAddrTable).map(([name, one]) => [name, this.here(one)] as const);
    const reached = this.deps.limits.lastReached().map(({ limit, agoMs }) => [limit, agoMs] as const);
    const limitReachedAgoMs = Object.fromEntries(reached);
    return success({
      brokerAddrTable: Object.fromEntries(groups),
      clusterAddrTable,
      limitReachedAgoMs,
      ...OWN_RELEASE,
      certificateExpiresMs: this.deps.certificateExpiresMs(),
      grpcPort: this.deps.grpcPort(),
      ...(asksForDiagnostics(request) && diagnosticsField(await this.deps.diagnostics())),
    });
  }

  /** The groups that a direct client would ask. Undefined without a topic or a route, as for an LMQ. */
  async groupsOf(topic: string | undefined): Promise<string[] | undefined> {
    if (!topic || topic.length > MAX_ROUTED_LENGTH) return undefined;
    const answer = await this.deps.nameServers.routeResponse({ topic }).catch(() => undefined);
    return answer?.route?.brokerDatas.map(({ brokerName }) => brokerName);
  }

  private throughElection(broker: BrokerData): BrokerData {
    if (broker.brokerAddrs[0] !== undefined || !this.deps.isOutageRecent(broker.brokerName)) return broker;
    return { ...broker, brokerAddrs: { ...broker.brokerAddrs, 0: this.deps.address() } };
  }

  private here(broker: BrokerData): BrokerData {
    const address = this.deps.address();
    return { ...broker, brokerAddrs: Object.fromEntries(Object.keys(broker.brokerAddrs).map((id) => [id, address])) };
  }
}

export function asksForDiagnostics(request: RemotingCommand): boolean {
  const type = Requests.GetBrokerClusterInfo;
  return request.code === type.code && type.header.of(request).withDiagnostics === true;
}

const success = (body: object): Response => ({ code: ResponseCode.SUCCESS, body: writeJson(body) });
