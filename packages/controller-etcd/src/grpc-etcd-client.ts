import { readPem, type EtcdSettings } from '@batonmq/config';
import { HostError, textOf, type Host } from '@batonmq/host';
import { withoutIpServerName } from '@batonmq/host/internals';
import { credentials, type ChannelCredentials } from '@grpc/grpc-js';
import { etcdApi, type Compare, type Method, type RequestOp } from './etcd-api';
import type { Condition, EtcdClient, Lease, Operation, Transaction, TransactionResult } from './etcd-client';
import { EtcdError } from './etcd-error';
import { EtcdMember } from './etcd-member';

/** {@link EtcdClient} over gRPC. Uses one member until a request to it fails, then the next. */
export class GrpcEtcdClient implements EtcdClient {
  /** In the order of the endpoints; empty while stopped. */
  private members: EtcdMember[] = [];
  private readonly failing = new Set<string>();
  private current: number;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'random' | 'files' | 'log'>,
    private readonly settings: EtcdSettings,
  ) {
    this.current = Math.floor(host.random.next() * settings.endpoints.length);
  }

  /** Does not connect. @throws HostError FILE_NOT_FOUND if a PEM file is missing; Error if one is invalid */
  async start(): Promise<void> {
    const { endpoints, user } = this.settings;
    const secured = withoutIpServerName(this.credentials());
    this.members = endpoints.map((endpoint) => new EtcdMember(this.host.clock, endpoint, secured, user));
  }

  async stop(): Promise<void> {
    for (const member of this.members.splice(0)) member.close();
  }

  async transact({ conditions = [], success, failure = [] }: Transaction): Promise<TransactionResult> {
    const request = { compare: conditions.map(compareOf), success: success.map(opOf), failure: failure.map(opOf) };
    const { succeeded, responses } = await this.call(etcdApi.txn, request);
    const results = responses.map(({ range }) =>
      (range?.kvs ?? []).map(({ key, value, createRevision }) => ({
        key: key.toString('utf8'),
        value,
        createRevision: Number(createRevision),
      })),
    );
    return { succeeded, results };
  }

  async grantLease(ttlSeconds: number): Promise<Lease> {
    const { id, ttl } = await this.call(etcdApi.grant, { ttl: ttlSeconds });
    return { id, ttlMs: Number(ttl) * 1000 };
  }

  async renewLease(id: string): Promise<boolean> {
    return Number((await this.call(etcdApi.keepAlive, { id })).ttl) > 0;
  }

  async revokeLease(id: string): Promise<void> {
    await this.call(etcdApi.revoke, { id });
  }

  private async call<Request, Response extends object>(
    method: Method<Request, Response>,
    request: Request,
  ): Promise<Response> {
    const { endpoints, requestTimeoutMs } = this.settings;
    const { clock, timers, log } = this.host;
    const at = this.current;
    const endpoint = endpoints[at] as string;
    try {
      const member = this.members[at];
      if (member === undefined) throw new Error('the client is stopped');
      // The gRPC deadline does not cover authenticating.
      const response = await new Promise<Response>((resolve, reject) => {
        const attempt = member.call(method, request, clock.wallMs() + requestTimeoutMs);
        const late = (): void => reject(new Error(`no response within ${requestTimeoutMs} ms`));
        const cancel = timers.after(requestTimeoutMs, late);
        void attempt.then(resolve, reject).finally(cancel);
      });
      this.failing.delete(endpoint);
      return response;
    } catch (cause) {
      const error = classify(endpoint, cause);
      if (error.code !== 'ETCD_UNAVAILABLE') throw error;
      if (this.current === at) this.current = (at + 1) % endpoints.length;
      if (!this.failing.has(endpoint)) {
        log.info({ endpoint, error: textOf(cause) }, 'a request to an etcd member failed');
      }
      this.failing.add(endpoint);
      throw error;
    }
  }

  private credentials(): ChannelCredentials {
    const { tls } = this.settings;
    if (tls === undefined) return credentials.createInsecure();
    // Without the first, gRPC uses Node.js's trust store. Throws if the key does not match the certificate.
    return credentials.createSsl(this.read(tls.trustCertPath), this.read(tls.keyPath), this.read(tls.certPath));
  }

  private read(path: string | undefined): Buffer | undefined {
    if (path === undefined) return undefined;
    const pem = readPem(this.host.files, path);
    if (pem !== undefined) return Buffer.from(pem);
    throw new HostError('FILE_NOT_FOUND', `${path} does not exist`, { hint: 'check the controllerEtcd*Path keys' });
  }
}

/**
 * Finds the failures that need an operator. etcd reports unrelated errors under one gRPC status, so its messages
 * decide, as in its Go client. An unknown one is retried, and reported if it lasts.
 */
function classify(endpoint: string, cause: unknown): EtcdError {
  const message = `etcd at ${endpoint}: ${textOf(cause)}`;
  if (/authentication failed|permission denied|user name is empty|authentication is not enabled/.test(message)) {
    const hint = 'check controllerEtcdUsername, its password, and its readwrite permission on controllerEtcdPrefix';
    return new EtcdError('ETCD_DENIED', message, { cause, hint });
  }
  if (/database space exceeded/.test(message)) {
    const hint = 'compact and defragment etcd, then run etcdctl alarm disarm';
    return new EtcdError('ETCD_REJECTED', message, { cause, hint });
  }
  if (/request is too large|larger than max|too many operations/.test(message)) {
    const hint = "etcd's --max-request-bytes must be at least 524288";
    return new EtcdError('ETCD_REJECTED', message, { cause, hint });
  }
  return new EtcdError('ETCD_UNAVAILABLE', message, { cause });
}

function compareOf({ key, value }: Condition): Compare {
  return value === undefined
    ? { key: Buffer.from(key), target: 'CREATE', createRevision: 0 }
    : { key: Buffer.from(key), target: 'VALUE', value };
}

function opOf(operation: Operation): RequestOp {
  const key = Buffer.from(operation.key);
  if (operation.kind === 'put') return { put: { key, value: operation.value, lease: operation.leaseId } };
  const range = operation.end === undefined ? { key } : { key, rangeEnd: Buffer.from(operation.end) };
  return operation.kind === 'delete' ? { deleteRange: range } : { range: { ...range, limit: operation.limit } };
}
