import type { Capability, MessageHooks, RoleChange } from '@batonmq/broker';
import type { ClientLogger } from '@batonmq/client';
import type {
  BrokerConfig,
  ControllerConfig,
  NamesrvConfig,
  AccessConfig,
  RemotingServerConfig,
  MonitoringConfig,
  NetworkConfig,
} from '@batonmq/config';
import * as v from 'valibot';
import { isWildcard } from '../address';
import { ClusterError } from '../errors';

type CommonConfig = RemotingServerConfig & NetworkConfig & MonitoringConfig;

/** Options common to embedded servers. */
export interface ServerOptions {
  /** Holds all data; created if missing. A later start with the same directory continues with that data. */
  readonly directory: string;
  /** The IP address to listen on and to advertise. Default `127.0.0.1`, which other machines cannot reach. */
  readonly address?: string;
  /**
   * Default 9876 for a name server. Default 10911 for a broker, which also uses `port - 2` and `port + 1`. 0 selects a
   * free port.
   */
  readonly port?: number;
  /** Default: warnings and errors go to standard error. */
  readonly log?: ClientLogger;
}

/** Options of `startNameServer`. */
export interface NameServerOptions extends ServerOptions {
  /** Also runs the controller `id`. `peers` maps the ids of all controllers, including this one, to `host:port`. */
  readonly controller?: { readonly id: string; readonly peers: Readonly<Record<string, string>> };
  /** RocketMQ's configuration keys. */
  readonly config?: Partial<NamesrvConfig & ControllerConfig & AccessConfig & CommonConfig>;
}

/** Options of `startBroker`. */
export interface BrokerOptions extends ServerOptions, MessageHooks {
  /** Brokers with the same name form a replica group. Default `broker-a`. */
  readonly brokerName?: string;
  /** `host:port;host:port`. Default: starts a name server in this process. */
  readonly nameServers?: string;
  /** The port of that name server. Default 9876, or a free port if `port` is 0. */
  readonly nameServerPort?: number;
  /** `host:port;host:port`. Joins the replica group, in the role that these controllers assign. */
  readonly controllers?: string;
  /** How long to wait for that role. Default 60,000. */
  readonly startTimeoutMs?: number;
  /** RocketMQ's configuration keys. Those that are left out have the defaults of `mqbroker`. */
  readonly config?: Partial<BrokerConfig & CommonConfig>;
  /** Which of the standard `capabilities` of `@batonmq/broker` to use. Default: all. `delayLevels` is required. */
  readonly standardCapabilities?: readonly Capability[];
  /** Added to the standard capabilities. */
  readonly capabilities?: readonly Capability[];
  /** Values for the keys that those capabilities declare. */
  readonly capabilityConfig?: Readonly<Record<string, string | number | boolean>>;
  /** Called with the first role and with each change. An error is logged and changes nothing. */
  readonly onRoleChange?: (change: RoleChange) => void;
}

const text = v.pipe(v.string(), v.nonEmpty());
const port = v.optional(v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(65_535)));
const config = v.optional(v.record(text, v.optional(v.union([v.string(), v.number(), v.bigint(), v.boolean()]))));
const log = v.optional(v.object({ debug: v.function(), info: v.function(), warn: v.function(), error: v.function() }));
const capabilities = v.optional(v.array(v.object({ build: v.function() })));
const hooks = v.optional(v.array(v.object({ name: text })));
const common = { directory: text, address: v.optional(text), port, log, config };

export const nameServerOptions = v.strictObject({
  ...common,
  controller: v.optional(v.strictObject({ id: text, peers: v.record(text, text) })),
});
export const brokerOptions = v.pipe(
  v.strictObject({
    ...common,
    brokerName: v.optional(text),
    nameServers: v.optional(text),
    nameServerPort: port,
    controllers: v.optional(text),
    startTimeoutMs: v.optional(v.number()),
    standardCapabilities: capabilities,
    capabilities,
    capabilityConfig: config,
    sendHooks: hooks,
    consumeHooks: hooks,
    onRoleChange: v.optional(v.function()),
  }),
  v.check(
    ({ address = '', config }) => !isWildcard(address) || config?.['brokerIP1'] !== undefined,
    'clients connect to address, so it cannot be a wildcard; to listen on all interfaces, also set config.bindAddress',
  ),
  v.check(
    (one) => one.controllers === undefined || one.nameServers !== undefined,
    'controllers needs the nameServers of the group',
  ),
  v.check(
    (one) => one.nameServerPort === undefined || one.nameServers === undefined,
    'set either nameServers or nameServerPort',
  ),
);

/** @throws ClusterError BAD_OPTION */
export function validate(schema: v.GenericSchema, options: unknown): void {
  const [issue] = v.safeParse(schema, options, { abortEarly: true }).issues ?? [];
  if (issue === undefined) return;
  throw new ClusterError(
    'BAD_OPTION',
    `invalid ${v.getDotPath(issue) ?? 'options'}: ${issue.expected === 'never' ? 'unknown option' : issue.message}`,
  );
}
