import type { Host } from '@batonmq/host';
import {
  Requests,
  standardRequests,
  Action,
  ForwardingHeader,
  isReplicatedChange,
  type RequestCatalog,
} from '@batonmq/protocol';
import { RequestCode, ResponseCode, readJson, type Peer, type RemotingCommand, type Response } from '@batonmq/remoting';
import { RequestSigner, accessKeyOf, commandOf, entryBytes } from '@batonmq/remoting/internals';
import { actionNames } from './action';
import { addressOf, type AddressSegments } from './addresses';
import { BEST_SOURCE } from './acl-index';
import { Audit } from './audit';
import { denialAcrossClusters } from './cluster-scope';
import { noUsersRemark, type Account, type Accounts } from './directory';
import { lmqNamesOf } from './lmq-names';
import {
  findDeniedPermission,
  findDeniedPublish,
  type AuthorizationContext,
  type DeniedPermission,
  type MayHavePopped,
} from './denied-permission';
import { readUserInfo } from './user';

/** Settings of an `AccessInterceptor`; usually derived from `readAuthSettings`. */
export interface AccessInterceptorOptions {
  /** Check policies in addition to signatures. */
  readonly authorizationEnabled: boolean;
  /** Request codes exempt from each check. A request that needs authorization is always authenticated. */
  readonly authenticationWhitelist: ReadonlySet<number>;
  readonly authorizationWhitelist: ReadonlySet<number>;
  /** The broker's cluster. Undefined, as on a name server, requires permission on all clusters. */
  readonly clusterName?: string | undefined;
  /** On a node that clusters share: those that a request can change. Each must permit it. */
  readonly changedClusters?: ((request: RemotingCommand) => readonly string[]) | undefined;
  /** Also require Pub permission on every LMQ that a message is dispatched to. */
  readonly enableLmq?: boolean | undefined;
  /** On a broker, tells which groups share a retry topic. Default: none. */
  readonly mayHavePopped?: MayHavePopped | undefined;
  /**
   * Told the user of each connection (`ip:port`) with an authenticated request; empty for a trusted address without a
   * known user.
   */
  readonly onUser?: ((remote: string, user: string) => void) | undefined;
  /** Log every granted request. */
  readonly auditGrants?: boolean;
  /** Default: the standard requests. */
  readonly catalog?: RequestCatalog | undefined;
  /**
   * Whether other nodes reach this one at `address`. Brokers and proxies must tell. Default: true, for name servers and
   * controllers, which do not know the addresses that others are configured with, and serve no request of a broker.
   */
  readonly isOwnAddress?: ((address: string) => boolean) | undefined;
}

/** Source addresses (`ip:port`) that are exempt from access control: the whitelists of ACL 1.0. */
export interface TrustedAddresses {
  trusts(username: string | undefined, remote: string): boolean;
}

/** Checks publish permission for a topic that is not in the request and is known only to the handler. */
export interface Publishers {
  /** The authenticated user; undefined if there is none, as for an unsigned request with a whitelisted code. */
  userOf(request: RemotingCommand, remote: string): string | undefined;
  /** Whether this user may currently send to `topic` from `remote` (`ip:port`). */
  mayPublish(username: string | undefined, remote: string, topic: string): boolean;
  /** False if `mayPublish` is false for every address that is not trusted. It grants nothing. */
  mayPublishFromSomewhere(username: string | undefined, topic: string): boolean;
}

/** The sender of an admitted request, for state that outlives the request. */
export interface Principal {
  /** The authenticated user; undefined if there is none. */
  readonly username: string | undefined;
  /** Whether it was admitted by its address. */
  readonly isTrusted?: boolean;
  /**
   * Whether the sender's credentials are still valid, and it would now be admitted with this request.
   * @param request called only if the account has changed; without a result, that is a denial. Default: no policy is
   * needed
   */
  isStillAllowed(request?: () => RemotingCommand | undefined): boolean;
}

const SENDS = [RequestCode.SEND_MESSAGE, RequestCode.SEND_MESSAGE_V2];
const MISDIRECTED = 'the request was signed for another address';
const anyAddress = (): boolean => true;

