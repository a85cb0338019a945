import type { Broker } from '@batonmq/broker';
import { SLOW_ROUND_TRIP_MS, type LastingFault } from '../faults/fault';
import { expectOk, expectOkAfterFaults, type WireClient } from '../clients/wire-client';
import { outrunsSlowSlave, survivesLossOfOne } from '../model/guarantees';
import type { Environment } from './environment';
import { ROUND_TRIPS_MS, serviceLimitMs } from './time-limits';
import type { WorkloadContext } from './workload-context';

const TOPIC = 'availability';
const GROUP = 'availability-readers';
const PAUSE_MS = 100;

/**
 * Checks that the group serves although one node has failed for good: from a deadline that follows from the configured
 * timeouts until the fault ends, every send is confirmed and can be consumed, and the master stays the same.
 * Sends do not wait for a slow slave if the group can do without it.
 */
export class Availability {
  private readonly client: WireClient;
  private latenciesMs: number[] = [];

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
    await expectOkAfterFaults(() => this.client.createTopic(TOPIC));
    await expectOk(this.client.createGroup(GROUP));
    const { config } = (cluster.master?.service as Broker).core;
    const limitMs = serviceLimitMs(fault, environment.timeouts);
    inject();
    const deadlineMs = cluster.world.now() + limitMs;
    // Only messages show that a slave is slow.
    while (fault.how === 'slow' && cluster.world.now() < deadlineMs)
      await Promise.all([this.probe(), environment.sleep(PAUSE_MS)]);
    await environment.sleep(Math.max(0, deadlineMs - cluster.world.now()));
    this.latenciesMs = [];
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
    // A lost packet can delay any single send.
    const medianMs = this.latenciesMs.sort((a, b) => a - b)[(this.latenciesMs.length - 1) >> 1] ?? 0;
    if (fault.how === 'slow' && outrunsSlowSlave(config, replicas) && medianMs >= SLOW_ROUND_TRIP_MS)
      fail(`the median send takes ${Math.round(medianMs)} ms`);
  }

  private async probe(): Promise<string | undefined> {
    const { world } = this.environment.cluster;
    const beganMs = world.now();
    const sent = await this.client.send(TOPIC, 'probe');
    this.latenciesMs.push(world.now() - beganMs);
    if (!sent.ok) return `a send returned ${sent.code} ${sent.remark}`;
    const queue = { topic: TOPIC, consumerGroup: GROUP };
    const pulled = await this.client.pull(queue, Number(sent.fields['queueOffset']), ROUND_TRIPS_MS);
    return pulled.ok ? undefined : `a pull returned ${pulled.code} ${pulled.remark}`;
  }
}
