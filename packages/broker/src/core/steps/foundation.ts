import { USUAL_LOG_FILE_BYTES, maskBadSectors } from '@batonmq/broker-store/internals';
import { defaultsOf, type AnySchema, type ConfigSchema } from '@batonmq/config';
import type { Host } from '@batonmq/host';
import { MetricRegistry } from '@batonmq/metrics';
import type { RequestCatalog } from '@batonmq/protocol';
import { RequestRouter } from '@batonmq/remoting';
import { ConsumeHooks } from '../hooks/consume-hooks';
import type { MessageHooks } from '../hooks/message-hooks';
import { SendHooks } from '../hooks/send-hooks';
import { Budgets } from '../limits/budgets';
import { Tenants } from '../limits/tenants';
import { RuntimeInfo } from '../metrics/runtime-info';
import type { AckSettings } from '../role/ack-settings';
import { BrokerRole } from '../role/role';
import type { BrokerSettings, EffectiveSettings } from '../settings';
import { Rates } from '../traffic/rates';
import { Traffic } from '../traffic/traffic';

/** What a broker is built from. */
export interface FoundationOptions {
  readonly config: BrokerSettings;
  readonly ackSettings: AckSettings;
  readonly catalog: RequestCatalog;
  readonly extraKeys: readonly AnySchema[];
  readonly checkNextStart: Foundation['checkNextStart'];
  readonly updatedKeys: Set<string>;
  readonly hooks: MessageHooks;
}

/** The configuration, the role, and the routing and accounting of requests. */
export interface Foundation {
  readonly host: Host;
  /** The live configuration, updated in place. Read values on use. */
  readonly config: EffectiveSettings;
  readonly ackSettings: AckSettings;
  /** The keys that the capabilities add to RocketMQ's. */
  readonly extraKeys: readonly AnySchema[];
  /** Throws what a start with these settings would throw. */
  readonly checkNextStart: (next: BrokerSettings) => void;
  /** The keys that live updates have set, even to the value that they had. */
  readonly updatedKeys: Set<string>;
  /** Returns a live view of a capability's keys, with defaults for those not configured. */
  settings<T>(keys: ConfigSchema<T>): Readonly<T>;
  readonly role: BrokerRole;
  /** The standard requests and those that the capabilities declare. */
  readonly catalog: RequestCatalog;
  /** Request handlers and interceptors. */
  readonly requests: RequestRouter;
  /** Tells who sent a request. */
  readonly tenants: Tenants;
  /** Charges users for the memory that is held for them. */
  readonly budgets: Budgets;
  readonly sendHooks: SendHooks;
  readonly consumeHooks: ConsumeHooks;
  readonly traffic: Traffic;
  readonly rates: Rates;
  readonly metrics: MetricRegistry;
  /** The entries of the GET_BROKER_RUNTIME_INFO response. */
  readonly runtimeInfo: RuntimeInfo;
}

export function buildFoundation(given: Host, options: FoundationOptions): Foundation {
  const { ackSettings, catalog, extraKeys, checkNextStart, updatedKeys, hooks } = options;
  const { mappedFileSizeCommitLog = USUAL_LOG_FILE_BYTES } = options.config;
  const config = { ...options.config, ...ackSettings.effective, mappedFileSizeCommitLog };
  const files = config.enableControllerMode ? maskBadSectors(given.files, given.log) : given.files;
  const host = { ...given, files };

  const requests = new RequestRouter();
  requests.declare(catalog.values());
  const tenants = new Tenants();
  const traffic = new Traffic();

  return {
    host,
    config,
    ackSettings,
    extraKeys,
    checkNextStart,
    updatedKeys,
    settings: (keys) => addDefaults(config, defaultsOf(keys, host.machine)),
    role: new BrokerRole(),
    catalog,
    requests,
    tenants,
    budgets: new Budgets(host, tenants, catalog),
    sendHooks: new SendHooks(host, tenants, hooks.sendHooks ?? []),
    consumeHooks: new ConsumeHooks(host, tenants, hooks.consumeHooks ?? []),
    traffic,
    rates: new Rates(host, traffic),
    metrics: new MetricRegistry(),
    runtimeInfo: new RuntimeInfo(),
  };
}

/** Changes `config` in place, so that the result shows later updates too. */
function addDefaults<T>(config: Record<string, unknown>, defaults: object): T {
  for (const [key, value] of Object.entries(defaults)) {
    if (!(key in config)) config[key] = value;
  }
  return config as T;
}
