import { commandLine, locatedCommand } from '@batonmq/admin/internals';
import type { Context } from './subcommand';

/** A command for the operator, which reaches the same cluster as the running one. */
export const printedCommand = ({ nameServers }: Context, ...words: readonly string[]): string =>
  commandLine(locatedCommand(words, nameServers));
