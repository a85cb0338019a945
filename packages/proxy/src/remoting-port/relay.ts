import type { Host } from '@batonmq/host';
import { pollTimeOf, type RequestCatalog, type RequestDeclaration } from '@batonmq/protocol';
import {
  RemotingClient,
  RequestCode,
  ResponseCode,
  isOneway,
  onlyDeclared,
  relayedRequest,
  relayedResponse,
  type AddressFallback,
  type OutgoingRequest,
  type Peer,
  type RemotingCommand,
  type Response,
} from '@batonmq/remoting';
import type { CallContext } from '../access/call-context';
import type { Brokers } from '../cluster/brokers';

/**
 * The clients' default request timeout.
 * @source DefaultMQProducer.sendMsgTimeout
 */
const CALL_MS = 3000;
const LONGEST_WAIT_MS = 60_000;

const CLIENT_MS = 10_000;

export interface RelayDeps {
  readonly catalog: RequestCatalog;
  readonly fallback?: AddressFallback;
  readonly host: Pick<Host, 'clock' | 'timers' | 'log' | 'network'>;
  readonly brokers: Pick<Brokers, 'invoke' | 'names' | 'nameOf'>;
}

/**
 * Relays one remoting client over dedicated broker connections, so that brokers see it as a separate client. Requests
 * follow the master across failovers.
 */
export class Relay {
  private readonly client: RemotingClient;
  private heartbeat: OutgoingRequest | undefined;

  constructor(
    private readonly deps: RelayDeps,
    private readonly peer: Peer,
  ) {
    this.client = new RemotingClient(deps.host, { fallback: deps.fallback });
    for (const type of deps.catalog.values())
      if (type.servedBy === 'client')
        this.client.handle(type.code, (request, broker) => this.toClient(type, request, broker));
  }

  /** Forwards to the master of one group. */
  toBroker(brokerName: string, request: RemotingCommand): Promise<Response> {
    const outgoing = relayedRequest(request);
    return this.deps.brokers.invoke(brokerName, outgoing, this.context(outgoing)).then(relayedResponse);
  }

  /** Forwards to all masters. Returns the first successful response, otherwise the last result. */
  async toAll(request: RemotingCommand): Promise<Response> {
    if (request.code === RequestCode.HEART_BEAT) this.heartbeat = relayedRequest(request);
    if (request.code === RequestCode.UNREGISTER_CLIENT) this.heartbeat = undefined;
    const names = await this.deps.brokers.names();
    const responses = await Promise.allSettled(names.map((name) => this.toBroker(name, request)));
    const good = responses.find((one) => one.status === 'fulfilled' && one.value.code === ResponseCode.SUCCESS);
    const chosen = good ?? responses.at(-1);
    if (chosen?.status === 'fulfilled') return chosen.value;
    return {
      code: ResponseCode.SYSTEM_ERROR,
      remark: `no broker responds: ${String(chosen?.reason ?? 'none is known')}`,
    };
  }

  /** Tries each master until one succeeds. */
  async toAny(request: RemotingCommand): Promise<Response> {
    let last: Response = { code: ResponseCode.SYSTEM_ERROR, remark: 'no broker is known' };
    for (const name of await this.deps.brokers.names()) {
      last = await this.toBroker(name, request).catch((error: unknown) => ({
        code: ResponseCode.SYSTEM_ERROR,
        remark: `${name} is unreachable: ${String(error)}`,
      }));
      if (last.code === ResponseCode.SUCCESS) break;
    }
    return last;
  }

  /** Registers the client with a new master; its own next heartbeat could take 30 s. */
  resendHeartbeat(): void {
    const { heartbeat } = this;
    if (heartbeat === undefined || this.peer.closed) return;
    const { brokers } = this.deps;
    brokers
      .names()
      .then((names) => Promise.all(names.map((name) => brokers.invoke(name, heartbeat, this.context(heartbeat)))))
      .catch(() => {}); // best effort: the client's next heartbeat registers it
  }

  stop(): void {
    void this.client.stop();
  }

  private context({ code, header }: OutgoingRequest): CallContext {
    const pollMs = pollTimeOf(this.deps.catalog.get(code), header);
    const deadlineMs = this.deps.host.clock.monotonicMs() + CALL_MS + Math.min(LONGEST_WAIT_MS, pollMs);
    return { deadlineMs, via: this.client };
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
      return relayedResponse(onlyDeclared(await this.peer.invoke(outgoing, CLIENT_MS), type.response.header));
    this.peer.oneway(outgoing);
    return undefined;
  }
}
