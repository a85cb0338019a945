import { accessConfig, namesrvConfig, part, readOptions, type AccessConfig, type Options } from '@batonmq/config';
import { startAll, type Host, type Lifecycle } from '@batonmq/host';
import { RemotingClient, RequestCode, type RequestInterceptor, type Sign } from '@batonmq/remoting';
import { brokerUsers } from './broker-users';
import { changedAtNameServer, type GuardedNameServer } from './cluster-scope';
import { ClusterUsers } from './cluster-users';
import { ControllerUsers, type GuardedController } from './controller-users';
import { superAccount, type Accounts } from './directory';
import { NodeAccess, type NodeAccessOptions } from './node-access';
import { nodeSigner } from './node-signer';

/**
 * RocketMQ's keys for access control, which is off without any. `aclEnable` reads `<rocketmqHome>/conf/plain_acl.yml`.
 */
export type ServerAccessKeys = Options<AccessConfig & { rocketmqHome: string }>;

/** Access control for one server. Pass it to the server as its options, and start it before the server. */
export interface ServerAccess extends Lifecycle {
  /** Checks each incoming request. Undefined if access control is off. */
  readonly interceptor: RequestInterceptor | undefined;
  /** Signs the server's own requests. Undefined without `innerClientAuthenticationCredentials`. */
  readonly sign: Sign | undefined;
  /** Called by a `Controller`, which starts and stops the result. It fetches the Super users from the masters. */
  readonly trackUsers?: ((controller: GuardedController) => Lifecycle) | undefined;
}

/**
 * Access control for a controller, or for another server that only the cluster's nodes and operators call. It knows the
 * accounts in its keys and in `plain_acl.yml`. A `Controller` also gets the Super users of its clusters, which take
 * the place of `initAuthenticationUser`.
 * @throws ConfigError for an unknown key; AuthError BAD_SETTING
 * @example
 * const access = controllerAccess(host, { authenticationEnabled: true, innerClientAuthenticationCredentials });
 * await startAll([access, new Controller(host, keys, raftConsensus(host, keys), access)]);
 */
export function controllerAccess(host: Host, keys: ServerAccessKeys): ServerAccess {
  let users: Accounts & Partial<Pick<ControllerUsers, 'changedClusters'>>;
  const { access, sign } = accessOf(host, keys, {
    users: {
      account: (name) => users.account(name),
      refresh: () => users.refresh?.(),
      whyNoUsers: () => users.whyNoUsers?.(),
    },
    changedClusters: (request) => users.changedClusters?.(request) ?? [],
  });
  if (access === undefined) return { interceptor: undefined, sign, ...lifecycleOf(host, []) };
  const { firstUser } = access.settings;
  const first = firstUser && superAccount(firstUser.username, firstUser.password);
  users = { account: (name) => (name === firstUser?.username ? first : undefined) };
  const trackUsers = (controller: GuardedController): Lifecycle => {
    const tracked = new ControllerUsers(host, controller, firstUser);
    users = tracked;
    return tracked;
  };
  return { interceptor: access.interceptor, sign, trackUsers, ...lifecycleOf(host, [access]) };
}

/**
 * Access control for a name server. Clients sign their requests as they do for brokers. A name server stores no users,
 * so this fetches them from the brokers.
 * @param server returns the name server, which is created later
 * @throws ConfigError for an unknown key; AuthError BAD_SETTING
 * @example
 * const access = nameServerAccess(host, keys, () => server);
 * const server: NameServer = new NameServer(host, {}, access);
 */
export function nameServerAccess(host: Host, keys: ServerAccessKeys, server: () => GuardedNameServer): ServerAccess {
  const client = new RemotingClient(host, { sign: (request, address) => sign?.(request, address) ?? request });
  const source = brokerUsers(
    (...args) => client.invoke(...args),
    () => server().groups(),
  );
  const users = new ClusterUsers(host, source);
  const { access, sign } = accessOf(host, keys, {
    users,
    changedClusters: (request) => changedAtNameServer(request, server()),
  });
  if (access === undefined) return { interceptor: undefined, sign, ...lifecycleOf(host, []) };
  const check: RequestInterceptor = (request, peer) => {
    // Brokers register immediately when their users change.
    if (request.code === RequestCode.REGISTER_BROKER) void users.refresh();
    return access.interceptor(request, peer);
  };
  const interceptor = Object.assign(check, access.interceptor);
  const connections: Lifecycle = { start: async () => {}, stop: () => client.stop() };
  return { interceptor, sign, ...lifecycleOf(host, [access, connections, users]) };
}

function accessOf(
  host: Host,
  given: ServerAccessKeys,
  options: NodeAccessOptions,
): { access: NodeAccess | undefined; sign: Sign | undefined } {
  const schemas = [accessConfig, part(namesrvConfig, 'home', ['rocketmqHome'])] as const;
  const keys = readOptions(schemas, given, 'the keys of access control', host.machine);
  const access = NodeAccess.of(host, keys, { ...options, rocketmqHome: keys.rocketmqHome });
  return { access, sign: nodeSigner(host, keys) };
}

function lifecycleOf(host: Host, components: readonly Lifecycle[]): Lifecycle {
  let stop: (() => Promise<void>) | undefined;
  return {
    start: async () => {
      stop = await startAll(components, host.log);
    },
    stop: async () => stop?.(),
  };
}
