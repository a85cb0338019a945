import {
  MasterCaller,
  NameServers,
  Routes,
  masterOf,
  NameServerChoice,
  OwnCluster,
  type MasterCall,
  type TopicRoute,
} from '@batonmq/cluster-client';
import { codeOf, type Host } from '@batonmq/host';
import { TimeSlice } from '@batonmq/host/internals';
import { LRUCache } from '@batonmq/host/lru-cache';
import { DEFAULT_TOPIC } from '@batonmq/message';
import {
  RemotingClient,
  decodeReply,
  type OutgoingRequest,
  type Peer,
  type RemotingCommand,
  type Reply,
  type RequestType,
  type RequestBody,
  type RequestHeader,
} from '@batonmq/remoting';
import { RequestSigner } from '@batonmq/remoting/internals';
import * as v from 'valibot';
import { ClientError, abortedError, checkAborted, succeeded } from '../errors';
import { validate } from '../validation';
import { Events } from './events';
import { checkNameServers, clientOptions, credentialsOf, hostOf, type ClientOptions } from './options';

/**
 * How long handlers are started in one event-loop tick. Promises chain one call to the next, so synchronous handlers
 * would otherwise hold up the application's timers, requests and signals for a whole backlog.
 */
const HANDLER_SLICE_MS = 10;

/**
 * Queue count of an auto-created topic, capped by that of the template topic.
 * @source DefaultMQProducer.defaultTopicQueueNums
 */
export const NEW_TOPIC_QUEUES = 4;
export const REQUEST_TIMEOUT_MS = 3000;
/** Short, because a call to a hung master delays the move to its successor. */
const CALL_TIMEOUT_MS = 1000;
const LONGEST_CALL_TIMEOUT_MS = 16_000;
const MAX_SLOW_BROKERS = 1000;
/** Long enough for a failover. */
const RETRY_TIMEOUT_MS = 5000;

/** State used by every client type: client id, connections, routes and events. */
export class Session {
  readonly host: Host;
  /** `address@pid#random` */
  readonly clientId: string;
  readonly remoting: RemotingClient;
  readonly tls: ClientOptions['tls'];
  readonly nameServers: NameServers;
  readonly routes: Routes;
  readonly masters: MasterCaller;
  readonly events: Events;
  readonly timeSlice: TimeSlice;
  /** See `ClientStatus`. */
  timedOutHandlers = 0;
  private readonly sign: (request: OutgoingRequest) => OutgoingRequest;
  private readonly waits = new Set<() => void>();
  /** The raised timeouts of the brokers whose last call has timed out or was slow, by address. */
  private readonly timeoutsMs = new LRUCache<string, number>({ maxSize: MAX_SLOW_BROKERS, sizeCalculation: () => 1 });
  private invoker: Pick<RemotingClient, 'invoke'>;
  private isStopped = false;

  /** @throws ClientError BAD_OPTION; NO_NAME_SERVER if one is needed and none is configured */
  constructor(options: ClientOptions & { readonly retryPauseMs?: number }, needsNameServer = true) {
    validate('options', v.partial(v.object(clientOptions)), options);
    const { credentials, tls, retryPauseMs = 20 } = options;
    this.host = hostOf(options);
    this.tls = tls;

    const { machine, random } = this.host;
    this.clientId = `${machine.address}@${machine.pid}#${Math.floor(random.next() * 2 ** 32)
      .toString(16)
      .padStart(8, '0')}`;

    const signer = new RequestSigner(this.host.checksums);
    this.sign = (request) => (credentials === undefined ? request : signer.sign(credentialsOf(credentials), request));
    this.remoting = new RemotingClient(this.host, {
      sign: this.sign,
      ...(tls === undefined ? {} : { tls }),
    });
    this.invoker = this.remoting;

    this.nameServers = new NameServers(this, options.nameServers ?? [], {
      timeoutMs: 2000,
      choice: new NameServerChoice(this.host),
    });
    checkNameServers(this.nameServers.all, needsNameServer);
    this.routes = new Routes(this.host, this.nameServers);

    this.masters = new MasterCaller(this.host, {
      backoffMs: [retryPauseMs, retryPauseMs],
      watchMs: 500,
      overdueWatchMs: 100,
    });

    this.timeSlice = new TimeSlice(this.host, HANDLER_SLICE_MS);
    this.events = new Events(this.host, options.log !== undefined);
    this.remoting.onConnected((address) => this.events.emit('connect', { address }));
    this.remoting.onConnectionLost((address) => this.events.emit('disconnect', { address }));
  }

  get stopped(): boolean {
    return this.isStopped;
  }

  /** Hides the brokers of all other clusters. Call it before the first request. */
  limitTo(cluster: string): void {
    this.invoker = new OwnCluster(cluster).filter(this.remoting);
  }

