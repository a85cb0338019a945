#!/usr/bin/env node
import { launch } from '@batonmq/launcher';
import { checkpointMetadataCommand } from './checkpoint-metadata-command';
import { program } from './program';
import { restoreCommand } from './restore-command';

const subcommands = new Map([
  ['checkpointMetadata', checkpointMetadataCommand],
  ['restore', restoreCommand],
]);
const run = subcommands.get(process.argv[2] ?? '')?.(process.argv.slice(3)) ?? launch(program);
void run.then((code) => process.exit(code));