/**
 * Interceptor that authenticates and authorizes every request. `check` returns undefined to admit a request, or a
 * rejection. Signatures are never cached. With authorization enabled, malformed requests and codes missing
 * from the request catalog are denied to all but Super users.
 * @example
 * const access = new AccessInterceptor(host, directory, readAuthSettings(config));
 * const denial = await access.check(request, peer);
 */
export class AccessInterceptor implements Publishers {
  private readonly signer: RequestSigner;
  private readonly audit: Audit;
  /** For requests that wait for a refresh of the accounts. Further ones are denied at once. */
  private readonly maxWaitingBytes: number;
  private waitingBytes = 0;

  constructor(
    host: Pick<Host, 'checksums' | 'clock' | 'log' | 'limits'>,
    private readonly accounts: Accounts,
    private readonly options: AccessInterceptorOptions,
    private readonly trusted?: TrustedAddresses,
  ) {
    this.maxWaitingBytes = host.limits.bytesOf('memory.anonymous');
    this.signer = new RequestSigner(host.checksums);
    this.audit = new Audit(host, options.auditGrants);
  }

  /** A `RequestInterceptor`. Its `screen` rejects an unknown sender before a large body is parsed. */
  readonly check = Object.assign((request: RemotingCommand, peer: Sender) => this.admit(request, peer, 'all'), {
    screen: (request: RemotingCommand, peer: Sender) => this.admit(request, peer, 'header'),
  });

  private admit(
    request: RemotingCommand,
    peer: Sender,
    part: Part,
  ): Response | undefined | Promise<Response | undefined> {
    if (this.isOpen(request.code) || this.admitsByAddress(request, peer)) {
      this.noteAuthor(request);
      return this.authorizeForwardedChange(request, part);
    }
    const account = this.signerOf(request);
    if (typeof account !== 'string') return this.authorize(request, peer, account, part);
    const refreshed =
      accessKeyOf(request) && this.waitingBytes < this.maxWaitingBytes ? this.accounts.refresh?.() : undefined;
    if (refreshed === undefined) return this.rejectUnauthenticated(request, peer, account);
    const bytes = entryBytes(request);
    this.waitingBytes += bytes;
    return refreshed
      .finally(() => {
        this.waitingBytes -= bytes;
      })
      .then(() => {
        const again = this.signerOf(request);
        return typeof again === 'string'
          ? this.rejectUnauthenticated(request, peer, again)
          : this.authorize(request, peer, again, part);
      });
  }

  /** Sets `peer.user` if the request is authentic, whether or not it is permitted. */
  readonly identify = (request: RemotingCommand, peer: Sender): void => {
    if (this.admitsByAddress(request, peer)) return;
    const account = this.signerOf(request);
    if (typeof account !== 'string') this.setUser(peer, account.user.username, request);
  };

  /** Like `check`, for a user that was authenticated by other means. */
  checkAs(account: Account, request: RemotingCommand, peer: Sender): Response | undefined {
    const { username } = account.user;
    if (this.trusted?.trusts(username, peer.remote)) return void this.setUser(peer, username);
    return this.authorize(request, peer, account, 'all');
  }

  /** Whether `checkAs` would admit the request. Writes no audit log entry. */
  allows(account: Account, request: RemotingCommand, peer: Sender): boolean {
    if (this.trusted?.trusts(account.user.username, peer.remote)) return true;
    return this.missing(request, account, peer, 'all') === undefined;
  }

  /** Whether there is an account of this name. */
  hasUser(username: string): boolean {
    return this.accounts.account(username) !== undefined;
  }

  /** Whether a Super user signed the request. Works with access control disabled too. */
  isSuper(request: RemotingCommand): boolean {
    const account = this.signerOf(request);
    return typeof account !== 'string' && account.user.userType === 'Super';
  }

  userOf(request: RemotingCommand, remote: string): string | undefined {
    const username = accessKeyOf(request);
    return this.trusted?.trusts(username, remote) || typeof this.signerOf(request) !== 'string' ? username : undefined;
  }

  /**
   * The user for whom a request that passed `check` was sent: its signer, or the client of the node that forwarded it.
   * Undefined if it needed no signature.
   */
  originOf(admitted: RemotingCommand): string | undefined {
    const named = this.isOpen(admitted.code) ? undefined : this.accounts.account(accessKeyOf(admitted) ?? '');
    // The name may belong to a Super user in only one of several clusters, so the signature must decide.
    const signer = named?.cluster !== undefined && named.alternative ? this.signerOf(admitted) : named;
    const user = typeof signer === 'string' ? undefined : signer?.user;
    return (user?.userType === 'Super' && ForwardingHeader.field(admitted, 'sentBy')) || user?.username;
  }

