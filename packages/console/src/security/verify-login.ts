import { randomUUID } from 'node:crypto';
import { isDenied } from '@batonmq/admin';
import { refusal } from '../refusals';

export interface Credentials {
  readonly accessKey: string;
  readonly secretKey: string;
}

/** The requests that `verifyLogin` signs. */
export interface LoginProbe {
  /** The address of a broker that responds. */
  findBroker(credentials: Credentials): Promise<string>;
  /** Whether the broker serves a request with this signature. Rejects only if it does not respond. */
  isAccepted(address: string, credentials: Credentials): Promise<boolean>;
}

/**
 * Lets the cluster check a password. A broker without access control accepts any, so the same request must also fail
 * with a wrong one.
 * @throws ConsoleError LOGIN_FAILED
 */
export async function verifyLogin(probe: LoginProbe, credentials: Credentials): Promise<void> {
  const rejected = refusal('wrong-password', {});
  const address = await probe.findBroker(credentials).catch((error: unknown) => {
    throw isDenied(error) ? rejected : error;
  });
  if (!(await probe.isAccepted(address, credentials))) throw rejected;
  if (await probe.isAccepted(address, { ...credentials, secretKey: randomUUID() })) {
    throw refusal('any-password', {});
  }
}
