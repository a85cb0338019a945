import { MasterCaller, MasterTable, type NameServers } from '@batonmq/cluster-client';
import { codeOf, errorFields, type Host } from '@batonmq/host';
import { standardRequests, ForwardingHeader, releasePopped, type RequestCatalog } from '@batonmq/protocol';
import {
  ResponseCode,
  type Credentials,
  type OutgoingRequest,
  type RemotingClient,
  type RemotingCommand,
} from '@batonmq/remoting';
import { REQUEST_BYTES, RequestSigner, clientMemoryOf } from '@batonmq/remoting/internals';
import { withDeadline, type CallContext } from '../access/call-context';
import { userOf } from '../call';
import { StatusError } from '../errors';

const RELEASE_MS = 3000;
/** Releasing an abandoned pop takes a request per message. Without room, the messages stay invisible for their time. */
const RELEASE_BYTES = 32 * REQUEST_BYTES;

/** The least time between two lookups for groups that calls go around. */
const SKIPPED_LOOKUP_MS = 1000;

const noMaster = (brokerName: string): StatusError =>
  new StatusError('HA_NOT_AVAILABLE', `no broker is master of ${brokerName}`);

/** Sends requests to the current master of a replica group, with the credentials and deadline of a client's call. */
export class Brokers extends MasterTable {
  /** When any master last acknowledged a send. Monotonic ms. */
  lastStoredMs = -Infinity;
  private readonly caller: MasterCaller;
  private readonly signer: RequestSigner;
  private nextLookupMs = -Infinity;

  constructor(
    protected override readonly host: Pick<Host, 'clock' | 'timers' | 'log' | 'checksums' | 'random' | 'limits'>,
    private readonly client: RemotingClient,
    nameServers: NameServers,
    private readonly own?: Credentials,
    private readonly catalog: RequestCatalog = standardRequests,
  ) {
    super(host, nameServers);
    this.signer = new RequestSigner(host.checksums);
    this.caller = new MasterCaller(host, {
      backoffMs: [20, 400],
      watchMs: 1000,
      overdueWatchMs: 200,
      returnsLimits: true,
      catalog,
    });
    this.onNewMaster(() => this.caller.abandonReplaced());
  }

  /**
   * Whether a call has a master to go to, for a caller that takes another group otherwise. No call then misses the
   * master, so this looks for it in the background.
   */
  isReady(brokerName: string, user: string | undefined): boolean {
    if (this.hasMaster(brokerName)) return true;
    const nowMs = this.host.clock.monotonicMs();
    if (nowMs >= this.nextLookupMs) {
      this.nextLookupMs = nowMs + SKIPPED_LOOKUP_MS;
      // Without name servers the last table stays in use.
      this.refresh().catch(() => {});
    }
    return this.unlistedMaster(brokerName, user) !== undefined;
  }

  stop(): void {
    this.caller.stop();
  }

  /**
   * Sends a request to the master and retries it until the deadline; see `MasterCaller.invoke`.
   * @throws StatusError HA_NOT_AVAILABLE without a master; ClientError, RemotingError the failure of the last attempt
   */
  async invoke(brokerName: string, request: OutgoingRequest, context: CallContext): Promise<RemotingCommand> {
    const targetAt = (address: string | undefined) => (address === undefined ? undefined : { brokerName, address });
    const onFailure = (): void => this.noteFailure(brokerName, userOf(context));
    try {
      const { response } = await this.caller.invoke({
        client: this.clientFor(context),
        lookup: this,
        deadlineMs: context.deadlineMs,
        target: () =>
          targetAt(this.cachedMaster(brokerName) ?? this.unlistedMaster(brokerName, userOf(context))) ??
          this.masterOf(brokerName).then(targetAt),
        request: () => request,
        onRejection: onFailure,
        onNoResponse: onFailure,
        mayRetry: () => context.mayRetry?.() !== false,
        isAbandoned: () => context.isAbandoned?.() === true,
        onLateResponse: (sent, late) => this.release(brokerName, sent, late, context),
      });
      if (response.code === ResponseCode.SUCCESS && this.catalog.get(request.code)?.kind === 'send') {
        this.lastStoredMs = this.host.clock.monotonicMs();
      }
      return response;
    } catch (error) {
      throw codeOf(error) === 'NO_ROUTE' ? noMaster(brokerName) : error;
    }
  }

  /** Sends a request of the proxy itself to any replica, once. @throws RemotingError */
  invokeAt(address: string, request: OutgoingRequest, timeoutMs: number): Promise<RemotingCommand> {
    const deadlineMs = this.host.clock.monotonicMs() + timeoutMs;
    return this.clientFor({ deadlineMs }).invoke(address, request, timeoutMs);
  }

  private clientFor(context: CallContext): Pick<RemotingClient, 'invoke'> {
    const { via, credentials = via ? undefined : this.own } = context;
    const user = userOf(context);
    // A broker charges a connection to its first signer, so what the proxy signs for a user needs another one.
    const client = via ?? this.client.forUser(user && context.credentials === undefined ? `proxy for ${user}` : user);
    if (credentials === undefined) return client;
    // Only tells the broker whom to charge. It authorizes by this field only together with `bornAt`.
    const isOnBehalf = !via && user !== undefined && user !== credentials.accessKey;
    const origin = isOnBehalf ? ForwardingHeader.encodeSome({ sentBy: user }) : undefined;
    return {
      invoke: (address, request, ms) => {
        const outgoing = origin ? { ...request, header: { ...request.header, ...origin } } : request;
        return client.invoke(address, this.signer.signFor(address, credentials, outgoing), ms);
      },
    };
  }

  private release(brokerName: string, request: OutgoingRequest, response: RemotingCommand, context: CallContext): void {
    const reservation = clientMemoryOf(this.host).requests.payer(userOf(context)).tryReserve(RELEASE_BYTES);
    if (reservation === undefined) return;
    const releaser = withDeadline(context, this.host.clock.monotonicMs() + RELEASE_MS);
    releasePopped(request, response, brokerName, (one) => this.invoke(brokerName, one, releaser))
      .catch((error: unknown) =>
        this.host.log.warn({ brokerName, ...errorFields(error) }, 'failed to release the messages of an abandoned pop'),
      )
      .finally(() => reservation.release());
  }
}
