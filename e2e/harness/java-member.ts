import { join } from 'node:path';
import { freePorts } from 'batonmq';
import { GROUP, LOG_FILE_BYTES } from './deployment';
import { javaClassPath, type JavaArtifacts } from './java-programs';
import { JavaServer } from './java-server';
import { LOOPBACK, type NetworkLocation } from './network-location';

const HOST = LOOPBACK.host;

/** A RocketMQ server process and its address. */
export interface JavaProcess {
  readonly address: string;
  readonly server: JavaServer;
  /** Store directory; brokers only. */
  readonly store: string;
}

export interface JavaMember {
  readonly names: string;
  readonly controllers: string;
  readonly place?: NetworkLocation;
  /** Java's system properties. */
  readonly system?: Readonly<Record<string, string>>;
}

/** RocketMQ's broker in controller mode, as one more member of the group that a `Deployment` has. */
export async function javaMember(
  directory: string,
  { names, controllers, place = LOOPBACK, system = {} }: JavaMember,
  keys: Readonly<Record<string, string>> = {},
  artifacts: Extract<JavaArtifacts, `server-${string}`> = 'server-5.4.0',
): Promise<JavaProcess> {
  const [port = 0] = await freePorts(1, [-2, 0, 1]);
  const store = join(directory, 'store');
  const server = new JavaServer({
    name: 'Java broker',
    kind: 'broker',
    classPath: await javaClassPath(artifacts),
    directory,
    heap: '1g',
    place,
    system,
    properties: {
      brokerName: GROUP,
      brokerClusterName: 'DefaultCluster',
      enableControllerMode: 'true',
      controllerAddr: controllers,
      namesrvAddr: names,
      brokerIP1: place.host,
      brokerIP2: place.host,
      listenPort: String(port),
      haListenPort: String(port + 1),
      storePathRootDir: store,
      storePathCommitLog: join(store, 'commitlog'),
      mappedFileSizeCommitLog: String(LOG_FILE_BYTES),
      allAckInSyncStateSet: 'true',
      ...keys,
    },
  });
  return { address: `${place.host}:${port}`, server, store };
}

export interface JavaNames {
  /** Embeds a single-node controller. Default false. */
  readonly withController?: boolean;
  /** Its port and that of its controller; default: free ones. */
  readonly ports?: readonly [number, number];
  readonly artifacts?: Extract<JavaArtifacts, `server-${string}`>;
  /** Java's system properties. */
  readonly system?: Readonly<Record<string, string>>;
}

/** RocketMQ's name server. `controllers` is the address of its controller. */
export async function javaNameServer(
  directory: string,
  { withController = false, ports, artifacts = 'server-5.4.0', system = {} }: JavaNames = {},
): Promise<JavaProcess & { readonly controllers: string }> {
  const [port = 0, controller = 0] = ports ?? (await freePorts(2));
  const embedded = {
    enableControllerInNamesrv: 'true',
    controllerDLegerGroup: 'group1',
    controllerDLegerPeers: `n0-${HOST}:${controller}`,
    controllerDLegerSelfId: 'n0',
    controllerStorePath: join(directory, 'controller'),
  };
  const server = new JavaServer({
    name: 'Java name server',
    kind: 'namesrv',
    classPath: await javaClassPath(artifacts),
    directory,
    system,
    properties: { listenPort: String(port), bindAddress: HOST, ...(withController ? embedded : {}) },
  });
  return { address: `${HOST}:${port}`, server, store: '', controllers: `${HOST}:${controller}` };
}
