import type { ReplicationService } from '@batonmq/broker-ha';
import type { MessageStore } from '@batonmq/broker-store';
import { brokerAddresses } from '@batonmq/config';
import { startAll, type Host, type Lifecycle } from '@batonmq/host';
import type { LocalServer } from '@batonmq/remoting/internals';
import { basics } from './basics';
import { catalogOf, checkDependencies, keysOf, type Capability, type LifecycleHooks } from './capability';
import { BrokerCore, type BrokerSettings } from './core/core';
import { ClientListeners } from './core/client-listeners';
import type { BrokerRole } from './core/role';
import { RoleSwitch } from './core/role-switch';
import { requireAccessControl } from './core/require-access-control';

/**
 * A RocketMQ-compatible broker: the core, its capabilities and the client listeners. The role is assigned by the
 * controller in controller mode, and by the configuration otherwise.
 * @example
 * const broker = new Broker(host, config, capabilities);
 * await broker.start();
 */
export class Broker implements Lifecycle {
  /**
   * Shared state and extension points, for BatonMQ's programs and tests.
   * @internal
   */
  readonly core: BrokerCore;
  private readonly listeners: ClientListeners;
  private readonly components: readonly Lifecycle[];
  private end = async (): Promise<void> => {};

  /**
   * @param capabilities features in addition to send and pull; `@batonmq/capabilities` has the standard list
   * @throws BrokerError BAD_CONFIG; StoreError BAD_OPTION; RemotingError DUPLICATE_HANDLER if two capabilities handle the
   * same request code
   */
  constructor(host: Host, config: BrokerSettings, capabilities: readonly Capability[]) {
    requireAccessControl(config, capabilities);
    checkDependencies(capabilities);
    this.core = new BrokerCore(host, config, catalogOf(capabilities), keysOf(capabilities));
    const lifecycleHooks = [...basics, ...capabilities].map((one) => one.build(this.core));
    this.listeners = new ClientListeners(this.core);
    this.components = [
      this.core,
      ...lifecycleHooks.map(lifecycleOf),
      this.core.state,
      this.core.metadataApplier,
      this.listeners,
      new RoleSwitch(this.core, lifecycleHooks),
    ];
  }

  /** The main port in use. */
  get port(): number {
    return this.listeners.port;
  }

  /** The endpoint for in-process clients. */
  get local(): LocalServer {
    const { config, requests, clients } = this.core;
    const { address } = brokerAddresses(config);
    return { address, router: requests, peerClosed: (peer) => clients.connectionClosed(peer) };
  }

  /** The broker's current role; the object is updated on each role change. */
  get role(): BrokerRole {
    return this.core.role;
  }

  /** The broker's message store. Use it only between `start` and `stop`. */
  get store(): MessageStore {
    return this.core.store;
  }

  /** Undefined outside controller mode. */
  get replication(): ReplicationService | undefined {
    return this.core.replication;
  }

  /**
   * Why a rolling update must not go on to the next replica yet. In controller mode a broker is ready once it has been in
   * sync, and stays ready: a failure of another node must not make this one look broken.
   */
  notReady(): string | undefined {
    const { replication, role } = this.core;
    if (replication?.hasBeenInSync) return undefined;
    if (role.current === 'none') return 'neither master nor slave yet';
    return replication && 'catching up with the master';
  }

  /**
   * Starts the components in order; on failure, stops those already started. Does not wait for a role.
   * @throws HostError ADDRESS_IN_USE; StoreError; BrokerError METADATA_UNREADABLE
   */
  async start(): Promise<void> {
    this.end = await startAll(this.components);
  }

  /** Stops the started components in reverse order. */
  stop(): Promise<void> {
    return this.end();
  }
}

const lifecycleOf = (lifecycleHooks: LifecycleHooks): Lifecycle => ({
  start: async () => lifecycleHooks.start?.(),
  stop: async () => lifecycleHooks.stop?.(),
});
