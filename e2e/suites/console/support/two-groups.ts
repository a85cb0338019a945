import type { Admin } from '@batonmq/admin';
import { eventually } from '../../../harness/deadline';
import { Deployment, groupWhen, inSync, startAll, type ServerProcess } from '../../../harness/deployment';

/** One name server and one controller. `broker-a` needs two of its three replicas, and `broker-b` has one. */
export class TwoGroups {
  nameServer!: ServerProcess;
  controller!: ServerProcess;
  replicasOfA!: ServerProcess[];
  b!: ServerProcess;
  admin!: Admin;
  private readonly deployment: Deployment;

  constructor(readonly directory: string) {
    this.deployment = new Deployment(directory);
  }

  get namesrvAddress(): string {
    return this.nameServer.address;
  }

  async start(): Promise<void> {
    const { deployment } = this;
    [this.nameServer] = (await deployment.nameServers(1, 0)).names as [ServerProcess];
    const { processes, controllers } = await deployment.controllers(1);
    [this.controller] = processes as [ServerProcess];
    const { namesrvAddress: names } = this;
    this.replicasOfA = await deployment.brokers(3, names, controllers, { minInSyncReplicas: 2 });
    [this.b] = (await deployment.brokers(1, names, controllers, { brokerName: 'broker-b' })) as [ServerProcess];
    await startAll(deployment.processes);
    this.admin = deployment.admin(names, controllers);
    await this.recovered();
  }

  /** Waits until all replicas are in sync, and both masters are registered. */
  async recovered(): Promise<void> {
    await groupWhen(this.admin, 'three replicas are in sync', inSync(3), 60_000);
    await eventually(60_000, 'two masters', async () => (await this.admin.brokers.masters()).length === 2);
  }

  stop(): Promise<void> {
    return this.deployment.stop();
  }
}
