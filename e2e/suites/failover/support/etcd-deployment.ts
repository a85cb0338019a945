import { join } from 'node:path';
import type { Admin, ReplicaGroup } from '@batonmq/admin';
import { eventually } from '../../../harness/deadline';
import {
  groupWhen,
  inSync,
  masterOf,
  startAll,
  type Deployment,
  type ServerProcess,
} from '../../../harness/deployment';
import { EtcdCluster, type EtcdClusterOptions } from '../../../harness/etcd-cluster';
import { TOPIC, addresses, createTopic, inDeployment } from '../../../harness/ready-deployment';
import { runCommand } from '../../../harness/run-command';
import { SteadyTraffic } from '../../../harness/steady-traffic';
import { cliOf } from '../../../harness/test-process';

const MQADMIN = cliOf('mqadmin');
const LIMIT_MS = 60_000;

/** Wraps a test with a fresh deployment and a three-member etcd. */
export const withEtcd = (
  test: (deployment: Deployment, etcd: EtcdCluster, directory: string) => Promise<void>,
  options?: EtcdClusterOptions,
) =>
  inDeployment(async (deployment, directory) => {
    const etcd = await EtcdCluster.start(join(directory, 'etcd'), options);
    await test(deployment, etcd, directory).finally(() => etcd.stop());
  });

/** A name server, three controllers and a group of two brokers. */
export class ControlledGroup {
  private constructor(
    readonly nameServers: string,
    readonly controllers: readonly ServerProcess[],
    /** As in `controllerAddr`, in the order of `controllers`. */
    readonly controllerAddr: string,
    readonly brokers: readonly ServerProcess[],
    readonly admin: Admin,
  ) {}

  /** @param keys of the controllers */
  static async start(
    deployment: Deployment,
    keys: Readonly<Record<string, string>>,
    mode: 'standalone' | 'embedded' = 'standalone',
  ): Promise<ControlledGroup> {
    const embedded = await (mode === 'embedded' ? deployment.nameServers(3, 3, keys) : deployment.nameServers(1, 0));
    const { names } = embedded;
    const { processes, controllers } =
      mode === 'embedded' ? { ...embedded, processes: names } : await deployment.controllers(3, keys);
    const brokers = await deployment.brokers(2, addresses(names), controllers);
    await startAll([...new Set([...names, ...processes])]);
    await startAll(brokers);
    const admin = deployment.admin(addresses(names), controllers);
    const group = new ControlledGroup(addresses(names), processes, controllers, brokers, admin);
    await group.whole();
    await createTopic(admin, brokers);
    return group;
  }

  /** Waits until both brokers are in sync. */
  whole(): Promise<ReplicaGroup> {
    return groupWhen(this.admin, 'both brokers are in sync', inSync(2), LIMIT_MS);
  }

  /** Waits for a controller that reports itself as active. */
  active(except?: ServerProcess): Promise<ServerProcess> {
    const all = this.controllerAddr.split(';');
    return eventually(LIMIT_MS, 'a controller is active', async () => {
      for (const [at, controller] of this.controllers.entries()) {
        const metadata = controller === except ? undefined : this.admin.controllers.metadata(all[at] as string);
        if ((await metadata?.catch(() => undefined))?.isLeader) return controller;
      }
      return undefined;
    });
  }

  /**
   * Kills the master, waits for its successor, and starts it again.
   * @param hooks run just before and after the kill
   */
  async failOver(hooks: { before?: () => unknown; after?: () => unknown } = {}): Promise<void> {
    const { masterEpoch } = await this.whole();
    const master = await masterOf(this.admin, this.brokers);
    await hooks.before?.();
    await master.kill();
    await hooks.after?.();
    const isReplaced = (now: ReplicaGroup): boolean =>
      now.masterEpoch > masterEpoch && ![undefined, master.address].includes(now.masterAddress);
    await groupWhen(this.admin, 'another master', isReplaced, LIMIT_MS);
    await master.start();
    await this.whole();
  }

  /** Waits until the findings of `doctor`, one per line, match. */
  doctorSays(expected: RegExp): Promise<RegExpExecArray> {
    return eventually(LIMIT_MS, `doctor says ${String(expected)}`, async () => {
      const { findings } = await this.admin.doctor({ gracePeriodMs: 0 });
      const text = findings.map(({ what }) => what).join('\n');
      const match = expected.exec(text);
      if (match === null) throw new Error(`doctor says: ${text}`);
      return match;
    });
  }

  /** @returns the output, followed by `exit <code>` */
  async mqadmin(...args: string[]): Promise<string> {
    const command = [MQADMIN, ...args, '-n', this.nameServers, '-a', this.controllerAddr];
    const { code, stdout, stderr } = await runCommand(process.execPath, command, { limitMs: LIMIT_MS });
    return `${stdout}${stderr}exit ${code}`;
  }

  /**
   * Runs `task` under traffic of all message types. `progress` waits for further acknowledged sends.
   * @throws if an acknowledged message is not delivered, or a rolled back one is
   */
  async underTraffic(task: (progress: () => Promise<unknown>) => Promise<void>) {
    const traffic = new SteadyTraffic(this.nameServers, TOPIC);
    const progress = (): Promise<unknown> => {
      const wanted = traffic.acknowledged.size + 100;
      return eventually(LIMIT_MS, 'sends are acknowledged', () => traffic.acknowledged.size >= wanted);
    };
    try {
      await traffic.start();
      await progress();
      await task(progress);
      await progress();
      const counts = await traffic.finish(LIMIT_MS);
      if (traffic.unwanted.length > 0) throw new Error(`rolled back, but delivered: ${traffic.unwanted.join()}`);
      return counts;
    } finally {
      await traffic.stop();
    }
  }
}
