import { isIPv6, type AddressInfo } from 'node:net';
import { silentLog, textOf } from '@batonmq/host';
import { ConsoleError } from './errors';
import { createApp } from './http/app';
import { CONSOLE_PORT, type ConsoleOptions } from './options';
import { checkExposure } from './security/exposure';

/** A console that is listening. */
export interface RunningConsole {
  /** Without a trailing slash. */
  readonly url: string;
  stop(): Promise<void>;
}

/**
 * Serves the web console. The cluster does not have to be running.
 * @throws ConsoleError BAD_OPTION if the options would expose the cluster without login, or the port is taken
 */
export async function startConsole(options: ConsoleOptions): Promise<RunningConsole> {
  const { host = '127.0.0.1', port = CONSOLE_PORT, log = silentLog } = options;
  checkExposure({ ...options, host });
  const malformed = options.proxies?.find((address) => !/^[^\s,;/]+:\d{1,5}$/.test(address));
  if (malformed !== undefined) {
    throw new ConsoleError('BAD_OPTION', `expected host:port for a proxy, found "${malformed}"`);
  }
  const app = await createApp(options, log);
  try {
    await app.listen({ host, port });
  } catch (cause) {
    await app.close();
    const hint = 'choose another address or port';
    throw new ConsoleError('BAD_OPTION', `cannot listen on ${host}:${port}: ${textOf(cause)}`, { cause, hint });
  }
  const name = ['0.0.0.0', '::'].includes(host) ? 'localhost' : isIPv6(host) ? `[${host}]` : host;
  const { port: bound } = app.server.address() as AddressInfo;
  return { url: `${options.https ? 'https' : 'http'}://${name}:${bound}`, stop: async () => void (await app.close()) };
}