  /** Whether the origin of an admitted request may also send `implied`, which names what only the handler knows. */
  alsoAllows(admitted: RemotingCommand, sender: string, implied: RemotingCommand): boolean {
    const signer = accessKeyOf(admitted);
    const source = this.sourceOf(admitted, sender);
    if (!this.requiresAuthorization(admitted.code)) return true;
    const user = this.originOf(admitted) ?? signer;
    const remote = (user !== signer && ForwardingHeader.field(admitted, 'bornAt')) || source;
    const account = this.accounts.account(user ?? '');
    return account === undefined
      ? this.trusted?.trusts(user, remote) === true
      : this.allows(account, implied, { remote });
  }

  /** @param admitted a request that passed `check`. It is not retained */
  principalOf(admitted: RemotingCommand, sender: string): Principal {
    const remote = this.sourceOf(admitted, sender);
    const { code } = admitted;
    const claimed = accessKeyOf(admitted);
    const signer = this.signerOf(admitted);
    const isTrusted = this.trusted?.trusts(claimed, remote) ?? false;
    const username = isTrusted || typeof signer !== 'string' ? claimed : undefined;
    return {
      username,
      isTrusted,
      isStillAllowed: (request) => {
        if (this.isOpen(code) || this.trusted?.trusts(claimed, remote)) return true;
        if (typeof signer === 'string') return false;
        const account = this.accounts.account(signer.user.username);
        if (signer.isNode || (account === signer && !isTrusted)) return true;
        if (account?.user.password !== signer.user.password || account.user.userStatus === 'disable') return false;
        if (request === undefined) return true;
        const command = request();
        return command !== undefined && this.allows(account, command, { remote });
      },
    };
  }

  mayPublish(username: string | undefined, remote: string, topic: string): boolean {
    return this.trusted?.trusts(username, remote) || this.grantsPublish(username, () => addressOf(remote), topic);
  }

  mayPublishFromSomewhere(username: string | undefined, topic: string): boolean {
    return this.grantsPublish(username, () => BEST_SOURCE, topic);
  }

  private grantsPublish(username: string | undefined, source: AuthorizationContext['source'], topic: string): boolean {
    const { authorizationEnabled, authorizationWhitelist, authenticationWhitelist, clusterName } = this.options;
    const free = SENDS.filter((code) => !authorizationEnabled || authorizationWhitelist.has(code));
    if (free.some((code) => authenticationWhitelist.has(code))) return true;
    const account = username === undefined ? undefined : this.accounts.account(username);
    if (account === undefined || account.user.userStatus === 'disable') return false;
    if (free.length > 0 || this.isExempt(account, RequestCode.SEND_MESSAGE)) return true;
    const request = commandOf({ code: RequestCode.SEND_MESSAGE });
    const context = { request, acl: account.acl, source, clusterName };
    return topic !== '' && findDeniedPublish(context, [topic]) === undefined;
  }

  /** Returns the account that signed the request, or the reason why authentication failed. */
  signerOf(request: RemotingCommand): Account | string {
    const username = accessKeyOf(request);
    if (!username) return 'no access key';
    const account = this.accounts.account(username);
    if (account === undefined) return 'no such user';
    if (account.user.userStatus === 'disable') return 'the user is disabled';
    for (let one: Account | undefined = account; one !== undefined; one = one.alternative) {
      const verdict = this.signer.verify(one.secret, request, this.options.isOwnAddress ?? anyAddress);
      if (verdict !== 'wrong') return verdict === 'valid' ? one : MISDIRECTED;
    }
    return 'wrong signature';
  }

  /** Users behind one whitelisted address still get their own turns and shares. */
  private admitsByAddress(request: RemotingCommand, peer: Sender): boolean {
    if (!this.trusted?.trusts(accessKeyOf(request), this.sourceOf(request, peer.remote))) return false;
    this.setUser(peer, this.accounts.account(accessKeyOf(request) ?? '')?.user.username ?? '', request);
    return true;
  }

