import { MasterCaller, type MasterLookup, type MasterTarget } from '@batonmq/cluster-client';
import { codeOf, declareLimit, type Cancel, type Host } from '@batonmq/host';
import type { LimitName } from '@batonmq/host/internals';
import {
  standardRequests,
  ForwardingHeader,
  SEND_ID,
  SendIds,
  StaticTopicHeader,
  isReplicatedChange,
  pollTimeOf,
  releasePopped,
  remainingPollTime,
  type RequestCatalog,
  type RequestDeclaration,
} from '@batonmq/protocol';
import {
  ResponseCode,
  type OutgoingRequest,
  type Peer,
  type RemotingClient,
  type RemotingCommand,
  type Response,
  type Sign,
} from '@batonmq/remoting';
import {
  Pool,
  REQUEST_BYTES,
  SIGNATURE,
  accessKeyOf,
  clientMemoryOf,
  contentBytesOf,
  onlyDeclared,
  relayedRequest,
  relayedResponse,
  retainedBytes,
  setFields,
  signatureOf,
} from '@batonmq/remoting/internals';
import { canDeduplicate } from '../../core/write/send-id';
import { ForwardingRules } from './forwarding-rules';

const OPEN_LIMIT = declareLimit('forwardedRequests');

interface Master {
  readonly address: string;
  readonly epoch: number;
}

/** This node's view of the replica group's current master. */
export interface MasterWatch {
  /** Returns `self` if this node is the master, and undefined if no master is known. */
  current(): Master | 'self' | undefined;
  /** Why `current` returns undefined, if more is known than that there is no master. */
  reason?(): string | undefined;
  /** Calls `listener` whenever the master may have changed, until cancelled. */
  whenChanged(listener: () => void): Cancel;
}

/** The connection on which a request arrived. */
export type Origin = Pick<Peer, 'remote' | 'closed' | 'user'>;

const NO_ORIGIN: Origin = { remote: '', closed: false };

/** Settings of a {@link Forwarder}. */
export interface ForwarderOptions {
  readonly brokerName: string;
  /** Default: the standard requests. */
  readonly catalog?: RequestCatalog;
  /** Signs the forwarder's own requests, if its client does not. */
  readonly sign?: Sign | undefined;
  /** Total timeout of a request in ms, including the wait for a master. */
  readonly forwardTimeout: number;
  /**
   * Forward signed requests unchanged. Set it if the client does not sign them again: a signature covers all
   * fields.
   */
  readonly keepsSignatures?: boolean;
  /** The user for whom an admitted request was sent, which may be a proxy's client. Default: its signer. */
  readonly userOf?: (request: RemotingCommand) => string | undefined;
}

/** Maximum number of requests in flight. */
const MAX_OPEN = 20_000;
/** Releasing an abandoned pop takes one request for each of its messages. */
const RELEASE_BYTES = 32 * REQUEST_BYTES;
const MAX_POLL_MS = 60_000;
/**
 * The least timeout of an administrative change. A master waits up to 4 s for its replicas, or 3 s for a silent name
 * server. RocketMQ's tools give up after 5 s.
 */
const CHANGE_MS = 4500;
/** Retry delay if the target was unreachable or not yet master. */
const RETRY_MS = 20;
/** The connection to a new master is replaced if it has been idle for this long. */
const IDLE_MS = 1000;

const unavailable = (reason: string): Response => ({
  code: ResponseCode.SERVICE_NOT_AVAILABLE,
  remark: `service not available now: ${reason}`,
});

/**
 * Forwards requests to the current master, and holds them during an election. A request with an unknown outcome is
 * retried only if it is idempotent or can be deduplicated; otherwise the client gets an error.
 */
export class Forwarder {
  private readonly open: Pool;
  private readonly memory: Pool;
  private readonly sendIds: SendIds;
  private readonly caller: MasterCaller;
  private readonly lookup: MasterLookup;
  /** The target of the last request. */
  private lastTarget: Master = { address: '', epoch: 0 };

