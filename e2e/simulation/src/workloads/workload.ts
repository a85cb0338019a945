import type { Capability } from '@batonmq/broker';
import type { World } from '@batonmq/simulator';
import type { Setting } from '../scenario/settings';
import type { WorkloadContext } from '../scenario/workload-context';

/** The traffic of one feature, and the checks of what that feature promises. */
export interface Workload {
  /** Also names its topic and its client machine. */
  readonly name: string;
  /** The broker capabilities that it checks. It must fail on a broker without them. */
  readonly capabilities?: readonly Capability[];
  /** It is drawn only for runs with this setting. */
  readonly requires?: Setting;
  /** The share of those runs that draw it. Default 0.8. */
  readonly share?: number;
  /** Capabilities to install besides the standard ones. `world` is available once brokers start. */
  readonly extraCapabilities?: (world: () => World) => readonly Capability[];
  readonly brokerProperties?: Readonly<Record<string, string>>;
  /** In runs in which days pass, it leaves `fileReservedTime` unset. */
  readonly keepsDefaultRetention?: boolean;
  /** Called on a healthy cluster: creates topics and users, and registers loops and checks with the context. */
  setUp(context: WorkloadContext): Promise<void>;
}