  /**
   * The address that whitelists are matched against. For a known user behind a whitelisted proxy it is the user's own,
   * because the proxy cannot make all of a broker's checks.
   */
  private sourceOf(request: RemotingCommand, remote: string): string {
    const username = accessKeyOf(request);
    if (!username || ForwardingHeader.field(request, 'sentBy') !== username) return remote;
    const isRelayed = this.trusted?.trusts(username, remote) && this.accounts.account(username) !== undefined;
    return (isRelayed && ForwardingHeader.field(request, 'bornAt')) || remote;
  }

  /** Whether the account needs no policy for this request code. */
  private isExempt({ user, isLimitedAdmin }: Account, code: number): boolean {
    if (user.userType !== 'Super') return false;
    if (!isLimitedAdmin) return true;
    const permissions = (this.options.catalog ?? standardRequests).get(code)?.permissions ?? 'super';
    if (typeof permissions === 'string') return true;
    const usesMessages = permissions.some(({ oneOf }) => oneOf & (Action.Pub | Action.Sub) && !(oneOf & Action.Get));
    return !usesMessages && code !== RequestCode.QUERY_MESSAGE && code !== RequestCode.GET_CONSUMER_LIST_BY_GROUP;
  }

  private isOpen(code: number): boolean {
    return !this.requiresAuthorization(code) && this.options.authenticationWhitelist.has(code);
  }

  private requiresAuthorization(code: number): boolean {
    return this.options.authorizationEnabled && !this.options.authorizationWhitelist.has(code);
  }

  /** A node forwards each user's requests on a separate connection, which then takes that user's turns and shares. */
  private setUser(peer: Sender, user: string, request?: RemotingCommand): void {
    peer.user ??= (request && accessKeyOf(request) === user && this.originOf(request)) || user;
    // Behind NAT, a node opens each of a user's connections with this request.
    this.options.onUser?.(peer.remote, request?.code === RequestCode.GET_BROKER_CONFIG ? peer.user : user);
  }

  private authorize(request: RemotingCommand, peer: Sender, account: Account, part: Part): Response | undefined {
    const { username, userType } = account.user;
    this.setUser(peer, username, request);
    const { changedClusters } = this.options;
    const denied =
      changedClusters === undefined || account.cluster === undefined
        ? this.missing(request, account, peer, part)
        : denialAcrossClusters(
            account,
            () => changedClusters(request),
            (one) => this.missing(request, one, peer, part),
          );
    if (denied !== undefined) return this.rejectUnauthorized(request, account, peer, denied);
    this.noteAuthor(request, account);
    const rejection = this.authorizeForwardedChange(request, part);
    if (rejection !== undefined) return rejection;
    if (part === 'all' && this.audit.writesGrants) {
      this.audit.granted({ user: username, request: request.code, from: peer.remote, reason: userType });
    }
    return undefined;
  }

  /**
   * A slave signs a forwarded change with the cluster credentials, after it has checked the user against its own table.
   * If that slave does not replicate, its table misses revocations, so the master checks the user again.
   * Call it after `noteAuthor`.
   */
  private authorizeForwardedChange(request: RemotingCommand, part: Part): Response | undefined {
    if (request.author?.isNode !== true || part !== 'all' || this.isOpen(request.code)) return undefined;
    if (!isReplicatedChange((this.options.catalog ?? standardRequests).get(request.code))) return undefined;
    const { sentBy, bornAt: remote } = ForwardingHeader.of(request);
    if (sentBy === undefined || remote === undefined) return undefined;

    const account = this.accounts.account(sentBy);
    if (account?.user.userStatus !== 'enable') {
      const reason = 'forwarded for a user that is unknown or disabled here';
      this.audit.rejected({ user: sentBy, request: request.code, from: remote, reason });
      return noPermission(`User:${sentBy} is unknown or disabled at the master`);
    }
    const denied = this.trusted?.trusts(sentBy, remote) ? undefined : this.missing(request, account, { remote }, 'all');
    return denied === undefined ? undefined : this.rejectUnauthorized(request, account, { remote }, denied);
  }

