import { shellWord } from '@batonmq/host/internals';
import type { BrokerSettings } from './settings';

/**
 * An `mqadmin` command for a POSIX shell, which works as it is printed. It names the name servers, so under access
 * control it is only for operators: a client of a proxy does not know them.
 */
export function adminCommand({ namesrvAddr }: BrokerSettings, words: readonly string[]): string {
  return ['mqadmin', ...words, ...(namesrvAddr ? ['-n', namesrvAddr] : [])].map(shellWord).join(' ');
}
