import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Broker, capabilities as everyCapability } from '@batonmq/broker';
import { networkConfig } from '@batonmq/config';
import { consoleLog, freePorts, nodeHost, startAll, type Host, type Lifecycle } from '@batonmq/host';
import { withChildLoggers } from '@batonmq/host/internals';
import { brokerProgram } from '@batonmq/mqbroker';
import { program as nameServerProgram } from '@batonmq/mqnamesrv';
import { joinAddress } from '../address';
import { bindKeys } from '../bind-keys';
import { ClusterError } from '../errors';
import { embedProgram } from './embed-program';
import {
  brokerOptions,
  nameServerOptions,
  validate,
  type BrokerOptions,
  type NameServerOptions,
  type ServerOptions,
} from './options';

/** A server in this process. It keeps the process alive, and installs no signal handlers. */
export interface EmbeddedServer extends AsyncDisposable {
  /** Its own `host:port`. */
  readonly address: string;
  /** The `nameServers` option for clients and brokers. */
  readonly nameServers: string;
  /** Flushes the data and closes all ports; a master first transfers leadership to a slave. Idempotent. */
  stop(): Promise<void>;
}

const LOOPBACK = '127.0.0.1';
const READY_POLL_MS = 20;
const REGISTER_TIMEOUT_MS = 10_000;

/**
 * Starts a name server, and optionally a controller. Does not wait for the other controllers.
 * @throws ClusterError BAD_OPTION; ConfigError; HostError ADDRESS_IN_USE
 * @example
 * const controller = { id: 'n0', peers: { n0: '127.0.0.1:9878' } };
 * await using server = await startNameServer({ directory: 'data', controller });
 */
export async function startNameServer(options: NameServerOptions): Promise<EmbeddedServer> {
  validate(nameServerOptions, options);
  const host = hostOf(options);
  const { address, components } = await composeNameServer(host, options);
  return start(host, components, address, address);
}

/**
 * Starts a durable broker: alone, or with `controllers` as a member of a replica group. Resolves when it is master or
 * slave and has registered with the reachable name servers; a new slave then catches up in the background.
 * A failed start leaves nothing running.
 * @throws ClusterError BAD_OPTION, TIMEOUT; ConfigError; an error if a port or the directory is in use
 * @example
 * await using broker = await startBroker({ directory: 'data' });
 * await using producer = new Producer({ nameServers: broker.nameServers });
 */
export async function startBroker(options: BrokerOptions): Promise<EmbeddedServer> {
  validate(brokerOptions, options);
  const { directory, address = LOOPBACK, port = 10911, brokerName = 'broker-a', controllers, config = {} } = options;
  const host = hostOf(options);

  const [listenPort] = port === 0 ? await freePorts(1, [-2, 0, 1]) : [port];
  const nameServer =
    options.nameServers !== undefined
      ? { address: options.nameServers, components: [] }
      : await composeNameServer(host, {
          directory,
          address,
          port: options.nameServerPort ?? (port === 0 ? 0 : undefined),
          // Clients use one address and TLS setting for both servers.
          config: Object.fromEntries(
            Object.entries(config).filter(([key]) => key in networkConfig.keys || key === 'bindAddress'),
          ),
        });

  const { standardCapabilities = everyCapability, capabilities = [], sendHooks, consumeHooks } = options;
  const program = brokerProgram([...standardCapabilities, ...capabilities], { sendHooks, consumeHooks });
  const composition = embedProgram(program, host, {
    defaults: { ...bindKeys(address), brokerIP1: address, brokerIP2: address },
    config: { ...config, ...options.capabilityConfig },
    derived: {
      brokerName,
      listenPort,
      storePathRootDir: resolve(directory, 'store'),
      namesrvAddr: nameServer.address,
      enableControllerMode: controllers !== undefined,
      controllerAddr: controllers,
    },
  });

  const broker = composition.components.find((one) => one instanceof Broker) as Broker;
  if (options.onRoleChange !== undefined) broker.onRoleChange(options.onRoleChange);
  const components = [...nameServer.components, ...composition.components, readiness(broker, options)];
  return start(host, components, joinAddress(config.brokerIP1 ?? address, listenPort), nameServer.address);
}

async function composeNameServer(host: Host, options: NameServerOptions) {
  const { address = LOOPBACK, port = 9876, controller, config } = options;
  const directory = resolve(options.directory, 'namesrv');
  const [listenPort] = port === 0 ? await freePorts(1) : [port];
  const { components } = embedProgram(nameServerProgram, host, {
    defaults: {
      ...bindKeys(address),
      kvConfigPath: join(directory, 'kvConfig.json'),
      configStorePath: join(directory, 'namesrv.properties'),
      controllerStorePath: join(directory, 'controller'),
      controllerDLegerGroup: 'group1',
    },
    config,
    derived: {
      listenPort,
      enableControllerInNamesrv: controller !== undefined,
      controllerDLegerSelfId: controller?.id,
      controllerDLegerPeers:
        controller &&
        Object.entries(controller.peers)
          .map((peer) => peer.join('-'))
          .join(';'),
    },
  });
  return { address: joinAddress(address, listenPort), components };
}

/** The last component to start, so that a timeout stops the others. */
const readiness = (broker: Broker, { startTimeoutMs = 60_000, controllers }: BrokerOptions): Lifecycle => ({
  async start() {
    // Not the readiness probe: a new replica may need hours to copy the log.
    for (
      const deadlineMs = performance.now() + startTimeoutMs;
      broker.role.current === 'none';
      await delay(READY_POLL_MS)
    ) {
      if (performance.now() > deadlineMs) {
        throw new ClusterError(
          'TIMEOUT',
          `the broker is not ready after ${startTimeoutMs} ms: neither master nor slave yet`,
          {
            hint: `check that a majority of the controllers ${controllers} is running`,
          },
        );
      }
    }
    // Otherwise a client that starts next finds no route, and cannot check its group and filter.
    await broker.core.registration.registered(REGISTER_TIMEOUT_MS);
  },
  async stop() {},
});

async function start(
  host: Host,
  components: readonly Lifecycle[],
  address: string,
  nameServers: string,
): Promise<EmbeddedServer> {
  // Held until the last component has stopped, which can be after its ports have closed.
  const release = host.keepAlive?.();
  const stopAll = await startAll([{ start: async () => {}, stop: async () => release?.() }, ...components], host.log);
  let stopping: Promise<void> | undefined;
  const stop = (): Promise<void> => {
    stopping ??= stopAll();
    return stopping;
  };
  return { address, nameServers, stop, [Symbol.asyncDispose]: stop };
}

const hostOf = ({ log }: ServerOptions): Host =>
  nodeHost(log === undefined ? consoleLog('warn') : withChildLoggers(log));
