import { readAuthSettings, ClusterUsers, NodeAccess, brokerUsers, findAlternative, type Account } from '@batonmq/auth';
import type { Host, Lifecycle } from '@batonmq/host';
import { standardRequests, ForwardingHeader, type RequestCatalog } from '@batonmq/protocol';
import type { Credentials, RemotingCommand, RequestInterceptor } from '@batonmq/remoting';
import {
  RequestSigner,
  accessKeyOf,
  clientMemoryOf,
  entryBytes,
  relayedRequest,
  setFields,
} from '@batonmq/remoting/internals';
import type { Call } from '../call';
import type { Session } from '../clients/sessions';
import type { Brokers } from '../cluster/brokers';
import { StatusError } from '../errors';
import type { ProxySettings } from '../settings';
import { ofSettings, receiveFrom, sendTo } from './call-permissions';
import { ClientAuthenticator, unknownCaller } from './client-authenticator';
import { authKeysOf } from './own-credentials';

/**
 * Access control for the proxy, using the users of its own cluster. It must run here because only the proxy sees the
 * client's address, and some calls never reach a broker (docs/decisions/0014).
 */
export class ProxyAccess implements Lifecycle {
  readonly identity: ClientAuthenticator;
  /** For the remoting port. */
  readonly interceptor: RequestInterceptor;
  private readonly users: ClusterUsers;
  private readonly node: NodeAccess;
  private readonly signer: RequestSigner;

  /** @throws AuthError BAD_SETTING */
  constructor(
    private readonly host: Host,
    config: ProxySettings,
    brokers: Pick<Brokers, 'invoke' | 'names'>,
    private readonly catalog: RequestCatalog = standardRequests,
  ) {
    const keys = authKeysOf(config);
    const { rocketmqHome, rocketMQClusterName: clusterName } = config;
    // Masters are addressed by the name of their group, so that cached users survive a failover.
    const groups = async () => {
      const names = await brokers.names(clusterName).catch(() => []);
      return names.map((brokerName) => ({ clusterName, brokerName, masterAddress: brokerName }));
    };
    const source = brokerUsers(
      (name, request, timeoutMs) => brokers.invoke(name, request, { deadlineMs: host.clock.monotonicMs() + timeoutMs }),
      groups,
      readAuthSettings(keys).authorizationEnabled,
    );
    const users = new ClusterUsers(host, source);
    this.users = users;
    // No node sends requests to a proxy.
    this.node = new NodeAccess(host, keys, { rocketmqHome, clusterName, users, catalog, isOwnAddress: () => false });
    this.signer = new RequestSigner(host.checksums);
    this.identity = new ClientAuthenticator(host, this.node.accounts);
    this.interceptor = Object.assign(this.check, this.node.interceptor);
  }

  async start(): Promise<void> {
    await this.node.start();
    await this.users.start();
  }

  async stop(): Promise<void> {
    await this.users.stop();
    await this.node.stop();
  }

  /** Brokers do not push ACL changes, so this refreshes before denying a request. */
  private readonly check: RequestInterceptor = (request, peer) => {
    const { interceptor, authorizer } = this.node;
    const account = this.accountOf(accessKeyOf(request));
    if (account === undefined) return interceptor(request, peer);
    // Authorization parses a JSON body, which must not happen for a forged signature.
    const hasJson = this.catalog.get(request.code)?.body.opaque !== true;
    if (hasJson && typeof authorizer.signerOf(request) === 'string') return interceptor(request, peer);
    if (authorizer.allows(account, request, peer)) return interceptor(request, peer);
    // Without room to wait, the request is denied at once. Only a user may occupy that room.
    if (typeof authorizer.signerOf(request) === 'string') return interceptor(request, peer);
    const reservation = clientMemoryOf(this.host).requests.payer(account.user.username).tryReserve(entryBytes(request));
    if (reservation === undefined) return interceptor(request, peer);
    return this.users
      .refresh()
      .finally(() => reservation.release())
      .then(() => interceptor(request, peer));
  };

