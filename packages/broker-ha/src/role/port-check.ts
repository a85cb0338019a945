import { parseAddress, type Host } from '@batonmq/host';
import { isLoopback, sleep } from '@batonmq/host/internals';
import type { ControllerSession } from '../controller/controller-session';
import type { ReplicaAddresses } from '../controller/replica-addresses';
import type { SyncStateSet } from '../core/sync-state-set';
import type { HaOptions, RoleListener } from '../options';
import type { CallBackResult, CallBacks } from '../replication/call-backs';

export interface PortCheckDeps {
  readonly options: Pick<HaOptions, 'brokerAddr'>;
  readonly listener: Pick<RoleListener, 'port'> | undefined;
  readonly session: Pick<ControllerSession, 'brokerId' | 'heartbeat'>;
  readonly replicas: Pick<ReplicaAddresses, 'others' | 'fitAddresses'>;
  readonly callBacks: Pick<CallBacks, 'ask'>;
}

/**
 * How a check ends. The **witnesses** are the replicas that it asks.
 * - called-back: a witness has reached the port.
 * - no-witness: none has answered, so the fault may as well be theirs.
 * - in-use: they have failed, but a client or a controller has reached the port.
 * - closed: they have failed twice, and so has everyone else.
 */
type Finding = 'called-back' | 'no-witness' | 'in-use' | 'closed';

type Members = Pick<SyncStateSet, 'ids' | 'acknowledgingIds'>;

/** Slaves copy the consumer offsets once a second, so the port of a healthy master is never quiet for so long. */
const QUIET_MS = 2000;
/** The same without polls. It is longer, because an idle master then opens connections for each check. */
const UNUSED_MS = 7000;
/** With this, a check ends before a send has waited 2 s for a frozen slave, and the set may shrink. */
const SILENT_MEMBER_MS = 600;
/** Between the end of one periodic check and the start of the next. */
const PAUSE_MS = 1000;
/** Longer than the pause, so that the set need not wait for a check while they repeat. */
const VALID_MS = 1500;
/** Input at the start of a check may have passed the firewall just before it closed. */
const IN_FLIGHT_MS = 200;
/** A firewall that rejects connections makes the witnesses fail at once. */
const CONTROLLERS_CALL_MS = 500;
/** The controller leader has just notified an elected broker, unless it runs on the same machine. */
const NOTIFIED_MS = 500;
/** A broker that is elected again within this time is the only choice, and clients may still reach it. */
const DECLINE_INTERVAL_MS = 60_000;

/** For a check that cannot be repeated. One lost packet would otherwise make a witness look frozen. */
const twice = (witnesses: readonly string[]): string[] => [...witnesses, ...witnesses];

const NO_CHECK = { finding: 'called-back', sinceMs: -Infinity, endedMs: -Infinity } as const;

/**
 * Finds out whether a firewall has closed this broker's port, while its own connections still get out
 * (docs/internals/replication.md, "Closed ports"). Times are monotonic ms.
 */