  /** Unlike `originOf`, this believes only a node: an operator must not be able to put a change in another's name. */
  private noteAuthor(request: RemotingCommand, verified?: Account): void {
    if ((this.options.catalog ?? standardRequests).get(request.code)?.describeChange === undefined) return;
    const signer = verified ?? this.signerOf(request);
    if (typeof signer === 'string') {
      request.author = { user: undefined, isNode: false };
      return;
    }
    const { isNode = false, user } = signer;
    const { sentBy, bornAt } = ForwardingHeader.of(request);
    request.author = { user: isNode && bornAt !== undefined ? sentBy : user.username, isNode };
  }

  /** The reason is only logged, so that the response cannot be used to enumerate users. */
  private rejectUnauthenticated(request: RemotingCommand, peer: Sender, because: string): Response {
    const user = accessKeyOf(request);
    const noUsers = user ? noUsersRemark(this.accounts) : undefined;
    const reason = noUsers === undefined ? because : `${because}, and this server does not have the users yet`;
    this.audit.rejected({ user, request: request.code, from: peer.remote, reason }, 'unauthenticated');

    // An address can move to another broker. This code makes the sender look up the master again.
    if (because === MISDIRECTED) return { code: ResponseCode.SERVICE_NOT_AVAILABLE, remark: because };
    // Clients give up at NO_PERMISSION.
    if (noUsers !== undefined) return { code: ResponseCode.SERVICE_NOT_AVAILABLE, remark: noUsers };
    return noPermission('the request is not signed by a known user: check accessKey and secretKey');
  }

  private missing(
    request: RemotingCommand,
    account: Account,
    peer: Sender,
    part: Part,
  ): DeniedPermission | string | undefined {
    if (this.isExempt(account, request.code)) return undefined;
    try {
      if (part === 'all' && this.touchesSuper(request)) {
        return 'only a Super user may create, update or delete a Super user';
      }
      if (!this.requiresAuthorization(request.code)) return undefined;
      const permissions = (this.options.catalog ?? standardRequests).get(request.code)?.permissions;
      if (permissions === undefined || permissions === 'super') return 'this request requires a Super user';
      let address: AddressSegments | undefined;
      const source = (): typeof address => {
        address ??= addressOf(peer.remote);
        return address;
      };
      const { clusterName, enableLmq, mayHavePopped } = this.options;
      const context = { request, acl: account.acl, source, clusterName, mayHavePopped };
      const required = permissions === 'authenticated' ? [] : permissions;
      if (part === 'header') {
        return findDeniedPermission(
          context,
          required.filter((one) => !one.source?.startsWith('body.')),
        );
      }
      const denied = findDeniedPermission(context, required);
      if (denied !== undefined || !enableLmq) return denied;
      const lmqNames = lmqNamesOf(request);
      return lmqNames && findDeniedPublish(context, lmqNames);
    } catch (error) {
      return `cannot determine the required permissions: ${(error as Error).message}`;
    }
  }

  private touchesSuper(request: RemotingCommand): boolean {
    const { code } = request;
    if (code < RequestCode.AUTH_CREATE_USER || code > RequestCode.AUTH_DELETE_USER) return false;
    const { username } = Requests.AuthUpdateUser.header.of(request);
    if (this.accounts.account(username)?.user.userType === 'Super') return true;
    if (code === RequestCode.AUTH_DELETE_USER) return false;
    return request.body !== undefined && readUserInfo(readJson(request.body)).userType === 'Super';
  }

  private rejectUnauthorized(
    request: RemotingCommand,
    account: Account,
    peer: Sender,
    denied: DeniedPermission | string,
  ): Response {
    const user = account.user.username;
    const base = { user, request: request.code, from: peer.remote };
    if (typeof denied === 'string') {
      this.audit.rejected({ ...base, reason: denied });
      return noPermission(`User:${user} may not send request ${request.code}: ${denied}`);
    }
    const resource = `${denied.on}:${denied.name ?? '*'}`;
    const actions = actionNames(denied.oneOf);
    this.audit.rejected({ ...base, reason: denied.because, resource, actions });
    return noPermission(
      `User:${user} has no permission to access ${resource} (${actions.join(' or ')}): ${denied.because}`,
    );
  }
}

/** How much of a request may be read to authorize it. */
type Part = 'header' | 'all';

type Sender = Pick<Peer, 'remote' | 'user'>;

const noPermission = (remark: string): Response => ({ code: ResponseCode.NO_PERMISSION, remark });