  constructor(
    private readonly host: Pick<Host, 'clock' | 'random' | 'limits'> & {
      readonly timers: Pick<Host['timers'], 'after' | 'every'>;
    },
    private readonly client: Pick<RemotingClient, 'forUser' | 'closeIfIdle'>,
    private readonly watch: MasterWatch,
    private readonly options: ForwarderOptions,
  ) {
    this.open = new Pool(host.limits, OPEN_LIMIT, MAX_OPEN, true);
    this.memory = clientMemoryOf(host).requests;
    this.sendIds = new SendIds(host.random);
    this.caller = new MasterCaller(host, { backoffMs: [RETRY_MS, RETRY_MS], catalog: options.catalog });
    this.lookup = {
      cachedMaster: () => {
        const master = watch.current();
        return master === 'self' ? master : master?.address;
      },
      whenChanged: (listener) => watch.whenChanged(listener),
    };
  }

  /** The number of requests in flight. */
  get openCount(): number {
    return this.open.used;
  }

  /**
   * @param client its address becomes the born host of messages
   * @returns the master's response or an error response; undefined if this node has become master, in which case
   * the poll time of `request` has been reduced by the time it was held, and a retried send is marked as such
   */
  forward(request: RemotingCommand, client = NO_ORIGIN): Promise<Response | undefined> {
    return this.withinLimits(
      request,
      (limit) => unavailable(`[LIMIT ${limit}] too many requests are waiting for a master`),
      () => this.forwardWithRetry(request, client),
    );
  }

  /**
   * Holds a request that is not forwarded, within the same limits.
   * @returns false, without calling `wait`, if there is no room
   */
  hold(request: RemotingCommand, wait: () => Promise<void> | undefined): Promise<boolean> {
    return this.withinLimits(
      request,
      () => false,
      async () => {
        await wait();
        return true;
      },
    );
  }

  private async withinLimits<T>(
    request: RemotingCommand,
    otherwise: (limit: LimitName) => T,
    work: () => Promise<T>,
  ): Promise<T> {
    // A poll can keep a whole network buffer alive for long. Other requests are brief, and many share one.
    const isPoll = pollTimeOf(this.typeOf(request.code), relayedRequest(request).header) > 0;
    const bytes = isPoll ? retainedBytes(request) : contentBytesOf(request);
    const user = this.userOf(request);
    const isControl = this.typeOf(request.code)?.kind === 'control';
    if (!this.open.admits(user, 1, isControl)) return otherwise(OPEN_LIMIT);
    if (!this.memory.admits(user, bytes, isControl)) return otherwise('memory.requests');
    this.open.add(user, 1);
    this.memory.add(user, bytes);
    try {
      return await work();
    } finally {
      this.open.add(user, -1);
      this.memory.add(user, -bytes);
    }
  }

  private async forwardWithRetry(original: RemotingCommand, client: Origin): Promise<Response | undefined> {
    const { code, header: fields = {} } = relayedRequest(original);
    const type = this.typeOf(code);
    const pollMs = pollTimeOf(type, fields);
    const timeoutMs = Math.max(this.options.forwardTimeout, isReplicatedChange(type) ? CHANGE_MS : 0);
    const begunMs = this.host.clock.monotonicMs();

    const sendId = fields[SEND_ID]?.toString() ?? this.sendIds.nextFor(code);
    const isRepeatable = type?.retry === 'idempotent' || (!this.isVerbatim(original) && canDeduplicate(original));
    // A proxy that set the id may have retried at the master itself in the meantime.
    const mayBeProcessed = fields[SEND_ID] !== undefined;
    const rules = new ForwardingRules(
      original,
      isRepeatable,
      mayBeProcessed,
      this.watch.reason?.() ?? 'there is no master',
    );

    const isUnwanted = (): boolean => client.closed && (pollMs > 0 || type?.leasesMessages === true);
    let isMaster = false as boolean;
    const result = await this.caller
      .invoke({
        client: { invoke: (address, request, timeoutMs) => this.invoke(address, request, timeoutMs, client) },
        lookup: this.lookup,
        rules,
        deadlineMs: begunMs + timeoutMs + Math.min(MAX_POLL_MS, pollMs),
        target: () => {
          const master = this.watch.current();
          isMaster = master === 'self';
          return typeof master === 'object' ? this.targetAt(master) : undefined;
        },
        request: ({ epoch }) => this.relayed(original, client, epoch, sendId),
        isAbandoned: () => isMaster || isUnwanted(),
        onLateResponse: (_, response, { address }) =>
          client.closed && this.release(address, original, response, client),
      })
      .catch((error: unknown) => {
        // For a typed error, the rules have recorded why the last attempt failed.
        if (codeOf(error) === undefined) throw error;
      });

    if (result !== undefined && !rules.retriesResponse(result.response)) return relayedResponse(result.response);
    if (isUnwanted()) return unavailable('the client has disconnected');
    if (!isMaster) return unavailable(rules.failure);

    setFields(original, remainingPollTime(type, fields, this.host.clock.monotonicMs() - begunMs));
    if (rules.isResend()) setFields(original, ForwardingHeader.encodeSome({ sendId, isResend: true }));
    return undefined;
  }