  /** @throws RemotingError CONNECT_FAILED, REQUEST_TIMEOUT, CONNECTION_CLOSED, BAD_ADDRESS */
  invoke(address: string, request: OutgoingRequest, timeoutMs: number): Promise<RemotingCommand> {
    return this.invoker.invoke(address, request, timeoutMs);
  }

  /**
   * Sends a request once and decodes the response. Each timeout doubles the next one for that broker, or a caller that
   * repeats its request would never get through to an overloaded broker.
   * @param leastTimeoutMs applies while the broker responds promptly
   * @throws ClientError REQUEST_FAILED, RemotingError
   */
  async call<T extends RequestType>(
    address: string,
    type: T,
    header: RequestHeader<T>,
    body?: RequestBody<T>,
    leastTimeoutMs = CALL_TIMEOUT_MS,
  ): Promise<Reply<T>> {
    const { clock } = this.host;
    const timeoutMs = Math.max(leastTimeoutMs, this.timeoutsMs.get(address) ?? 0);
    const sentMs = clock.monotonicMs();
    const response = await this.invoke(address, type.request(header, body), timeoutMs).catch((error: unknown) => {
      if (codeOf(error) === 'REQUEST_TIMEOUT') {
        this.timeoutsMs.set(address, Math.min(2 * timeoutMs, LONGEST_CALL_TIMEOUT_MS));
      }
      throw error;
    });
    if (clock.monotonicMs() - sentMs < CALL_TIMEOUT_MS / 2) this.timeoutsMs.delete(address);
    return decodeReply(type, succeeded(response, type.name));
  }

  /** Sends a request to the master of a replica group, with retries across a failover. */
  async invokeMaster(
    { topic, brokerName }: { readonly topic: string; readonly brokerName: string },
    request: OutgoingRequest,
    options?: Partial<MasterCall>,
  ): Promise<RemotingCommand> {
    const { response } = await this.masters.invoke({
      client: this,
      lookup: this.routes.lookup(topic),
      deadlineMs: this.host.clock.monotonicMs() + RETRY_TIMEOUT_MS,
      attemptTimeoutMs: REQUEST_TIMEOUT_MS,
      target: async () => {
        const address = masterOf(await this.routeToSend(topic), brokerName);
        return address === undefined ? undefined : { address, brokerName };
      },
      request: () => request,
      ...options,
    });
    return response;
  }

  /** Sends a signed request on a specific connection. */
  invokePeer(peer: Peer, request: OutgoingRequest): Promise<RemotingCommand> {
    return peer.invoke(this.sign(request), REQUEST_TIMEOUT_MS);
  }

  /**
   * A topic's route, or else that of the template topic, so that a broker can auto-create it.
   * @throws ClientError NO_ROUTE if the topic neither exists nor can be auto-created; NO_NAME_SERVER
   */
  async routeToSend(topic: string): Promise<TopicRoute> {
    try {
      return await this.routes.of(topic);
    } catch (error) {
      if (codeOf(error) !== 'NO_ROUTE') throw error;
      const { brokers, queues } = await this.routes.refresh(DEFAULT_TOPIC).catch(() => Promise.reject(error));
      return {
        brokers,
        queues: queues.map((queue) => ({ ...queue, writeQueueNums: Math.min(NEW_TOPIC_QUEUES, queue.readQueueNums) })),
      };
    }
  }

  /**
   * Waits for `work`.
   * @returns undefined on timeout, or once the session has stopped
   * @throws ClientError ABORTED
   */
  async within<T>(timeoutMs: number, work: Promise<T> | undefined, signal?: AbortSignal): Promise<T | undefined> {
    let cleanUp = (): void => {};
    return new Promise<T | undefined>((resolve, reject) => {
      work?.then(resolve, reject);
      checkAborted(signal);
      const end = (): void => (signal?.aborted ? reject(abortedError(signal)) : resolve(undefined));
      if (this.isStopped) return end();
      const cancel = timeoutMs === Infinity ? undefined : this.host.timers.after(timeoutMs, end);
      this.waits.add(end);
      signal?.addEventListener('abort', end);
      cleanUp = () => {
        cancel?.();
        this.waits.delete(end);
        signal?.removeEventListener('abort', end);
      };
    }).finally(() => cleanUp());
  }

  /** Ends early if the session stops. @throws ClientError ABORTED */
  pause(delayMs: number, signal?: AbortSignal): Promise<void> {
    return this.within<void>(delayMs, undefined, signal);
  }

  /** @throws ClientError STOPPED */
  checkRunning(): void {
    if (this.isStopped) throw new ClientError('STOPPED', 'this client is stopped');
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    this.masters.stop();
    for (const end of this.waits) end();
    await this.remoting.stop();
  }
}
