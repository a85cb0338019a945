import type { IncomingHttpHeaders } from 'node:http';
import { isIP } from 'node:net';
import { isLoopback } from '@batonmq/host/internals';
import { ConsoleError } from '../errors';
import type { ConsoleOptions } from '../options';

/** Sent with every response. Trusted Types make the browser reject any string that is assigned as HTML. */
export const SECURITY_HEADERS = {
  'content-security-policy': [
    "default-src 'none'",
    ...['script', 'style', 'img', 'font', 'connect'].map((kind) => `${kind}-src 'self'`),
    ...['base-uri', 'form-action', 'frame-ancestors', 'trusted-types'].map((directive) => `${directive} 'none'`),
    "require-trusted-types-for 'script'",
  ].join('; '),
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'same-origin',
  'x-content-type-options': 'nosniff',
  'x-frame-options': 'DENY',
} as const;

const HOST = /^(?:\[([0-9a-f:.]+)\]|([a-z0-9._-]+))(?::\d{1,5})?$/;

/**
 * Prevents DNS rebinding, in which a foreign site points its own name at the console. That needs a name, so with login
 * any IP address is accepted.
 * @throws ConsoleError FOREIGN_REQUEST
 */
export function checkHost(
  header: string | undefined,
  { login = false, allowedHosts = [], host }: Pick<ConsoleOptions, 'login' | 'allowedHosts' | 'host'>,
): void {
  const [, ipv6, name = ipv6 ?? ''] = HOST.exec(header?.toLowerCase() ?? '') ?? [];
  const isListed = [host, ...allowedHosts].some((one) => name !== '' && one?.toLowerCase() === name);
  if (isLoopback(name) || (login && (isListed || isIP(name) !== 0))) return;
  throw new ConsoleError('FOREIGN_REQUEST', `the console is not served as ${header ?? '(no Host header)'}`, {
    hint: 'with --login, add the name to --allowedHosts',
  });
}

/**
 * Prevents cross-site request forgery. A foreign page cannot send JSON without a CORS preflight, which the console
 * never grants; the other two checks also cover reads, and pages on other ports of the same host.
 * @throws ConsoleError FOREIGN_REQUEST
 */
export function checkOrigin(method: string, headers: IncomingHttpHeaders): void {
  const { origin, host = '', 'sec-fetch-site': site = 'none', 'content-type': type = '' } = headers;
  const own = ['http', 'https'].map((scheme) => `${scheme}://${host.toLowerCase()}`);
  if ((site !== 'same-origin' && site !== 'none') || (origin !== undefined && !own.includes(origin))) {
    throw new ConsoleError('FOREIGN_REQUEST', 'the request comes from another site');
  }
  if (method !== 'GET' && method !== 'HEAD' && !/^application\/json(;|$)/i.test(type)) {
    throw new ConsoleError('FOREIGN_REQUEST', `expected a body of type application/json, found "${type}"`);
  }
}
