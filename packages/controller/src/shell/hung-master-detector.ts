import type { Cancel, Host, Scope } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type RemotingClient, type RequestHeader } from '@batonmq/remoting';
import type { Consensus } from '../consensus';
import { masterAddressOf, type ReplicaGroupState } from '../core/replica-group-state';
import type { Outcome } from '../core/decision';
import type { BrokerKey } from '../core/liveness-table';
import { isHung } from '../core/hang-detection';
import type { ControllerStateMachine } from '../core/state-machine';
import type { BrokerLiveness } from './broker-liveness';
import { isAnother, parseProbeResult } from './broker-probe';
import type { RequestTable } from './request-table';

export interface HungMasterDetectorDeps {
  readonly machine: ControllerStateMachine;
  readonly consensus: Pick<Consensus, 'readIndex'>;
  readonly liveness: BrokerLiveness;
  /** The scope of this controller's term as leader; undefined on a follower. */
  readonly leadership: () => Scope | undefined;
  readonly client: Pick<RemotingClient, 'invoke'>;
  /** hungMasterTimeoutMills; 0 disables detection. */
  readonly timeoutMs: () => number;
}

const CHECK_INTERVAL_MS = 100;
/** Caps the time counted per check, so that a stall of this process is not attributed to brokers. */
const MAX_CHECK_GAP_MS = 150;
/** Timeout of the final probe. */
const PROBE_TIMEOUT_MS = 200;
const QUORUM_TIMEOUT_MS = 3000;
/** Pause after a probe, whatever its result. */
const PROBE_COOLDOWN_MS = 1000;

/**
 * Replaces a master whose watchdog heartbeat stops. A master that is suspended, blocked on a dead disk or partitioned
 * keeps its connections, and regular heartbeats take 10 s to expire (`hung-master`). A busy master is not affected,
 * because the watchdog has its own thread.
 */
export class HungMasterDetector {
  private cancel: Cancel = () => {};
  private lastMs = 0;
  /** Elapsed time, excluding stalls of this process. */
  private activeMs = 0;
  /** Last watchdog heartbeat by broker name and id, on that clock. */
  private readonly lastBeats = new Map<string, Map<number, number>>();
  private readonly probing = new Set<string>();

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'log'>,
    private readonly deps: HungMasterDetectorDeps,
  ) {}

  register(table: RequestTable): void {
    table.add(Requests.BrokerWatchdogHeartbeat, ({ header }) => this.onHeartbeat(header));
  }

  start(): void {
    this.lastMs = this.host.clock.monotonicMs();
    this.cancel = this.host.timers.every(CHECK_INTERVAL_MS, () => this.check());
  }

  stop(): void {
    this.cancel();
  }

  /** Runs on followers too, so that a new leader has current data. */
  private onHeartbeat(fields: RequestHeader<typeof Requests.BrokerWatchdogHeartbeat>): Outcome {
    const { brokerName, brokerId } = fields;
    // Replicas only, so that untrusted peers cannot fill the table.
    if (this.deps.machine.groups.get(brokerName)?.replicas.has(brokerId) === true) {
      this.lastBeats.getOrInsertComputed(brokerName, () => new Map()).set(brokerId, this.activeMs);
    }
    return { code: ResponseCode.SUCCESS };
  }

  private check(): void {
    const nowMs = this.host.clock.monotonicMs();
    this.activeMs += Math.min(nowMs - this.lastMs, MAX_CHECK_GAP_MS);
    this.lastMs = nowMs;
    const { machine, timeoutMs } = this.deps;
    const scope = this.deps.liveness.isListening ? undefined : this.deps.leadership();
    const limitMs = timeoutMs() - PROBE_TIMEOUT_MS;
    for (const [brokerName, lastBeats] of this.lastBeats) {
      const group = machine.groups.get(brokerName);
      if (group === undefined) this.lastBeats.delete(brokerName);
      if (group === undefined || limitMs <= 0 || scope === undefined || this.probing.has(brokerName)) continue;
      const silenceOf = (brokerId: number): number | undefined => this.silenceOf(group, lastBeats, brokerId);
      if (isHung(group, { silenceOf, limitMs })) scope.spawn('probe a master', () => this.probe(group, scope));
    }
  }

  private silenceOf(
    group: ReplicaGroupState,
    lastBeats: ReadonlyMap<number, number>,
    brokerId: number,
  ): number | undefined {
    const lastBeatMs = lastBeats.get(brokerId);
    const { clusterName, brokerName } = group;
    const heartbeatMs = this.deps.liveness.silenceOf({ clusterName, brokerName, brokerId });
    // No watchdog, or already dead.
    if (lastBeatMs === undefined || heartbeatMs === undefined) return undefined;
    return Math.min(this.activeMs - lastBeatMs, heartbeatMs);
  }

  /**
   * A leader that is itself cut off sees the same silence. Its election would wait in its log, and would depose a
   * healthy master once the network has been repaired. This runs beside the probe, so it delays no failover.
   */
  private confirmQuorum(): Promise<boolean> {
    return this.deps.consensus.readIndex(QUORUM_TIMEOUT_MS).then(
      () => true,
      () => false,
    );
  }

  /** Probes the master before deposing it, so that forged requests cannot trigger a failover. */
  private async probe(group: ReplicaGroupState, scope: Scope): Promise<void> {
    const { client, liveness } = this.deps;
    const { clusterName, brokerName, masterBrokerId, masterEpoch } = group;
    const key: BrokerKey = { clusterName, brokerName, brokerId: masterBrokerId as number };

    this.probing.add(brokerName);
    const hasQuorum = this.confirmQuorum();
    try {
      const request = Requests.GetBrokerEpochCache.request({});
      const response = await client.invoke(masterAddressOf(group) as string, request, PROBE_TIMEOUT_MS);
      // The address has moved to another replica's machine.
      if (isAnother(parseProbeResult(response), key.brokerId)) throw new Error('another replica responded');
    } catch {
      if (!(await hasQuorum)) return;

      const isSilent = (liveness.silenceOf(key) ?? 0) > PROBE_TIMEOUT_MS;
      const isSame = this.deps.machine.groups.get(brokerName)?.masterEpoch === masterEpoch;
      if (!isSilent || !isSame || scope.hasEnded || liveness.isListening) return;

      this.host.log.warn({ ...key, masterEpoch }, 'watchdog heartbeats stopped; treating the master as hung');
      const lastBeats = this.lastBeats.get(brokerName);
      const silentMs = (lastBeats && this.silenceOf(group, lastBeats, key.brokerId)) ?? 0;
      lastBeats?.delete(key.brokerId);
      liveness.markDead(key, silentMs);
    } finally {
      this.host.timers.after(PROBE_COOLDOWN_MS, () => this.probing.delete(brokerName));
    }
  }
}
