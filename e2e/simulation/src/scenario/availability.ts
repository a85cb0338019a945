import type { Broker } from '@batonmq/broker';
import { controllerLeader } from '../faults/targets';
import type { LastingFault } from '../faults/fault';
import { expectOk, type WireClient } from '../clients/wire-client';
import { survivesLossOfOne } from '../model/guarantees';
import type { Environment } from './environment';
import type { WorkloadContext } from './workload-context';

const TOPIC = 'availability';
const GROUP = 'availability-readers';
const PAUSE_MS = 100;
/** For the round trips of an election and of the probe, on the slowest network that a seed draws. */
const ROUND_TRIPS_MS = 1500;

type ControllerTimeouts = Record<'scanNotActiveBrokerInterval' | 'jRaftElectionTimeoutMs', number>;

/**
 * Checks that the group serves although one node has failed for good: from a deadline that follows from the configured
 * timeouts until the fault ends, every send is confirmed and can be consumed, and the master stays the same.
 */
export class Availability {
  private readonly client: WireClient;

  constructor(
    private readonly environment: Environment,
    operator: WorkloadContext,
  ) {
    this.client = operator.admin.to(() => environment.cluster.master?.address ?? operator.masterAddress());
  }

  /** Call on a healthy cluster. @param inject starts the fault */
  async during(fault: LastingFault, inject: () => void): Promise<void> {
    const { environment } = this;
    const { cluster } = environment;
    await expectOk(this.client.createTopic(TOPIC));
    await expectOk(this.client.createGroup(GROUP));
    const { config } = (cluster.master?.service as Broker).core;
    const limitMs = this.limitOf(fault, config);
    inject();
    await environment.sleep(limitMs);
    const replicas = cluster.brokers.length - cluster.learners.length;
    const isOfBroker = fault.target === 'master' || fault.target === 'replica';
    if (isOfBroker && fault.how !== 'slow' && !survivesLossOfOne(config, replicas)) return;

    const epoch = cluster.master?.service?.role.epoch;
    const fail = (problem: string): void =>
      environment.fail(`unavailable ${limitMs} ms after the ${fault.target} became ${fault.how}: ${problem}`);
    // Long enough for every lease and heartbeat to expire once more.
    const endMs = cluster.world.now() + config.controllerHeartBeatTimeoutMills;
    while (cluster.world.now() < endMs) {
      const problem = await this.probe();
      if (problem !== undefined) return fail(problem);
      if (cluster.master?.service?.role.epoch !== epoch) return fail('the master changed again');
      await environment.sleep(PAUSE_MS + config.controllerHeartBeatTimeoutMills / 20);
    }
    if (fault.target === 'controller-leader' && cluster.controllers.length > 2 && cluster.groupState() === undefined)
      fail('the controllers have no leader');
  }

  /** The time to detect the fault, and to act on it. */
  private limitOf({ target }: LastingFault, broker: Broker['core']['config']): number {
    const { service } = controllerLeader(this.environment.cluster) ?? {};
    const controller = (service as unknown as { configuration: { current: ControllerTimeouts } }).configuration.current;
    if (target === 'master')
      return broker.controllerHeartBeatTimeoutMills + controller.scanNotActiveBrokerInterval + ROUND_TRIPS_MS;
    if (target === 'replica') return broker.haMaxTimeSlaveNotCatchup + ROUND_TRIPS_MS;
    return 2 * controller.jRaftElectionTimeoutMs + ROUND_TRIPS_MS;
  }

  private async probe(): Promise<string | undefined> {
    const sent = await this.client.send(TOPIC, 'probe');
    if (!sent.ok) return `a send returned ${sent.code} ${sent.remark}`;
    const queue = { topic: TOPIC, consumerGroup: GROUP };
    const pulled = await this.client.pull(queue, Number(sent.fields['queueOffset']), ROUND_TRIPS_MS);
    return pulled.ok ? undefined : `a pull returned ${pulled.code} ${pulled.remark}`;
  }
}