export class PortCheck {
  /** Reported in heartbeats. */
  asksControllers = false;
  /** `sinceMs`: input from then on disproves `closed`. */
  private last: { readonly finding: Finding; readonly sinceMs: number; readonly endedMs: number } = NO_CHECK;
  private running: Promise<void> | undefined;
  private declinedMs = -Infinity;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers'>,
    private readonly deps: PortCheckDeps,
  ) {}

  /** By the last check, and by what has arrived since. */
  get isClosed(): boolean {
    return this.last.finding === 'closed' && !this.hasInputSince(this.last.sinceMs);
  }

  /** Call periodically. @param set undefined unless this broker is master */
  watch(set: Members | undefined): void {
    if (set === undefined) this.last = NO_CHECK;
    const nowMs = this.now();
    if (set === undefined || nowMs - this.last.endedMs < PAUSE_MS) return;

    const areSlavesSilent = set.ids.length > 1 && set.acknowledgingIds(nowMs, SILENT_MEMBER_MS).length === 1;
    const isQuiet = !this.hasInputSince(nowMs - QUIET_MS, true) || !this.hasInputSince(nowMs - UNUSED_MS);
    if (areSlavesSilent) void this.check(twice(this.witnessesOf(set)));
    else if (isQuiet) void this.check(this.witnessesOf(set));
  }

  /** For a master that is about to acknowledge without a slave. Never rejects. */
  async isClosedNow(set: Members): Promise<boolean> {
    // A call back may precede the fault that has just closed the slaves' connections. It is also quick to repeat.
    const isValid = this.last.finding !== 'called-back' && this.now() - this.last.endedMs < VALID_MS;
    if (!isValid) await this.check(twice(this.witnessesOf(set)));
    return this.isClosed;
  }

  /** For a broker that has been elected. Never rejects. */
  async shouldDecline(): Promise<boolean> {
    const nowMs = this.now();
    if (nowMs - this.declinedMs < DECLINE_INTERVAL_MS || this.hasInputSince(nowMs - NOTIFIED_MS)) return false;

    // The former master is usually gone, and asking it would delay the failover.
    const { replicas, session } = this.deps;
    const witnesses = await replicas.fitAddresses(session.brokerId);
    const isClosed = (await this.examine(twice(witnesses), nowMs)) === 'closed';
    if (isClosed) this.declinedMs = this.now();
    return isClosed;
  }

  private check(witnesses: readonly string[]): Promise<void> {
    const sinceMs = this.now() + IN_FLIGHT_MS;
    this.running ??= this.examine(witnesses, sinceMs).then((finding) => {
      this.last = { finding, sinceMs, endedMs: this.now() };
      this.running = undefined;
    });
    return this.running;
  }

  private async examine(witnesses: readonly string[], sinceMs: number): Promise<Finding> {
    const { timers } = this.host;
    const first = await this.askAll(witnesses);
    if (first !== 'failed' || this.hasInputSince(sinceMs)) return FINDINGS[first];

    await sleep(timers, Math.max(0, sinceMs - this.now()));
    this.asksControllers = true;
    this.deps.session.heartbeat();
    const [second] = await Promise.all([this.askAll(witnesses), sleep(timers, CONTROLLERS_CALL_MS)]);
    this.asksControllers = false;
    return second !== 'failed' || this.hasInputSince(sinceMs) ? FINDINGS[second] : 'closed';
  }

  /** Resolves with the first `reached`. Otherwise one `failed` outweighs the witnesses that have not answered. */
  private askAll(witnesses: readonly string[]): Promise<CallBackResult> {
    return new Promise((resolve) => {
      const answers = witnesses.map((address) => this.deps.callBacks.ask(address));
      for (const answer of answers) void answer.then((result) => result === 'reached' && resolve(result));
      void Promise.all(answers).then((results) => resolve(results.includes('failed') ? 'failed' : 'no-answer'));
    });
  }

  /** The members, or else all other replicas. Those cannot take over, but the operator needs the finding. */
  private witnessesOf({ ids }: Members): string[] {
    const others = this.deps.replicas.others(this.deps.session.brokerId);
    return others.filter(([id]) => ids.length === 1 || ids.includes(id)).map(([, address]) => address);
  }

  /** A firewall does not stop the programs on this machine, so they count only if the whole group runs on it. */
  private hasInputSince(sinceMs: number, includesPolls = false): boolean {
    const { options, listener, replicas, session } = this.deps;
    const ownHost = parseAddress(options.brokerAddr)?.host ?? '';
    const otherHosts = replicas.others(session.brokerId).map(([, address]) => parseAddress(address)?.host);
    const isOneMachine = isLoopback(ownHost) || (otherHosts.length > 0 && otherHosts.every((one) => one === ownHost));
    return listener?.port?.hasInputSince(sinceMs, { includesThisMachine: isOneMachine, includesPolls }) === true;
  }

  private now(): number {
    return this.host.clock.monotonicMs();
  }
}

/** For a check that does not end as `closed`. */
const FINDINGS: Record<CallBackResult, Finding> = {
  reached: 'called-back',
  'no-answer': 'no-witness',
  failed: 'in-use',
};