  private relayed(original: RemotingCommand, client: Origin, hop: number, sendId: string | undefined): OutgoingRequest {
    if (this.isVerbatim(original)) return relayedRequest(original);
    const sender = { bornAt: client.remote || undefined, sentBy: this.userOf(original), isResend: undefined };
    // The user's signature would not cover these fields. Without one, `MasterCaller` may add further fields.
    const fields = Object.assign(ForwardingHeader.encodeSome({ hop, sendId, ...sender }), { [SIGNATURE]: undefined });
    return relayedRequest(this.withoutUnchecked(original), fields);
  }

  private userOf(request: RemotingCommand): string | undefined {
    if (request.author !== undefined) return request.author.user;
    return this.options.userOf?.(request) ?? accessKeyOf(request);
  }

  private isVerbatim(request: RemotingCommand): boolean {
    return this.options.keepsSignatures === true && signatureOf(request) !== undefined;
  }

  /** A user's request that is signed again gains the cluster's permissions, so it keeps only the fields known here. */
  private withoutUnchecked(request: RemotingCommand): RemotingCommand {
    const type = this.typeOf(request.code);
    if (type === undefined || this.options.keepsSignatures || accessKeyOf(request) === undefined) return request;
    return onlyDeclared(request, type.header, ForwardingHeader, StaticTopicHeader);
  }

  private typeOf(code: number): RequestDeclaration | undefined {
    return (this.options.catalog ?? standardRequests).get(code);
  }

  /** Makes popped messages visible again. If that fails, they reappear after their invisible time. */
  private release(address: string, pop: RemotingCommand, response: RemotingCommand, client: Origin): void {
    const { brokerName, forwardTimeout, sign } = this.options;
    const user = this.userOf(pop);
    const reservation = this.memory.payer(user).tryReserve(RELEASE_BYTES);
    if (reservation === undefined) return;
    void releasePopped(relayedRequest(pop), response, brokerName, ({ code, header }) => {
      const one = { code, header: { ...header, ...ForwardingHeader.encodeSome({ sentBy: user }) } };
      return this.invoke(address, sign?.(one, address) ?? one, forwardTimeout, client).catch(() => {});
    })
      .catch(() => {})
      .finally(() => reservation.release());
  }

  /**
   * Closes an idle connection to a new master. It may predate an outage of that machine, and if its floating IP
   * address was assigned to this machine meanwhile, it is a local connection that would never fail.
   */
  private targetAt(master: Master): Master & MasterTarget {
    if (master.address !== this.lastTarget.address || master.epoch !== this.lastTarget.epoch) {
      this.client.closeIfIdle(master.address, IDLE_MS);
    }
    this.lastTarget = master;
    return { brokerName: this.options.brokerName, address: master.address, epoch: master.epoch };
  }

  private invoke(
    address: string,
    request: OutgoingRequest,
    timeoutMs: number,
    { user }: Origin,
  ): Promise<RemotingCommand> {
    return this.client.forUser(user).invoke(address, request, timeoutMs);
  }

  /** Resolves when the master may have changed, or after `limitMs`. */
  waitForChange(limitMs: number): Promise<void> {
    return new Promise((resolve) => {
      const done = (): void => {
        cancelTimer();
        forget();
        resolve();
      };
      const forget = this.watch.whenChanged(done);
      const cancelTimer = this.host.timers.after(limitMs, done);
    });
  }
}
