import { isNotMaster } from '@batonmq/cluster-client';
import { codeOf, textOf, type FixedText, type Host } from '@batonmq/host';
import { sleep } from '@batonmq/host/internals';
import {
  defineRequest,
  sendRequests,
  ForwardingHeader,
  variantOf,
  type RequestCatalog,
  type RequestDeclaration,
} from '@batonmq/protocol';
import {
  RemotingClient,
  ResponseCode,
  type Credentials,
  type Peer,
  type RemotingCommand,
  type Response,
} from '@batonmq/remoting';
import {
  type SilentConnections,
  LimitExceeded,
  SIGNATURE,
  accessKeyOf,
  clientMemoryOf,
  commandOf,
  contentBytesOf,
  inputBudgetOf,
  isOneway,
  limitOf,
  onlyDeclared,
  relayedRequest,
  relayedResponse,
  withFields,
  type AddressFallback,
  type BufferBudget,
  type HandshakeQueue,
  type Payer,
  type Reservation,
} from '@batonmq/remoting/internals';
import type { ProxyAccess } from '../access/proxy-access';
import type { Brokers } from '../cluster/brokers';
import type { AdvertisedRoutes } from './advertised-routes';
import { firstSuccess } from './first-success';
import { mergeResponses, mergeRuleOf } from './merged-requests';
import { Registration } from './registration';
import type { ReplicaGroups } from './replica-groups';
import { isLogicalBroker, type StaticQueues } from './static-queues';

/** @source ClientConfig.mqClientApiTimeout */
const CLIENT_TIMEOUT_MS = 3000;
/**
 * The part of a client's timeout that the proxy may use. A client that times out closes its connection, which carries
 * the requests to all groups; one that gets an error in time retries at another group.
 */
const TIMEOUT_SHARE = 5 / 6;
/** No client waits for a one-way send, and none would repeat it, so a busy broker gets more time. */
const ONEWAY_SEND_MS = 18_000;
/** How often that time is granted while the request's connection waits behind the TLS handshakes of others. */
const ONEWAY_SEND_ROUNDS = 5;
const QUOTA_RETRY_MS = 50;
const LONGEST_POLL_MS = 60_000;
/** How long a request that any group can serve waits for one before it also asks the next. */
const STAGGER_MS = 200;
/** For requests from a broker to the client. */
const TO_CLIENT_MS = 10_000;

const NAME_THE_BROKER =
  'connect this client or tool to the name servers, or use a client that sends the broker name ' +
  '(Java since 4.9.5, but not 5.0.0, which Spring starter 2.2.3 uses)';

/** Requests of newer releases go to the broker that they name. */
const UNDECLARED = defineRequest({ code: -1, servedBy: 'broker', retry: 'never', permissions: 'super' });

