import { existsSync, statSync } from 'node:fs';
import { shellWord } from '@batonmq/host/internals';
import type { Flags } from './read-flags';

const CONFIGURATION_FILE = /^[^=]+\.(conf|cfg|properties|json)$/i;

/**
 * Detects a configuration file that is given without `-c`. RocketMQ ignores it and starts on defaults, with another
 * store directory and without access control. Other stray arguments only cause a warning, because published command
 * lines contain them: `mqnamesrv start`, `mqbroker autoCreateTopicEnable=true`.
 * @param argv as in process.argv
 * @returns an error message with the corrected command, or undefined
 */
export function forgottenFileFlag(program: string, argv: readonly string[], flags: Flags): string | undefined {
  if (flags.configFile !== undefined) return undefined;
  const file = flags.strayArguments?.find((word) => CONFIGURATION_FILE.test(word) || isFile(word));
  if (file === undefined) return undefined;
  const words = argv.slice(2).flatMap((word) => (word === file ? ['-c', word] : [word]));
  return `the configuration file ${file} needs -c; run: ${[program, ...words.map(withoutValue).map(shellWord)].join(' ')}`;
}

const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile();

/** Hides a value that may be a secret. */
const withoutValue = (word: string): string => word.replace(/^((?:--property=)?\w[^=]*)=.*/s, '$1=...');
