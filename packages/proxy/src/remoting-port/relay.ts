import { isNotMaster } from '@batonmq/cluster-client/internals';
import { codeOf, textOf, type Host } from '@batonmq/host';
import { defineRequest, sendRequests, type RequestCatalog, type RequestDeclaration } from '@batonmq/protocol';
import { variantOf } from '@batonmq/protocol/internals';
import {
  RemotingClient,
  ResponseCode,
  type Credentials,
  type Peer,
  type RemotingCommand,
  type Response,
} from '@batonmq/remoting';
import {
  SIGNATURE,
  commandOf,
  isOneway,
  onlyDeclared,
  relayedRequest,
  relayedResponse,
  type AddressFallback,
  type BufferBudget,
  type Payer,
} from '@batonmq/remoting/internals';
import type { ProxyAccess } from '../access/proxy-access';
import { turnOf } from '../call';
import type { Brokers } from '../cluster/brokers';
import type { QueryLanes } from '../cluster/query-lanes';
import type { AdvertisedRoutes } from './advertised-routes';
import { firstSuccess } from './first-success';
import { mergeResponses, mergeRuleOf } from './merged-requests';
import { Registration } from './registration';
import type { ReplicaGroups } from './replica-groups';

/** @source ClientConfig.mqClientApiTimeout */
const CLIENT_TIMEOUT_MS = 3000;
/**
 * The part of a client's timeout that the proxy may use. A client that times out closes its connection, which carries
 * the requests to all groups; one that gets an error in time retries at another group.
 */
const TIMEOUT_SHARE = 5 / 6;
const LONGEST_POLL_MS = 60_000;
/** How long a request that any group can serve waits for one before it also asks the next. */
const STAGGER_MS = 200;
/** For requests from a broker to the client. */
const TO_CLIENT_MS = 10_000;

/** Requests of newer releases go to the broker that they name. */
const UNDECLARED = defineRequest({ code: -1, servedBy: 'broker', retry: 'never', permissions: 'super' });

export interface RelayDeps {
  readonly catalog: RequestCatalog;
  readonly fallback?: AddressFallback;
  readonly requestBudget?: BufferBudget | undefined;
  /** For the partial responses of all relays. */
  readonly inputBudget?: BufferBudget;
  readonly host: Pick<Host, 'clock' | 'timers' | 'log' | 'network'>;
  readonly brokers: Pick<Brokers, 'invoke' | 'nameOf'>;
  readonly routes: Pick<AdvertisedRoutes, 'groupsOf'>;
  readonly groups: Pick<ReplicaGroups, 'names' | 'substitute' | 'failed' | 'served'>;
  readonly access: Pick<ProxyAccess, 'addClientAddress'> | undefined;
  /** For requests to all groups, whose responses are kept until the slowest has arrived. */
  readonly merges: Pick<QueryLanes, 'run'>;
  /** How long clients wait for the response to a send. */
  readonly sendTimeoutMs: number;
  readonly payerOf: (request: RemotingCommand, peer: Peer) => Payer;
}

/** A client's request, with one deadline for all groups that it goes to. */
interface RelayedCall {
  readonly request: RemotingCommand;
  readonly type: RequestDeclaration;
  /** Undefined unless its signature is valid. */
  readonly signer: Credentials | undefined;
  readonly deadlineMs: number;
  readonly isAbandoned: () => boolean;
}

/**
 * Relays one remoting client over dedicated broker connections, so that brokers see it as a separate client. Requests
 * follow the master across failovers.
 */
export class Relay {
  readonly registration: Registration;
  private readonly client: RemotingClient;
  private isStopped = false;

  constructor(
    private readonly deps: RelayDeps,
    private readonly peer: Peer,
  ) {
    const { fallback, requestBudget, inputBudget } = deps;
    this.client = new RemotingClient(deps.host, {
      fallback,
      requestBudget,
      inputBudget,
      user: peer.user,
      isRelay: true,
    });
    this.registration = new Registration(
      deps.host.clock,
      this.client,
      (request) => deps.payerOf(request, peer),
      () => turnOf(deps.host, peer.user),
    );
    for (const type of deps.catalog.values())
      if (type.servedBy === 'client')
        this.client.handle(type.code, (request, broker) => this.toClient(type, request, broker));
  }

  /**
   * Forwards a request to the groups that serve it, and responds before the client's timeout.
   * @param isAbandoned whether the response can no longer be delivered
   * @throws if the request is malformed, or one-way and was not delivered, which only a log line can report
   */
  async forward(request: RemotingCommand, isAbandoned = () => false): Promise<Response> {
    const type = this.deps.catalog.get(request.code) ?? UNDECLARED;
    const pollMs = Math.min(LONGEST_POLL_MS, type.pollTimeOf(request));
    const timeoutMs = variantOf(sendRequests, request.code) ? this.deps.sendTimeoutMs : type.clientTimeoutMs;
    const waitMs = TIMEOUT_SHARE * (timeoutMs ?? CLIENT_TIMEOUT_MS) + pollMs;
    const deadlineMs = this.deps.host.clock.monotonicMs() + waitMs;
    const signer = this.deps.access?.addClientAddress(request, this.peer.remote);
    const call = { request, type, signer, deadlineMs, isAbandoned: () => this.isStopped || isAbandoned() };
    this.registration.record(request);
    const brokerName = type.servedBy === 'all-brokers' ? undefined : type.brokerNameOf(request);
    try {
      return brokerName === undefined
        ? await this.toUnnamed(call)
        : relayedResponse(await this.toGroup(brokerName, call));
    } catch (error) {
      if (isOneway(request)) throw error;
      return unreachable(brokerName, error);
    }
  }