export interface RelayDeps {
  readonly catalog: RequestCatalog;
  readonly fallback?: AddressFallback;
  readonly silence?: SilentConnections;
  readonly requestBudget?: BufferBudget | undefined;
  readonly handshakes?: HandshakeQueue;
  readonly host: Pick<Host, 'clock' | 'timers' | 'log' | 'network' | 'limits'>;
  readonly brokers: Pick<Brokers, 'invoke' | 'nameOf' | 'hasMaster' | 'cachedMaster'>;
  readonly routes: Pick<AdvertisedRoutes, 'groupsOf'>;
  readonly staticQueues: Pick<StaticQueues, 'toLeader'>;
  readonly groups: Pick<ReplicaGroups, 'names' | 'substitute' | 'failed' | 'served'>;
  readonly access: Pick<ProxyAccess, 'verifiedSignerOf' | 'addClientAddress'> | undefined;
  /** How long clients wait for the response to a send. */
  readonly sendTimeoutMs: number;
  readonly payerOf: (request: RemotingCommand) => Payer;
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
  private hasWarned = false;
  private lastThrottled: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly deps: RelayDeps,
    private readonly peer: Peer,
  ) {
    const { fallback, requestBudget, handshakes, silence } = deps;
    this.client = new RemotingClient(deps.host, {
      fallback,
      requestBudget,
      handshakes,
      silence,
      inputBudget: inputBudgetOf(deps.host),
      user: peer.user,
      isRelay: true,
      pipeline: { has: (code) => deps.catalog.get(code)?.kind === 'send', stepMs: TIMEOUT_SHARE * deps.sendTimeoutMs },
    });
    this.registration = new Registration(deps.host.clock, this.client, deps.payerOf);
    for (const type of deps.catalog.values()) {
      if (type.servedBy === 'client') {
        this.client.handle(type.code, (request, broker) => this.toClient(type, request, broker));
      }
    }
  }

  /**
   * Forwards a request to the groups that serve it, and responds before the client's timeout.
   * @param isAbandoned whether the response can no longer be delivered
   * @param waitedMs the part of the client's timeout that has passed already
   * @throws if the request is malformed, or one-way and was not delivered, which only a log line can report
   */
  async forward(request: RemotingCommand, isAbandoned = () => false, waitedMs = 0): Promise<Response> {
    const type = this.deps.catalog.get(request.code) ?? UNDECLARED;
    const pollMs = Math.min(LONGEST_POLL_MS, type.pollTimeOf(request));
    const sendTimeoutMs = isOneway(request) ? ONEWAY_SEND_MS : this.deps.sendTimeoutMs;
    const timeoutMs = variantOf(sendRequests, request.code) ? sendTimeoutMs : type.clientTimeoutMs;
    const waitMs = TIMEOUT_SHARE * (timeoutMs ?? CLIENT_TIMEOUT_MS) + pollMs;
    const deadlineMs = this.deps.host.clock.monotonicMs() + waitMs - waitedMs;
    const signer = this.deps.access?.verifiedSignerOf(request);
    const call = { request, type, signer, deadlineMs, isAbandoned: () => this.isStopped || isAbandoned() };
    if (!changesOnRetry(type)) this.addClientAddress(call);
    this.registration.record(request);
    const brokerName = type.servedBy === 'all-brokers' ? undefined : type.brokerNameOf(request);
    try {
      if (brokerName === undefined) return await this.toUnnamed(call);
      if (!isLogicalBroker(brokerName)) return relayedResponse(await this.toGroup(brokerName, call));
      return relayedResponse(
        await this.deps.staticQueues.toLeader(type, request, (leader) => this.toGroup(leader, call)),
      );
    } catch (error) {
      if (isOneway(request) || error instanceof LimitExceeded) throw error;
      return unreachable(brokerName, error);
    }
  }

  /** Closes the broker connections, which unregisters the client. */
  stop(): void {
    this.registration.stop();
    this.isStopped = true;
    void this.client.stop();
  }

  private addClientAddress({ request, signer }: RelayedCall): void {
    if (signer !== undefined) this.deps.access?.addClientAddress(request, this.peer.remote, signer);
  }

  private async toUnnamed(call: RelayedCall): Promise<Response> {
    const { request, type } = call;
    const { timers } = this.deps.host;
    const names = await this.deps.groups.names();
    const invoke = (name: string): Promise<Response> => this.toGroup(name, call).then(relayedResponse);
    if (names.length === 1) this.warnIfLimitedToOneGroup(call);
    if (type.servedBy === 'all-brokers' || names.length <= 1) return firstSuccess(timers, names, 0, invoke);
    if (type.anyGroup) return firstSuccess(timers, names, type.retry === 'idempotent' ? STAGGER_MS : Infinity, invoke);
    const rule = mergeRuleOf(request);
    if (rule === undefined) {
      const remark = `request ${request.code} does not name its broker, and there are ${names.length} replica groups: ${NAME_THE_BROKER}`;
      // Some clients hide the remark, and report only that the topic has no route.
      this.warnOnce(request, 'rejecting the requests of a client that does not name its broker');
      return { code: ResponseCode.VERSION_NOT_SUPPORTED, remark };
    }
    const routed = await this.deps.routes.groupsOf(type.topicOf(request));

    const responses = (routed ?? names).map((name) =>
      this.toGroup(name, call).catch((error: unknown) => {
        const { code, remark } = unreachable(name, error);
        return { ...commandOf({ code }), remark };
      }),
    );
    return mergeResponses(rule, await this.collect(responses));
  }

  private warnIfLimitedToOneGroup({ request, type }: RelayedCall): void {
    const isMessaging = type.kind === 'send' || type.longPollField !== undefined;
    if (!isMessaging || type.anyGroup || mergeRuleOf(request) !== undefined) return;
    this.warnOnce(request, 'a client does not name its broker, and will fail once there is a second replica group');
  }

  private warnOnce<Text extends string>({ code, language, version }: RemotingCommand, message: FixedText<Text>): void {
    if (this.hasWarned) return;
    this.hasWarned = true;
    this.deps.host.log.warn(
      { client: this.peer.remote, language, version, request: code, hint: NAME_THE_BROKER },
      message,
    );
  }

  /** Each response is kept until the slowest has arrived, and can be a million times as large as its request. */
  private async collect(responses: readonly Promise<RemotingCommand>[]): Promise<RemotingCommand[]> {
    const payer = clientMemoryOf(this.deps.host).requests.payer(this.peer.user);
    const held: Reservation[] = [];
    const charged = responses.map(async (pending) => {
      const response = await pending;
      held.push(payer.reserve(contentBytesOf(response)));
      return response;
    });
    void Promise.allSettled(charged).then(() => held.forEach((reservation) => reservation.release()));
    return Promise.all(charged);
  }

  private async toGroup(name: string, call: RelayedCall): Promise<RemotingCommand> {
    const { groups, host } = this.deps;
    const { request, type, deadlineMs } = call;
    const substitute = groups.substitute(name, type.servedBy !== 'master', this.peer.user);
    if (substitute === undefined) {
      const slave = type.classicSlaveFallback && groups.substitute(name, true, this.peer.user);
      return slave === undefined ? this.toMaster(name, call) : this.toClassicSlave(name, slave, call);
    }
    if (changesOnRetry(type)) this.addClientAddress(call);
    try {
      return await this.via(call).invoke(substitute, relayedRequest(request), deadlineMs - host.clock.monotonicMs());
    } catch (error) {
      if (this.isStopped || !groups.failed(name, type.code, this.peer.user) || codeOf(error) !== 'CONNECT_FAILED') {
        throw error;
      }
      return this.toMaster(name, call);
    }
  }

  /**
   * Lets a slave serve what a consumer needs to start, while its group has no master. Routes do not show whether the
   * slave is in controller mode, where it would hold the request for an election. So the request is marked as one that
   * must not be forwarded: such a slave then rejects it at once, and it fails like any other that needs the master.
   * A Java slave ignores the mark. It serves the request in either mode, as it does for a direct client.
   */
  private async toClassicSlave(name: string, slave: string, call: RelayedCall): Promise<RemotingCommand> {
    const { request, type, signer, deadlineMs } = call;
    // A further field would invalidate a signature that the proxy cannot renew.
    const mayMark = signer !== undefined || accessKeyOf(request) === undefined;
    const marked = mayMark ? withFields(request, ForwardingHeader.encodeSome({ hop: 0 })) : request;
    if (mayMark) this.addClientAddress({ ...call, request: marked });

    const leftMs = deadlineMs - this.deps.host.clock.monotonicMs();
    const response = await this.via(call).invoke(slave, relayedRequest(marked), leftMs);
    return isNotMaster(type, response) ? this.toMaster(name, call) : response;
  }

  private async toMaster(name: string, call: RelayedCall): Promise<RemotingCommand> {
    const { brokers, groups } = this.deps;
    const { request, type, deadlineMs, isAbandoned } = call;
    const credentials = changesOnRetry(type) ? call.signer : undefined;
    const origin =
      credentials && ForwardingHeader.encodeSome({ bornAt: this.peer.remote, sentBy: credentials.accessKey });
    const outgoing = relayedRequest(request, origin && { [SIGNATURE]: undefined, ...origin });
    // Failing fast lets a client try another group. The sender of a one-way request would not.
    const mayRetry = (): boolean =>
      !isAbandoned() &&
      (groups.failed(name, type.code, this.peer.user) || (isOneway(request) && brokers.hasMaster(name)));
    const context = { deadlineMs, via: this.via(call), credentials, user: this.peer.user, isAbandoned, mayRetry };
    const again = (): Promise<RemotingCommand> =>
      brokers.invoke(name, outgoing, { ...context, deadlineMs: this.deps.host.clock.monotonicMs() + ONEWAY_SEND_MS });
    const first = brokers.invoke(name, outgoing, context);
    const response = await (isOneway(request) && type.kind === 'send'
      ? this.untilConnected(name, first, again)
      : first);
    if (!isNotMaster(type, response)) groups.served(name, type.code, this.peer.user);
    if (!isOneway(request) || !isOverQuota(response)) return response;
    return this.untilAdmitted(again);
  }

  /** Repeats a one-way send that ran out of time only because a healthy master had many other connections to accept. */
  private async untilConnected(
    name: string,
    first: Promise<RemotingCommand>,
    again: () => Promise<RemotingCommand>,
  ): Promise<RemotingCommand> {
    const { brokers, handshakes } = this.deps;
    for (let round = 1, attempt = first; ; round += 1, attempt = again()) {
      try {
        return await attempt;
      } catch (error) {
        const isLate =
          codeOf(error) === 'CONNECT_FAILED' &&
          handshakes?.isAdvancing(brokers.cachedMaster(name) ?? '', this.peer.user);
        if (!isLate || round === ONEWAY_SEND_ROUNDS) throw error;
      }
    }
  }

  /**
   * Repeats the one-way requests that a quota has rejected, one at a time. Their client cannot be told, so it is not
   * read meanwhile.
   */
  private untilAdmitted(send: () => Promise<RemotingCommand>): Promise<RemotingCommand> {
    const resumeReading = this.peer.pause?.();
    const admitted = this.lastThrottled.then(async () => {
      for (;;) {
        const response = await send();
        if (!isOverQuota(response)) return response;
        await sleep(this.deps.host.timers, QUOTA_RETRY_MS);
      }
    });
    this.lastThrottled = admitted.then(resumeReading, () => resumeReading?.());
    return admitted;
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
    if (!isOneway(request)) {
      return relayedResponse(onlyDeclared(await this.peer.invoke(outgoing, TO_CLIENT_MS), type.response.header));
    }
    this.peer.oneway(outgoing);
    return undefined;
  }
}

const unreachable = (brokerName: string | undefined, error: unknown): Response => ({
  code: ResponseCode.SYSTEM_ERROR,
  remark: `${brokerName ?? 'every replica group'} is unreachable: ${textOf(error)}`,
});

const isOverQuota = (response: RemotingCommand): boolean => limitOf(response)?.startsWith('quota.') === true;

/**
 * A retry needs a send id or a shorter poll time, which the signature covers. So each attempt is signed, as the same
 * user.
 */
const changesOnRetry = (type: RequestDeclaration): boolean =>
  type.retry === 'deduplicate' || type.longPollField !== undefined;
