#!/usr/bin/env node
import '@batonmq/host/require-node';
import { readPem } from '@batonmq/config';
import { nodeHost, silentLog, textOf } from '@batonmq/host';
import { isLoopback, ignoreClosedPipes } from '@batonmq/host/internals';
import { onNpxExit, pinoLog, reportOnQuit, version } from '@batonmq/launcher';
import { accessOf, environmentOf, type AccessFlags } from '@batonmq/admin-node';
import { Command, InvalidArgumentError, Option } from 'commander';
import { ConsoleError } from './errors';
import { CONSOLE_PORT } from './options';
import { startConsole } from './start-console';

interface Flags extends AccessFlags {
  readonly namesrvAddr: string;
  readonly cluster?: string;
  readonly controllerAddress?: string;
  readonly proxyAddress?: string;
  readonly host: string;
  readonly port: number;
  readonly login?: boolean;
  readonly readOnly?: boolean;
  readonly allowedHosts?: string;
  readonly httpsCert?: string;
  readonly httpsKey?: string;
}

function port(text: string): number {
  if (/^\d{1,5}$/.test(text) && Number(text) <= 65_535) return Number(text);
  throw new InvalidArgumentError('expected a port from 0 to 65535');
}

function httpsOf({ httpsCert, httpsKey }: Flags): { cert: string; key: string } | undefined {
  if (httpsCert === undefined && httpsKey === undefined) return undefined;
  if (httpsCert === undefined || httpsKey === undefined) {
    throw new ConsoleError('BAD_OPTION', '--httpsCert and --httpsKey must be given together');
  }
  return { cert: pemOf(httpsCert), key: pemOf(httpsKey) };
}

function pemOf(path: string): string {
  const pem = readPem(nodeHost(silentLog).files, path);
  if (pem !== undefined) return pem;
  throw new ConsoleError('BAD_OPTION', `there is no file ${path}`);
}

async function run(flags: Flags): Promise<void> {
  const { namesrvAddr: nameServers, controllerAddress: controllers = '', host, port, login, readOnly } = flags;
  const { credentials, tls } = await accessOf(flags, await environmentOf());
  const https = httpsOf(flags);
  const log = pinoLog('mqconsole');
  reportOnQuit(log);

  const running = await startConsole({
    nameServers,
    cluster: flags.cluster,
    controllers,
    host,
    port,
    login,
    readOnly,
    https,
    log,
    ...(tls && { tls }),
    // With login, the credentials in the environment and in tools.yml are mqadmin's alone.
    ...(credentials && !login && { credentials }),
    proxies: flags.proxyAddress
      ?.split(';')
      .map((address) => address.trim())
      .filter(Boolean),
    allowedHosts: flags.allowedHosts?.split(',').map((name) => name.trim()),
  });

  if (https === undefined && !isLoopback(host)) {
    log.warn({ host }, 'passwords are sent unencrypted: use --httpsCert, or a proxy that terminates TLS');
  }
  process.stdout.write(`console: ${running.url}\n`);
  const stop = (): void => void running.stop().finally(() => process.exit(0));
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, stop);
  onNpxExit('mqconsole', stop);
}

ignoreClosedPipes();
new Command('mqconsole')
  .version(version())
  .description('A web console for BatonMQ and RocketMQ clusters')
  .addOption(
    new Option('-n, --namesrvAddr <list>', 'name servers, host:port;host:port')
      .env('NAMESRV_ADDR')
      .makeOptionMandatory(),
  )
  .option('-c, --cluster <name>', 'the cluster to manage; required if the name servers have several')
  .option('-a, --controllerAddress <list>', 'controllers (default: from the broker configuration)')
  .option('--proxyAddress <list>', 'remoting ports of the proxies to show, host:port;host:port')
  .option('--host <address>', 'address to listen on; other than loopback only with --login', '127.0.0.1')
  .option('--port <port>', 'port to listen on; 0: a free one', port, CONSOLE_PORT)
  .addOption(new Option('--login', 'users log in with their cluster account').conflicts(['accessKey', 'secretKey']))
  .option('--readOnly', 'reject every change')
  .option('--allowedHosts <list>', 'with --login: host names in the URL of the console, comma-separated')
  .option('--httpsCert <file>', 'serve HTTPS with this certificate chain (PEM)')
  .option('--httpsKey <file>', 'its private key (PEM)')
  .option('--accessKey <user>', 'without --login: sign requests as this user (default: as mqadmin)')
  .option('--secretKey <password>', 'its password; prefer MQADMIN_SECRET_KEY')
  .option('--tls', 'connect to the cluster with TLS')
  .option('--tlsConfig <file>', 'like --tls, with the tls.client.* keys of this file')
  .action(run)
  .parseAsync()
  .catch((error: unknown) => {
    process.stderr.write(`mqconsole: ${textOf(error)}\n`);
    process.exit(1);
  });
