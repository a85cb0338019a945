import { Broker } from '@batonmq/broker';
import { textOf, type Host, type Lifecycle } from '@batonmq/host';
import type { SimMachine, World } from '@batonmq/simulator';

/** Declared as a method for bivariance, so SimulatedNode<Broker> is assignable to SimulatedNode<Lifecycle>. */
type Observe<Service> = { created(service: Service, host: Host): void }['created'];

/** The server that a simulated node runs. */
export type NodeKind = 'namesrv' | 'controller' | 'broker';

/** A simulated machine and the component that runs on it. Each start creates a new process with a new Host. */
export class SimulatedNode<Service extends Lifecycle = Lifecycle> {
  private running: Service | undefined;
  private starts = 0;
  /** The error message of the last start; undefined if it did not fail. */
  problem: string | undefined;
  private readonly observers: Observe<Service>[] = [];

  constructor(
    private readonly world: World,
    readonly kind: NodeKind,
    readonly machine: SimMachine,
    /** `ip:port` that clients use. */
    readonly address: string,
    private readonly create: (host: Host) => Service,
  ) {}

  /** The name of the node's simulated machine. */
  get name(): string {
    return this.machine.name;
  }

  /** The component of the running process; undefined while none runs. */
  get service(): Service | undefined {
    return this.machine.running ? this.running : undefined;
  }

  /** Calls `observe` with each new service before it starts, to attach observers or inject bugs. */
  onCreated(observe: Observe<Service>): void {
    this.observers.push(observe);
  }

  /** Boots a new process, killing the current one if any. The component starts asynchronously. */
  start(): void {
    const host = this.machine.boot();
    const start = ++this.starts;
    this.problem = undefined;
    const service = this.create(host);
    this.running = service;
    const notify = (): void => this.observers.forEach((observe) => observe(service, host));
    notify();
    if (service instanceof Broker) service.onRebuilt(notify);
    service.start().catch((error: unknown) => {
      if (start !== this.starts) return;
      this.problem = textOf(error);
      this.world.note(`${this.name} did not start: ${this.problem}`);
      this.machine.kill();
    });
  }

  /** kill -9. */
  kill(): void {
    this.machine.kill();
  }

  /** Power loss: what was not synced may be gone. */
  crash(options?: { silent?: boolean }): void {
    this.machine.crash(options);
  }

  /** Shuts down gracefully; the simulation must run meanwhile. Never resolves if the process is killed first. */
  async stop(): Promise<void> {
    const { service } = this;
    try {
      await service?.stop();
    } catch (error) {
      this.world.note(`${this.name} failed to shut down cleanly: ${textOf(error)}`);
    }
    if (this.running === service) this.machine.kill();
  }
}