  /** Closes the broker connections, which unregisters the client. */
  stop(): void {
    this.registration.stop();
    this.isStopped = true;
    void this.client.stop();
  }

  private async toUnnamed(call: RelayedCall): Promise<Response> {
    const { request, type } = call;
    const { timers } = this.deps.host;
    const names = await this.deps.groups.names();
    const invoke = (name: string): Promise<Response> => this.toGroup(name, call).then(relayedResponse);
    if (type.servedBy === 'all-brokers' || names.length <= 1) return firstSuccess(timers, names, 0, invoke);
    if (type.anyGroup) return firstSuccess(timers, names, type.retry === 'idempotent' ? STAGGER_MS : Infinity, invoke);
    const rule = mergeRuleOf(request);
    if (rule === undefined) {
      const remark =
        `request ${request.code} does not name its broker, and there are ${names.length} replica groups: ` +
        'connect this client or tool to the name servers, or use a client that sends the broker name (Java since 4.9.5)';
      return { code: ResponseCode.VERSION_NOT_SUPPORTED, remark };
    }
    const routed = await this.deps.routes.groupsOf(type.topicOf(request), this.peer.user);
    return this.deps.merges.run(this.peer.user, async () => {
      const responses = (routed ?? names).map((name) =>
        this.toGroup(name, call).catch((error: unknown) => {
          const { code, remark } = unreachable(name, error);
          return { ...commandOf({ code }), remark };
        }),
      );
      return mergeResponses(rule, await Promise.all(responses));
    });
  }

  private async toGroup(name: string, call: RelayedCall): Promise<RemotingCommand> {
    const { groups, host } = this.deps;
    const { request, type, deadlineMs } = call;
    const substitute = groups.substitute(name, type.servedBy !== 'master', this.peer.user);
    if (substitute === undefined) return this.toMaster(name, call);
    try {
      return await this.via(call).invoke(substitute, relayedRequest(request), deadlineMs - host.clock.monotonicMs());
    } catch (error) {
      if (this.isStopped || !groups.failed(name, type.code, this.peer.user) || codeOf(error) !== 'CONNECT_FAILED')
        throw error;
      return this.toMaster(name, call);
    }
  }

  private async toMaster(name: string, call: RelayedCall): Promise<RemotingCommand> {
    const { brokers, groups } = this.deps;
    const { request, type, deadlineMs, isAbandoned } = call;
    // A retry needs a send id or a shorter poll time, which the signature covers: sign again as the same user.
    const changesOnRetry = type.retry === 'deduplicate' || type.longPollField !== undefined;
    const credentials = changesOnRetry ? call.signer : undefined;
    const outgoing = relayedRequest(request, credentials && { [SIGNATURE]: undefined });
    const mayRetry = (): boolean => !isAbandoned() && groups.failed(name, type.code, this.peer.user);
    const context = { deadlineMs, via: this.via(call), credentials, user: this.peer.user, isAbandoned, mayRetry };
    const response = await brokers.invoke(name, outgoing, context);
    if (!isNotMaster(type, response.code)) groups.served(name, type.code, this.peer.user);
    return response;
  }

  /** One-way requests are forwarded as calls, so that they survive a failover, unless no response would come. */
  private via({ request, type }: RelayedCall): Pick<RemotingClient, 'invoke'> {
    if (!type.hasNoResponse?.(request)) return this.client;
    const sent = commandOf({ code: ResponseCode.SUCCESS });
    return { invoke: (address, outgoing) => this.client.oneway(address, outgoing).then(() => sent) };
  }

  /** Passes on only declared fields, in both directions: a broker's request can carry the credentials of its caller. */
  private async toClient(
    type: RequestDeclaration,
    request: RemotingCommand,
    broker: Peer,
  ): Promise<Response | undefined> {
    // The client responds to the proxy's address, so the broker name is needed to route that response.
    const bname = type.brokerNameOf(request) ?? this.deps.brokers.nameOf(this.client.addressOf(broker));
    const outgoing = relayedRequest(onlyDeclared(request, type.header), { bname });
    if (!isOneway(request))
      return relayedResponse(onlyDeclared(await this.peer.invoke(outgoing, TO_CLIENT_MS), type.response.header));
    this.peer.oneway(outgoing);
    return undefined;
  }
}

const unreachable = (brokerName: string | undefined, error: unknown): Response => ({
  code: ResponseCode.SYSTEM_ERROR,
  remark: `${brokerName ?? 'every replica group'} is unreachable: ${textOf(error)}`,
});
