import type { Host, Lifecycle } from '@batonmq/host';
import { findConflict, type Claims } from './conflicts';
import { ContainedBroker } from './contained-broker';
import { ContainerError } from './errors';
import { pathsOf, type ContainerConfig } from './keys';

const MAX_BROKERS = 64;

/** @source BrokerIdentity */
export interface BrokerIdentity {
  readonly brokerClusterName: string;
  readonly brokerName: string;
  readonly brokerId: number;
}

/**
 * The brokers of a container. A broker keeps its claims from before its start until after its exit.
 * @source BrokerContainer
 */
export class BrokerContainer implements Lifecycle {
  private readonly members = new Set<ContainedBroker>();
  private stopping = false;

  /** @param own the ports of the container itself */
  constructor(
    private readonly host: Host,
    private readonly config: ContainerConfig,
    private readonly own: Claims,
  ) {}

  get brokers(): readonly ContainedBroker[] {
    return [...this.members];
  }

  /** Checks all files of `brokerConfigPaths` before it starts the first broker. @throws ConfigError, ContainerError */
  async start(): Promise<void> {
    const brokers = pathsOf(this.config.brokerConfigPaths).map((file) => this.reserve(file));
    await Promise.all(brokers.map((broker) => broker.start()));
  }

  async stop(): Promise<void> {
    this.stopping = true;
    await Promise.all(this.brokers.map((broker) => broker.stop()));
  }

  /**
   * Resolves when the broker is ready. After a failure, nothing of it is left running.
   * @throws ConfigError; ContainerError BROKER_CONFLICT, BROKER_FAILED, TOO_MANY_BROKERS, STOPPING
   */
  async add(file: string): Promise<ContainedBroker> {
    const broker = this.reserve(file);
    try {
      await broker.start();
    } catch (error) {
      this.members.delete(broker);
      throw error;
    }
    return broker;
  }

  /**
   * Resolves when the broker has exited. A repeated call waits for the same exit.
   * @throws ContainerError BROKER_NOT_FOUND, BROKER_AMBIGUOUS
   */
  async remove(identity: BrokerIdentity): Promise<ContainedBroker> {
    const broker = this.find(identity);
    await broker.stop().finally(() => this.members.delete(broker));
    return broker;
  }

  private reserve(file: string): ContainedBroker {
    if (this.stopping) throw new ContainerError('STOPPING', 'the container is stopping');
    if (this.members.size >= MAX_BROKERS) {
      throw new ContainerError('TOO_MANY_BROKERS', `the container has ${MAX_BROKERS} brokers`, {
        hint: 'start another',
      });
    }
    const broker = ContainedBroker.load(this.host, this.config, file);
    const conflict = findConflict(broker.claims, [this.own, ...this.brokers.map(({ claims }) => claims)]);
    if (conflict !== undefined) {
      const hint = 'each broker needs its own identity, store and ports, including listenPort - 2 and listenPort + 1';
      throw new ContainerError('BROKER_CONFLICT', conflict, { hint });
    }
    this.members.add(broker);
    return broker;
  }

  private find({ brokerClusterName, brokerName, brokerId }: BrokerIdentity): ContainedBroker {
    const wanted = `${brokerClusterName}:${brokerName}:${brokerId}`;
    const [found, other] = this.brokers.filter((broker) => identitiesOf(broker).includes(wanted));
    const hint = `the container has ${this.brokers.map((one) => identitiesOf(one).join(' = ')).join(', ') || 'no brokers'}`;
    if (found === undefined) throw new ContainerError('BROKER_NOT_FOUND', `there is no broker ${wanted}`, { hint });
    if (other !== undefined) {
      throw new ContainerError('BROKER_AMBIGUOUS', `${wanted} matches ${found.file} and ${other.file}`, { hint });
    }
    return found;
  }
}

const identitiesOf = ({ config, ids }: ContainedBroker): string[] =>
  ids.map((id) => `${config.brokerClusterName}:${config.brokerName}:${id}`);
