import { isLoopback } from '@batonmq/host/internals';
import { ConsoleError } from '../errors';
import type { ConsoleOptions } from '../options';

/** @throws ConsoleError BAD_OPTION if other machines could use the console without logging in */
export function checkExposure(
  options: Pick<ConsoleOptions, 'login' | 'allowedHosts' | 'credentials'> & { readonly host: string },
): void {
  const { host, login = false, allowedHosts = [], credentials } = options;
  const hint = 'enable access control on the cluster and pass --login, or use an SSH tunnel';
  if (login && credentials !== undefined) {
    throw new ConsoleError('BAD_OPTION', 'with login, requests are signed by the logged-in user: omit the credentials');
  }
  if (!login && !isLoopback(host)) {
    throw new ConsoleError('BAD_OPTION', `without login, the console listens only on loopback, not on ${host}`, {
      hint,
    });
  }
  if (!login && allowedHosts.length > 0) {
    throw new ConsoleError('BAD_OPTION', `without login, the console is not served as ${allowedHosts.join(', ')}`, {
      hint,
    });
  }
}