  /**
   * Authorizes a call by its equivalent remoting requests.
   * @returns the credentials for the resulting broker requests
   * @throws StatusError UNAUTHORIZED, FORBIDDEN
   */
  async authorize(call: Call, requests: readonly RemotingCommand[]): Promise<Credentials | undefined> {
    const { authorizer, settings } = this.node;
    let account = this.callerOf(call);
    if (!requests.every((request) => authorizer.allows(account, request, call))) {
      await this.users.refresh();
      account = this.callerOf(call);
    }
    for (const request of requests) {
      const rejection = authorizer.checkAs(account, request, call);
      if (rejection !== undefined) throw new StatusError('FORBIDDEN', rejection.remark ?? '');
    }
    // Brokers would match source-IP rules against the proxy's address. They authorize all other users again.
    return settings.authorizationEnabled && account.acl.dependOnAddress ? settings.inner : call.credentials;
  }

  /** Checks the current policies, which may have changed since the stream was opened. */
  mayPublish(session: Session, topic: string): boolean {
    const account = this.holderOf(session.credentials);
    return account !== undefined && this.node.authorizer.allows(account, sendTo(topic), session);
  }

  /** Returns a test of whether the caller may still receive. It does not keep the call in memory. */
  receiveCheck(
    { credentials, clientCredentials = credentials, remote }: Call,
    { topic, group }: { topic: string; group: string },
    requestFor = receiveFrom,
  ): () => boolean {
    return () => {
      const account = this.holderOf(clientCredentials);
      return account !== undefined && this.node.authorizer.allows(account, requestFor(topic, group), { remote });
    };
  }

  /** Whether the session's credentials are still valid, and its settings would be accepted now. */
  readonly isStillAllowed = (session: Session): boolean => {
    const account = this.holderOf(session.credentials);
    return (
      account !== undefined && ofSettings(session).every((one) => this.node.authorizer.allows(account, one, session))
    );
  };

  /** The user of a request that `interceptor` admitted; undefined if it needed no signature. */
  originOf(request: RemotingCommand): string | undefined {
    return this.node.authorizer.originOf(request);
  }

  /** Credentials for broker requests made for an admitted request; undefined if it is already fully authorized. */
  signerFor(request: RemotingCommand): Credentials | undefined {
    if (this.node.settings.authorizationEnabled) return undefined;
    // Not the name in the request: a whitelist admits any, and each name gets its own broker connections.
    const user = this.accountOf(accessKeyOf(request))?.user;
    return { accessKey: user?.username ?? '', secretKey: user?.password ?? '' };
  }

  /**
   * The credentials that an admitted request was signed with; undefined unless the signature is valid. Admission does
   * not prove that: a whitelist admits requests whatever user they name.
   */
  verifiedSignerOf(request: RemotingCommand): Credentials | undefined {
    const { authorizer, settings } = this.node;
    // Only the ACL files have whitelists of addresses, and a request with a whitelisted code has no origin.
    const wasVerified = !settings.readsAclFiles && authorizer.originOf(request) !== undefined;
    const signer = (wasVerified && this.accountOf(accessKeyOf(request))) || authorizer.signerOf(request);
    if (typeof signer === 'string' || !signer.user.password) return undefined;
    return { accessKey: signer.user.username, secretKey: signer.user.password };
  }

  /**
   * Adds the client's address to a signed request, and signs it again as the same user. For permissions that only a
   * broker can check: it would otherwise see just the proxy's address, which may be whitelisted.
   * @param credentials the result of `verifiedSignerOf`
   */
  addClientAddress(request: RemotingCommand, remote: string, credentials: Credentials): void {
    const origin = ForwardingHeader.encodeSome({ bornAt: remote, sentBy: credentials.accessKey });
    const outgoing = relayedRequest(request, origin);
    const { header } = this.signer.sign(credentials, outgoing);
    // Signing leaves some fields out.
    for (const name in outgoing.header) header[name] ??= undefined;
    setFields(request, header);
  }

  private callerOf({ credentials }: Call): Account {
    const account = this.holderOf(credentials);
    if (account === undefined) throw unknownCaller(this.node.accounts, 'the call is not signed by a known user');
    return account;
  }

  /** Compares the password too: a stream authenticates only when it opens. */
  private holderOf(credentials: Credentials | undefined): Account | undefined {
    const account = this.accountOf(credentials?.accessKey);
    return findAlternative(account, ({ user }) => user.password === credentials?.secretKey);
  }

  private accountOf(username: string | undefined): Account | undefined {
    const account = username === undefined ? undefined : this.node.accounts.account(username);
    return account?.user.userStatus === 'enable' ? account : undefined;
  }
}
