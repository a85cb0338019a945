#!/usr/bin/env node
import '@batonmq/host/require-node';
import { ignoreClosedPipes } from '@batonmq/host/internals';
import { Command, Option } from 'commander';
import { version } from '../version';
import { shutDown } from './shutdown';

const PROGRAMS = ['namesrv', 'broker', 'brokerContainer', 'controller', 'proxy'];

interface Flags {
  readonly operatorPort?: number;
  readonly timeout: number;
  readonly waitOnly?: boolean;
}

const command = new Command('mqshutdown')
  .description('Stops all local processes of a program. A master broker transfers leadership first')
  .version(version())
  .argument('<program>', PROGRAMS.join(', '))
  .addOption(
    new Option('--operatorPort <port>', 'wait until it is safe to stop, then until it stops serving').argParser(Number),
  )
  .addOption(new Option('--timeout <seconds>', 'total timeout for both waits').default(60).argParser(Number))
  .option('--waitOnly', 'with --operatorPort: only wait until it is safe to stop, as a Kubernetes preStop hook')
  .action(async (program: string, { operatorPort, timeout, waitOnly }: Flags) => {
    if (!PROGRAMS.includes(program)) {
      command.error(`error: unknown program ${program}, expected ${PROGRAMS.join(', ')}`);
    }
    if (waitOnly && operatorPort === undefined) command.error('error: --waitOnly needs --operatorPort');
    const options = { operatorPort, timeoutMs: timeout * 1000, waitOnly };
    process.exitCode = await shutDown(`mq${program.toLowerCase()}`, options, (line) => console.log(line));
  });

ignoreClosedPipes();
void command.parseAsync();
