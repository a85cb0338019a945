import type { Broker } from '@batonmq/broker';
import { SLOW_ROUND_TRIP_MS, type LastingFault } from '../faults/fault';
import { Administrator } from '../clients/administrator';
import { RouteClient } from '../clients/route-client';
import { expectOk, type WireClient } from '../clients/wire-client';
import { outrunsSlowSlave, survivesLossOfOne } from '../model/guarantees';
import type { Environment } from './environment';
import { ROUND_TRIPS_MS, serviceLimitMs } from './time-limits';
import type { WorkloadContext } from './workload-context';

const TOPIC = 'availability';
const GROUP = 'availability-readers';
const PAUSE_MS = 100;

/**
 * Checks that the group serves although nodes have failed for good: from a deadline that follows from the configured
 * timeouts until the fault ends, the name servers name the master, every send is confirmed and can be consumed, and the
 * master stays the same. Sends do not wait for a slow slave if the group can do without it. An operator makes
 * administrative changes all the while, which must not affect any of this.
 */
export class Availability {
  private readonly client: WireClient;
  private readonly route: RouteClient;
  private readonly administrator: Administrator;
  private readonly latenciesMs: number[] = [];

  constructor(
    private readonly environment: Environment,
    operator: WorkloadContext,
  ) {
    // A new process has no connections that earlier faults have broken.
    const client = operator.connect('probe').as(operator.admin.credentials);
    const nameServers = environment.cluster.nameServers.map(({ address }) => address);
    this.route = new RouteClient(client, nameServers, TOPIC);
    this.client = client.to(() => this.route.master as string);
    this.administrator = new Administrator(environment.cluster, operator.connect('pipeline').as(client.credentials));
  }

  /** Call on a healthy cluster. @param inject starts the fault */
  async during(fault: LastingFault, inject: () => void): Promise<void> {
    await this.prepare();
    await this.awaitAllVoters(fault);
    this.administrator.start();
    await this.check(fault, inject).finally(() => this.administrator.stop());
  }

  private async check(fault: LastingFault, inject: () => void): Promise<void> {
    const { environment } = this;
    const { cluster } = environment;
    const { config } = (cluster.master!.service as Broker).core;
    const limitMs = serviceLimitMs(fault, environment.timeouts);
    const epochBefore = cluster.master?.service?.role.epoch;
    inject();
    const deadlineMs = cluster.world.now() + limitMs;
    // Only messages show that a slave is slow.
    while (fault.how === 'slow' && cluster.world.now() < deadlineMs) {
      await Promise.all([this.client.send(TOPIC, 'probe'), environment.sleep(PAUSE_MS)]);
    }
    await environment.sleep(Math.max(0, deadlineMs - cluster.world.now()));
    const replicas = cluster.brokers.length - cluster.learners.length;
    const isOfBroker = fault.target === 'master' || fault.target === 'replica';
    if (isOfBroker && fault.how !== 'slow' && !survivesLossOfOne(config, replicas)) return;

    const epoch = fault.how === 'slow' ? epochBefore : cluster.master?.service?.role.epoch;
    const fail = (problem: string): void =>
      environment.fail(
        `unavailable ${limitMs} ms after the ${fault.target}${fault.withMinority ? ' and a minority' : ''} became ${fault.how}: ${problem}`,
      );
    // Long enough for every lease and heartbeat to expire once more.
    const endMs = cluster.world.now() + config.controllerHeartBeatTimeoutMills;
    while (cluster.world.now() < endMs) {
      const problem = await this.probe();
      if (problem !== undefined) return fail(problem);
      if (cluster.master?.service?.role.epoch !== epoch) return fail('the master changed');
      await environment.sleep(PAUSE_MS + config.controllerHeartBeatTimeoutMills / 20);
    }
    if (fault.target !== 'controllers' && cluster.controllers.length > 2 && cluster.groupState() === undefined) {
      fail('the controllers have no leader');
    }
    if (fault.how !== 'slow') return;
    if (fault.target !== 'replica') return cluster.isComplete() ? undefined : fail('a slave left the SyncStateSet');
    // A slow controller leader cannot renew the lease, without which the master waits for all members.
    if (fault.withMinority && !config.allAckInSyncStateSet && cluster.controllers.length > 2) return;
    // A lost packet can delay any single send.
    const medianMs = this.latenciesMs.sort((a, b) => a - b)[(this.latenciesMs.length - 1) >> 1] ?? 0;
    if (outrunsSlowSlave(config, replicas) && medianMs >= SLOW_ROUND_TRIP_MS) {
      fail(`the median send takes ${Math.round(medianMs)} ms`);
    }
  }

  /** Creates the topic and waits for its route at every name server, some of which may just have restarted. */
  private async prepare(): Promise<void> {
    const { environment } = this;
    const { master, nameServers, world } = environment.cluster;
    const admin = this.client.to(master?.address as string);
    await expectOk(admin.createTopic(TOPIC));
    await expectOk(admin.createGroup(GROUP));
    const deadlineMs = world.now() + environment.timeouts.registerNameServerPeriod + ROUND_TRIPS_MS;
    for (const { name, address } of nameServers) {
      const route = new RouteClient(admin, [address], TOPIC);
      for (await route.refresh(); route.master !== master?.address; await route.refresh()) {
        if (world.now() > deadlineMs) throw new Error(`${name} names ${route.master} as master of a healthy group`);
        await environment.sleep(PAUSE_MS);
      }
    }
    await this.route.refresh();
  }

  /** A controller that has lost its store has no vote until it is readmitted, so one more loss would be a majority. */
  private async awaitAllVoters({ target, withMinority }: LastingFault): Promise<void> {
    const { cluster } = this.environment;
    const hitsMinority = cluster.controllers.length > 2 && (withMinority === true || target === 'controller-leader');
    if (hitsMinority) await this.environment.until('every controller votes', () => cluster.controllersAreHealthy());
  }

  private async probe(): Promise<string | undefined> {
    const { world } = this.environment.cluster;
    await this.route.refresh();
    if (this.route.master === undefined) return 'the route names no master';
    const beganMs = world.now();
    const sent = await this.client.send(TOPIC, 'probe');
    this.latenciesMs.push(world.now() - beganMs);
    if (!sent.ok) return `a send returned ${sent.code} ${sent.remark}`;
    const queue = { topic: TOPIC, consumerGroup: GROUP };
    const pulled = await this.client.pull(queue, Number(sent.fields['queueOffset']), ROUND_TRIPS_MS);
    return pulled.ok ? undefined : `a pull returned ${pulled.code} ${pulled.remark}`;
  }
}
