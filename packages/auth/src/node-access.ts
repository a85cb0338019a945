import type { Host } from '@batonmq/host';
import { warnOfSetting } from '@batonmq/host/internals';
import type { RequestCatalog } from '@batonmq/protocol';
import type { RequestInterceptor, Sign } from '@batonmq/remoting';
import { AclFiles, aclDirectory } from './acl-files';
import { accountsOf, byName, superAccount, type Accounts } from './directory';
import { AccessInterceptor, type AccessInterceptorOptions, type Publishers } from './access-interceptor';
import { nodeSigner } from './node-signer';
import { readAuthSettings, type AuthKeys, type AuthSettings } from './settings';

/** The node-specific inputs of `NodeAccess`. */
export interface NodeAccessOptions extends Pick<
  AccessInterceptorOptions,
  'isOwnAddress' | 'mayHavePopped' | 'changedClusters'
> {
  /** The broker's cluster. Undefined on name servers and controllers, which serve all clusters. */
  readonly clusterName?: string | undefined;
  /** The directory that contains `conf/plain_acl.yml`. */
  readonly rocketmqHome?: string | undefined;
  /** Whether the broker has LMQ enabled. */
  readonly enableLmq?: boolean;
  /** Additional accounts: a broker's user table, or a name server's cache of it. */
  readonly users?: Accounts;
  /** Default: the standard requests. */
  readonly catalog?: RequestCatalog | undefined;
}

/**
 * A node's access control, built from its configuration: checks incoming requests and signs requests to other nodes.
 * @example
 * const access = NodeAccess.of(host, config, { clusterName: 'DefaultCluster' });
 * await access?.start();
 */
export class NodeAccess {
  readonly settings: AuthSettings;
  /** The interceptor to run before all handlers. */
  readonly interceptor: RequestInterceptor;
  /** For RemotingClientOptions; undefined when no credentials are configured. */
  readonly sign: Sign | undefined;
  readonly isSuper: AccessInterceptor['isSuper'];
  readonly publishers: Publishers;
  /** All accounts, for nodes whose clients authenticate in another way (the gRPC proxy). */
  readonly accounts: Accounts;
  readonly authorizer: Pick<
    AccessInterceptor,
    'checkAs' | 'allows' | 'alsoAllows' | 'signerOf' | 'principalOf' | 'originOf' | 'hasUser'
  >;
  private readonly files: AclFiles | undefined;

  /**
   * @returns undefined if access control is disabled
   * @throws AuthError BAD_SETTING
   */
  static of(host: Host, keys: AuthKeys, options: NodeAccessOptions): NodeAccess | undefined {
    return readAuthSettings(keys).isOn ? new NodeAccess(host, keys, options) : undefined;
  }

  /**
   * Also usable with access control disabled, to sign requests and recognize Super users.
   * @throws AuthError BAD_SETTING
   */
  constructor(host: Host, keys: AuthKeys, options: NodeAccessOptions) {
    const settings = readAuthSettings(keys);
    this.settings = settings;
    const { inner, accepted, firstUser } = settings;
    const credentials = [inner, accepted].filter((one) => one !== undefined);
    const nodes = byName(credentials.map((one) => ({ ...superAccount(one.accessKey, one.secretKey), isNode: true })));
    const first = firstUser && superAccount(firstUser.username, firstUser.password);

    this.files = settings.readsAclFiles ? new AclFiles(host, aclDirectory(options.rocketmqHome)) : undefined;

    const configured: Accounts = { account: (name) => nodes.get(name) };
    const last: Accounts = { account: (name) => (name === firstUser?.username ? first : undefined) };
    const sources = [configured, this.files, options.users ?? last].filter((source) => source !== undefined);
    const accounts = accountsOf(...sources);
    // With ACL 1.0 alone, the files have the users, and the brokers may have no table to wait for.
    this.accounts = keys.authenticationEnabled ? accounts : { ...accounts, whyNoUsers: () => undefined };

    const { clusterName, enableLmq, catalog, isOwnAddress, mayHavePopped, changedClusters } = options;
    const { network } = host;
    if (settings.isOn) network.enableAccessControl?.();
    const onUser = settings.isOn ? network.identifyConnection?.bind(network) : undefined;
    const interceptor = new AccessInterceptor(
      host,
      this.accounts,
      { ...settings, clusterName, enableLmq, catalog, isOwnAddress, mayHavePopped, changedClusters, onUser },
      this.files,
    );

    this.authorizer = interceptor;
    this.interceptor = Object.assign(interceptor.check, { identify: interceptor.identify });
    this.publishers = interceptor;
    this.isSuper = (request) => interceptor.isSuper(request);
    this.sign = nodeSigner(host, keys);

    if (settings.isOn && inner === undefined) {
      warnOfSetting(host, 'access control is on, but this node cannot sign: set innerClientAuthenticationCredentials');
    }
  }

  /** @throws AuthError BAD_ACL_FILE */
  async start(): Promise<void> {
    this.files?.start();
  }

  /** Stops checking the ACL files for changes, if there are any. */
  async stop(): Promise<void> {
    this.files?.stop();
  }
}
