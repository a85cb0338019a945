import { isDenied, responseCodeOf, type Admin } from '@batonmq/admin';
import type { Scope } from '@batonmq/admin/internals';
import { textOf } from '@batonmq/host';

/** NO_PERMISSION, or with ACL 1.0 a SYSTEM_ERROR that names the exception. Being busy is not a rejection. */
export const isRejection = (error: unknown): boolean =>
  isDenied(error) || (responseCodeOf(error) !== undefined && textOf(error).includes('AclException'));

/** Follows what the brokers think of a user's credentials. While none responds, the last answer stands. */
export class Standing {
  scope: Scope = 'cluster';
  /** Name servers reject revoked credentials too, and then no longer name the brokers. */
  private addresses: readonly string[] = [];
  private checking: Promise<void> | undefined;

  /** @param onRevoked called if the brokers reject the credentials, and none accepts them */
  constructor(
    private readonly admin: Pick<Admin, 'views' | 'rights'>,
    private readonly onRevoked: () => void,
  ) {}

  /** Never rejects. */
  check(): Promise<void> {
    this.checking ??= this.read().finally(() => {
      this.checking = undefined;
    });
    return this.checking;
  }

  private async read(): Promise<void> {
    const { views, rights } = this.admin;
    const { brokers = [] } = await views.sources().catch(() => ({ brokers: undefined }));
    if (brokers.length > 0) this.addresses = brokers.map(({ address }) => address);

    const answers = await Promise.allSettled(this.addresses.map((address) => rights.scopeAt(address)));
    const scopes = answers.flatMap((one) => (one.status === 'fulfilled' ? one.value : []));
    if (scopes.length > 0) this.scope = scopes.includes('cluster') ? 'cluster' : 'own';
    else if (answers.some((one) => one.status === 'rejected' && isRejection(one.reason))) this.onRevoked();
  }
}
