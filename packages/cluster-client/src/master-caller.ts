import { codeOf, textOf, type Cancel, type Host, type Timers } from '@batonmq/host';
import { Backoff, InFlight } from '@batonmq/host/internals';
import {
  standardRequests,
  HOP,
  RESEND_FLAG,
  SEND_ID,
  SendIds,
  outlivesCaller,
  pollTimeOf,
  remainingPollTime,
  type RequestCatalog,
  type RequestDeclaration,
} from '@batonmq/protocol';
import {
  RemotingError,
  ResponseCode,
  type ExtFields,
  type OutgoingRequest,
  type RemotingCommand,
} from '@batonmq/remoting';
import { SIGNATURE, limitOf } from '@batonmq/remoting/internals';
import { ClientError, checkAborted, responseCodeOf } from './errors';
import type { CallResult, MasterCall, MasterLookup, MasterTarget } from './master-call';
import { isNotMaster, mayResend } from './retry-rules';

interface MasterCallerOptions {
  /** The delay between attempts doubles from the first value to the second. */
  readonly backoffMs: readonly [number, number];
  /** How often `refresh` is called while a response is outstanding. Default: 1000. */
  readonly watchMs?: number;
  /** The same, once a request other than a long poll has been outstanding this long. Default: `watchMs`. */
  readonly overdueWatchMs?: number;
  /** Returns a rejection by a limit at once. A proxy must, because its retries would multiply those of its clients. */
  readonly returnsLimits?: boolean;
  /** Source of the retry rules. Default: the standard requests. */
  readonly catalog?: RequestCatalog | undefined;
}

const WATCH_MS = 1000;
/** A change that is reported can arrive before the replaced master's response. It is awaited for this long. */
const LAST_RESPONSE_MS = 200;
/** How often a lookup that reports changes is read while there is no master, in case it reports none. */
const NO_MASTER_POLL_MS = 100;

interface ActiveCall {
  readonly lookup: MasterLookup;
  readonly abandonsReplaced: boolean;
  /** Set while the attempt of a replaced master is given `LAST_RESPONSE_MS`. */
  cancelAbandonment: Cancel | undefined;
  /** Set while a response is outstanding. */
  attempt: { readonly target: MasterTarget; readonly sinceMs: number; readonly isLongPoll: boolean } | undefined;
  /** Ends the current attempt, lookup or delay. */
  interrupt(reason: unknown): void;
}

const isReplaced = (lookup: MasterLookup, { brokerName, address }: MasterTarget): boolean =>
  (lookup.cachedMaster(brokerName) ?? address) !== address;

const replacedError = ({ address }: MasterTarget): RemotingError =>
  new RemotingError('CONNECTION_CLOSED', `${address} is no longer master`);

/** The last attempt may have only a moment until the deadline; its timeout must not hide why the others failed. */
function afterRejection(error: unknown, { code, remark = '' }: RemotingCommand): unknown {
  if (codeOf(error) !== 'REQUEST_TIMEOUT') return error;
  const text = `${textOf(error)}; the previous attempt was rejected with code ${code}: ${remark}`;
  return new RemotingError('REQUEST_TIMEOUT', text, { cause: error });
}

/**
 * Sends requests to masters and retries them across failovers, as far as their declarations allow. A hung master never
 * responds, so an attempt is abandoned as soon as the lookup reports its successor.
 */
