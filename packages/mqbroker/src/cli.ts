#!/usr/bin/env node
import { ignoreClosedPipes } from '@batonmq/host/internals';
import { launch } from '@batonmq/launcher';
import { program } from './program';
import { restoreCommand } from './restore-command';
import { storeCommands } from './store-commands';

ignoreClosedPipes();
const subcommands = new Map([...storeCommands, ['restore', restoreCommand]]);
const run = subcommands.get(process.argv[2] ?? '')?.(process.argv.slice(3)) ?? launch(program);
void run.then((code) => process.exit(code));
