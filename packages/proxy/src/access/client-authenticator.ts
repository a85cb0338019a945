import { Audit, findAlternative, noUsersRemark, type Accounts } from '@batonmq/auth';
import { textOf, type Host } from '@batonmq/host';
import type { Credentials } from '@batonmq/remoting';
import { MAX_KEY_LENGTH, constantTimeEquals } from '@batonmq/remoting/internals';
import { StatusError } from '../errors';

/**
 * The forms of `x-mq-date-time`, which is all that a client signs: `20260131T235959Z`, or RFC 3339 (Rust). Any other
 * text could be that of a remoting request. The age is not checked: Java, Go, Python and C# send local time as if it
 * were UTC, and Java and C# count years in the calendar of their locale.
 */
const DATE_TIME = /^(\d{5,8}T\d{6}Z|\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,9})?(Z|[+-]\d\d:\d\d))$/;

/** Clients send three. */
const MAX_FIELDS = 8;

/** Further calls with an unknown signature are rejected without waiting for the users to be fetched. */
const MAX_WAITING = 10_000;

/** The error for credentials that match no account. It is temporary while the users are not known. */
export function unknownCaller(accounts: Accounts, message: string): StatusError {
  const noUsers = noUsersRemark(accounts);
  if (noUsers === undefined) return new StatusError('UNAUTHORIZED', message);
  return new StatusError('INTERNAL_SERVER_ERROR', noUsers);
}

/**
 * Authenticates a client by its `authorization` header:
 *
 *     MQv2-HMAC-SHA1 Credential=<accessKey>, SignedHeaders=x-mq-date-time, Signature=<hex>
 */
export class ClientAuthenticator {
  private waiting = 0;
  private readonly audit: Audit;

  constructor(
    private readonly host: Pick<Host, 'checksums' | 'clock' | 'log'>,
    private readonly accounts: Accounts,
  ) {
    this.audit = new Audit(host);
  }

  /**
   * @param from the client's address. If it is given, a failure is logged as a denial
   * @throws StatusError UNAUTHORIZED; INTERNAL_SERVER_ERROR while the users are not known
   */
  async check(authorization: string, dateTime: string, from?: string): Promise<Credentials> {
    const { Credential = '', Signature = '' } = fieldsOf(authorization);
    const accessKey = Credential.split('/', 1)[0] ?? '';
    try {
      return await this.verify(accessKey, Signature, dateTime);
    } catch (error) {
      const denial = { user: accessKey || undefined, request: 'gRPC', reason: textOf(error) } as const;
      if (from !== undefined) this.audit.rejected({ ...denial, from }, 'unauthenticated');
      throw error;
    }
  }

  private async verify(accessKey: string, signature: string, dateTime: string): Promise<Credentials> {
    if (accessKey === '' || signature === '') {
      throw new StatusError('UNAUTHORIZED', 'the request is not signed', {
        hint: 'give the client an access key and its secret',
      });
    }
    if (!DATE_TIME.test(dateTime)) {
      throw new StatusError('UNAUTHORIZED', 'x-mq-date-time is not a date like 20260131T235959Z');
    }
    const known = this.signer(accessKey, signature, dateTime);
    if (known !== undefined) return known;
    // The cache may be stale: the user or password may be new.
    if (this.waiting < MAX_WAITING) await this.refresh();
    const learnt = this.signer(accessKey, signature, dateTime);
    if (learnt === undefined) throw unknownCaller(this.accounts, `wrong user or signature: ${accessKey}`);
    return learnt;
  }

  private async refresh(): Promise<void> {
    this.waiting += 1;
    try {
      await this.accounts.refresh?.();
    } finally {
      this.waiting -= 1;
    }
  }

  private signer(accessKey: string, signature: string, dateTime: string): Credentials | undefined {
    const account = findAlternative(this.accounts.account(accessKey), ({ secret }) => {
      const expected = Buffer.from(this.host.checksums.signature(secret, dateTime), 'base64').toString('hex');
      return constantTimeEquals(expected, signature.toLowerCase());
    });
    if (account?.user.userStatus !== 'enable') return undefined;
    // Not `accessKey`: sessions and renewals keep the name, and a slice would keep the whole header.
    return { accessKey: account.user.username, secretKey: account.user.password };
  }
}

function fieldsOf(authorization: string): Partial<Record<string, string>> {
  const list = authorization.slice(authorization.indexOf(' ') + 1).split(',', MAX_FIELDS);
  const pairs = list.map((part) => {
    const split = part.indexOf('=');
    return [part.slice(0, split).trim(), part.slice(split + 1).trim()] as const;
  });
  return Object.fromEntries(pairs.filter(([name]) => name.length <= MAX_KEY_LENGTH));
}