export class MasterCaller {
  private readonly active = new InFlight<ActiveCall>();
  private readonly sendIds: SendIds;
  private unwatch: Cancel | undefined;
  private watchCount = 0;
  private stopped: ClientError | undefined;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'random'> & { readonly timers: Pick<Timers, 'after' | 'every'> },
    private readonly options: MasterCallerOptions,
  ) {
    this.sendIds = new SendIds(host.random);
  }

  /**
   * Retried sends are marked for deduplication. A retried long poll waits only for the rest of its poll time.
   * @returns the first non-retryable response, or the last retryable one at the deadline
   * @throws ClientError NO_ROUTE if no master was found, ABORTED, STOPPED; or the failure of the last attempt or lookup
   */
  async invoke<T extends MasterTarget>(call: MasterCall<T>): Promise<CallResult<T>> {
    const { lookup, rules } = call;
    const active: ActiveCall = {
      lookup,
      abandonsReplaced: rules?.abandonsReplaced ?? true,
      cancelAbandonment: undefined,
      attempt: undefined,
      interrupt: () => {},
    };
    const abort = (): void => active.interrupt(call.signal?.reason);
    this.checkActive(call);
    call.signal?.addEventListener('abort', abort);
    const id = this.active.add(active);
    const forget = lookup.whenChanged?.(() => this.onChange(active));
    const { watchMs = WATCH_MS, overdueWatchMs = watchMs } = this.options;
    if (lookup.refresh !== undefined) this.unwatch ??= this.host.timers.every(overdueWatchMs, () => this.watch());
    try {
      return await this.retry(call, active);
    } finally {
      this.active.take(id);
      forget?.();
      call.signal?.removeEventListener('abort', abort);
    }
  }

  /** Abandons the attempts whose master was replaced, so that they are retried at once. */
  abandonReplaced(): void {
    for (const { attempt, lookup, abandonsReplaced, interrupt } of this.active) {
      if (attempt !== undefined && abandonsReplaced && isReplaced(lookup, attempt.target)) {
        interrupt(replacedError(attempt.target));
      }
    }
  }

  /** Rejects all pending and future calls with STOPPED. */
  stop(): void {
    this.stopped = new ClientError('STOPPED', 'the client was stopped before the request was acknowledged');
    this.unwatch?.();
    for (const { interrupt } of this.active) interrupt(this.stopped);
  }

  private async retry<T extends MasterTarget>(call: MasterCall<T>, active: ActiveCall): Promise<CallResult<T>> {
    const { clock } = this.host;
    const { lookup, rules } = call;
    const { catalog = standardRequests } = this.options;
    const begunMs = clock.monotonicMs();

    let attempts = 0;
    let sendId: string | undefined;
    let problem: unknown;
    let lookupFailed = false;
    let rejection: CallResult<T> | undefined;

    const onLookupError = (error: unknown): undefined => {
      if (attempts === 0 && responseCodeOf(error) === ResponseCode.NO_PERMISSION) throw error;
      problem = error;
      lookupFailed = true;
    };

    for (let failures = 0; ; failures += 1) {
      const found = call.target();
      const target =
        found !== undefined && 'then' in found ? await this.wait(call, active, found.catch(onLookupError)) : found;
      const nowMs = clock.monotonicMs();
      if (nowMs >= call.deadlineMs || call.isAbandoned?.()) break;

      if (target !== undefined) {
        let request = call.request(target);
        const { code, header = {} } = request;
        const type = catalog.get(code);

        // A request that is already signed must not change: the signature covers all header fields.
        if (header[SIGNATURE] === undefined) {
          // Not a spread: V8 is slow to add properties to the result of one.
          const fields: ExtFields = Object.assign({}, header, remainingPollTime(type, header, nowMs - begunMs));
          // A relayed send keeps its id, so that the client's own retries are recognized too.
          sendId ??= header[SEND_ID]?.toString() ?? this.sendIds.nextFor(code);
          if (sendId !== undefined) fields[SEND_ID] = sendId;

          // Even a rejecting broker may have forwarded the request with an unknown outcome.
          if (rules?.isResend() ?? attempts > 0) fields[RESEND_FLAG] = 'true';
          // A forwarded pop would stay suspended at the new master after this caller has sent another one there.
          // Without name servers, however, forwarding is the only way to the new master.
          if (type?.leasesMessages && !lookupFailed) fields[HOP] ??= '0';
          request = { ...request, header: fields };
        } else if (outlivesCaller(type, header, nowMs - begunMs)) {
          break;
        }

        attempts += 1;
        try {
          const response = await this.attempt(call, active, target, request, nowMs);
          if (!this.retriesResponse(call, type, response)) return { response, target, attempts };
          rejection = { response, target, attempts };
          call.onRejection?.(target);
          if (limitOf(response) === undefined) lookup.reportFailure?.(target.address);
        } catch (error) {
          this.checkActive(call);
          call.onNoResponse?.(target);
          if (!call.isAbandoned?.()) lookup.reportFailure?.(target.address);
          if (!(rules?.retriesError(error) ?? mayResend(type, error))) throw error;
          problem = rejection === undefined ? error : afterRejection(error, rejection.response);
          rejection = undefined;
        } finally {
          active.attempt = undefined;
          active.cancelAbandonment?.();
          active.cancelAbandonment = undefined;
        }
      }

      const delayMs = this.delayAfter(call, failures, target !== undefined);
      if (call.mayRetry?.() === false || delayMs === undefined) break;
      await this.wait(call, active, undefined, delayMs);
      // A limit is no sign of a failover.
      if (rejection !== undefined && limitOf(rejection.response) !== undefined) continue;
      if (lookup.refresh !== undefined) await this.wait(call, active, lookup.refresh().catch(onLookupError));
    }

    if (rejection !== undefined) return rejection;
    throw problem ?? new ClientError('NO_ROUTE', 'no queue with a master was found in time');
  }

  private retriesResponse(call: MasterCall, type: RequestDeclaration | undefined, response: RemotingCommand): boolean {
    if (call.rules !== undefined) return call.rules.retriesResponse(response);
    const retriesLimit = !this.options.returnsLimits && limitOf(response) !== undefined;
    return retriesLimit || isNotMaster(type, response) || call.isRetryable?.(response) === true;
  }

  /**
   * @returns undefined if no attempt can follow the delay. A reported change ends a delay early, so then one always
   * can.
   */
  private delayAfter(call: MasterCall, failures: number, hasMaster: boolean): number | undefined {
    const [min, max] = this.options.backoffMs;
    const delayMs = Backoff.after(failures, { min, max });
    if (call.lookup.whenChanged !== undefined) return hasMaster ? delayMs : NO_MASTER_POLL_MS;
    return call.deadlineMs - this.host.clock.monotonicMs() > delayMs ? delayMs : undefined;
  }

  /**
   * Ends the delay of a call, or soon abandons its attempt if the master was replaced. A re-elected master still
   * responds.
   */
  private onChange(active: ActiveCall): void {
    const { attempt, lookup, interrupt } = active;
    if (attempt === undefined) return interrupt(undefined);
    if (active.abandonsReplaced && isReplaced(lookup, attempt.target)) {
      active.cancelAbandonment ??= this.host.timers.after(LAST_RESPONSE_MS, () =>
        interrupt(replacedError(attempt.target)),
      );
    }
  }

  private attempt<T extends MasterTarget>(
    call: MasterCall<T>,
    active: ActiveCall,
    target: T,
    request: OutgoingRequest,
    sinceMs: number,
  ): Promise<RemotingCommand> {
    const timeoutMs = Math.min(call.attemptTimeoutMs ?? Infinity, Math.ceil(call.deadlineMs - sinceMs));
    return new Promise((resolve, reject) => {
      this.checkActive(call);
      const type = (this.options.catalog ?? standardRequests).get(request.code);
      const attempt = { target, sinceMs, isLongPoll: pollTimeOf(type, request.header) > 0 };
      active.attempt = attempt;
      // Not assigned directly, which would keep the request alive until a full collection (decision 21).
      const interrupt = (reason: unknown): void => {
        active.attempt = undefined;
        reject(reason);
      };
      active.interrupt = interrupt;
      call.client.invoke(target.address, request, timeoutMs).then((response) => {
        if (active.attempt === attempt && !call.isAbandoned?.()) return resolve(response);
        reject(new RemotingError('CONNECTION_CLOSED', 'the caller has disconnected'));
        call.onLateResponse?.(request, response, target);
      }, reject);
    });
  }

  /** @returns undefined at the deadline, or after `limitMs` */
  private async wait<V>(
    call: MasterCall,
    active: ActiveCall,
    work: Promise<V> | undefined,
    limitMs = Infinity,
  ): Promise<V | undefined> {
    const { clock, timers } = this.host;
    let cancel: Cancel = () => {};
    const value = await new Promise<V | undefined>((resolve, reject) => {
      work?.then(resolve, reject);
      this.checkActive(call);
      active.interrupt = () => resolve(undefined);
      cancel = timers.after(Math.min(limitMs, call.deadlineMs - clock.monotonicMs()), () => resolve(undefined));
    }).finally(() => cancel());
    this.checkActive(call);
    return value;
  }

  private checkActive({ signal }: MasterCall): void {
    checkAborted(signal);
    if (this.stopped !== undefined) throw this.stopped;
  }

  private watch(): void {
    if (this.active.size === 0) {
      this.unwatch?.();
      this.unwatch = undefined;
    }
    const { watchMs = WATCH_MS, overdueWatchMs = watchMs } = this.options;
    const nowMs = this.host.clock.monotonicMs();
    const watchesAll = ++this.watchCount % Math.ceil(watchMs / overdueWatchMs) === 0;
    const lookups = new Set<MasterLookup>();
    for (const { attempt, lookup } of this.active) {
      if (attempt === undefined) continue;
      const waitedMs = nowMs - attempt.sinceMs;
      if (!attempt.isLongPoll && waitedMs >= watchMs) lookup.reportFailure?.(attempt.target.address);
      if ((watchesAll && waitedMs >= watchMs / 2) || (!attempt.isLongPoll && waitedMs >= overdueWatchMs)) {
        lookups.add(lookup);
      }
    }
    void Promise.allSettled([...lookups].map((lookup) => lookup.refresh?.())).then(() => this.abandonReplaced());
  }
}
