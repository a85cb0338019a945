import { ClientError, responseCodeOf } from '@batonmq/cluster-client';
import { codeOf, textOf } from '@batonmq/host';
import { sleep } from '@batonmq/host/internals';
import { DEFAULT_TOPIC } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import type { AdminRpc } from './admin-rpc';
import { findBrokers, routedBrokers, type BrokerLocation, type BrokerSelector } from './cluster';
import { coverageOf, type ClusterCoverage } from './cluster-coverage';
import { mapLimited } from './concurrency';
import { isDenied } from './errors';

/** How long one change waits in all. A query that is under way may end later. */
export const BROKER_WAIT_MS = 15_000;
const POLL_MS = 250;
const PROBE_TIMEOUT_MS = 2000;

/** The errors that a start causes. A mapped port of a container accepts a connection, and then closes it. */
const STARTING_ERRORS: readonly unknown[] = [
  'NO_NAME_SERVER',
  'NOT_FOUND',
  'CONNECT_FAILED',
  'CONNECT_TIMEOUT',
  'CONNECTION_CLOSED',
  'REQUEST_TIMEOUT',
];

/** What a change is waiting for, such as `the broker 10.0.0.1:10911`, and why. */
export interface Obstacle {
  readonly what: string;
  readonly reason: string;
}

/**
 * Waits before one change for brokers that are starting or not yet registered. It only sends queries, and never fails
 * because of a broker: after the time limit, or after any other answer such as a denial, the change goes ahead and
 * reports its own outcome.
 */
export class BrokerWait {
  private readonly deadlineMs: number;
  private readonly announced = new Set<string>();

  /** @param announce called once for each thing that is waited for, before the first pause */
  constructor(
    private readonly rpc: AdminRpc,
    private readonly announce: (obstacle: Obstacle) => void,
  ) {
    this.deadlineMs = rpc.session.host.clock.monotonicMs() + BROKER_WAIT_MS;
  }

  /**
   * Waits until a broker serves. It need not be registered, because it may register under another address.
   * @param options `needsMaster` also waits until it is master, or has one to which it can forward the change
   */
  forAddress(address: string, { needsMaster = false } = {}): Promise<void> {
    return this.until(() => this.probe(address, needsMaster));
  }

  /**
   * Waits until a broker is registered, of the given replica group if one is named.
   * @param wanted `topic` is one whose route is asked first, because that needs fewer rights
   */
  forRegistration(wanted: { brokerName?: string | undefined; topic?: string | undefined } = {}): Promise<void> {
    const { rpc } = this;
    const { brokerName, topic } = wanted;
    return this.until(() =>
      obstacleTo(brokerName ?? 'a broker', async () => {
        const routed = topic === undefined ? [] : await routedBrokers(rpc, topic);
        const isRouted = routed.some((one) => brokerName === undefined || one.brokerName === brokerName);
        if (!isRouted) await this.registered({ brokerName });
        return undefined;
      }),
    );
  }

  /**
   * Waits until each replica group of a cluster has a registered master that serves. Slaves are not waited for.
   * @param topic as for `findBrokers`
   * @returns the groups that the change will miss nevertheless
   */
  async forCluster(cluster: string, topic?: string): Promise<ClusterCoverage> {
    const { rpc } = this;
    let coverage: ClusterCoverage | undefined;
    await this.until(() =>
      obstacleTo(`the cluster ${cluster}`, async () => {
        coverage = undefined;
        const masters = (await this.registered({ cluster }, topic)).filter(({ brokerId }) => brokerId === 0);
        const probes = await mapLimited(masters, ({ address }) => this.probe(address, false));
        const silent = probes.find((obstacle) => obstacle !== undefined);
        if (silent !== undefined) return silent;

        coverage = await coverageOf(rpc, cluster);
        if (coverage.missed.length === 0) return undefined;
        return { what: coverage.missed.join(', '), reason: 'no master is registered' };
      }),
    );
    return coverage ?? coverageOf(rpc, cluster);
  }

  /**
   * A user who may not list the brokers finds them in routes, and is denied as long as there is none. Every user may
   * read the route of the template topic, so its absence tells that case from wrong credentials.
   */
  private async registered(selector: BrokerSelector, topic?: string): Promise<BrokerLocation[]> {
    try {
      return await findBrokers(this.rpc, selector, topic);
    } catch (error) {
      if (!isDenied(error) || (await routedBrokers(this.rpc, DEFAULT_TOPIC)).length > 0) throw error;
      throw new ClientError('NOT_FOUND', 'no route that this user may read has a broker', {
        hint: 'with autoCreateTopicEnable=false, the user needs Get on Topic:<cluster name>',
      });
    }
  }

  private probe(address: string, needsMaster: boolean): Promise<Obstacle | undefined> {
    const what = `the broker ${address}`;
    return obstacleTo(what, async () => {
      const options = { timeoutMs: PROBE_TIMEOUT_MS };
      const status = await this.rpc.json(address, 'asking for the role', Requests.GetBrokerHaStatus, {}, options);
      const hasMaster = status.master || Boolean(status.haClientRuntimeInfo?.masterAddr);
      return needsMaster && !hasMaster ? { what, reason: 'its replica group has no master' } : undefined;
    });
  }

  private async until(check: () => Promise<Obstacle | undefined>): Promise<void> {
    const { host } = this.rpc.session;
    // While no server is up, no open connection keeps the process alive.
    const release = host.keepAlive?.();
    try {
      for (;;) {
        const obstacle = await check();
        if (obstacle === undefined || host.clock.monotonicMs() >= this.deadlineMs) return;
        if (!this.announced.has(obstacle.what)) this.announce(obstacle);
        this.announced.add(obstacle.what);
        await sleep(host.timers, POLL_MS);
      }
    } finally {
      release?.();
    }
  }
}

/** Runs a query, and takes its failure for an obstacle if a start can explain it. */
async function obstacleTo(what: string, query: () => Promise<Obstacle | undefined>): Promise<Obstacle | undefined> {
  try {
    return await query();
  } catch (error) {
    const isStarting =
      STARTING_ERRORS.includes(codeOf(error)) || responseCodeOf(error) === ResponseCode.SERVICE_NOT_AVAILABLE;
    return isStarting ? { what, reason: textOf(error) } : undefined;
  }
}
