import { errorFields, type Host } from '@batonmq/host';
import { parseProperties } from './properties';
import { readTextFile } from './read-text';

/**
 * Follows a broker's `namesrvAddr` from another process, through the file to which the broker writes its updates.
 * @returns a function that reads the file. It returns the initial value, which may come from `-n`, until the file's has
 * changed
 */
export function updatedNameServers(
  { files, log }: Pick<Host, 'files' | 'log'>,
  {
    brokerConfigPath: file,
    namesrvAddr,
  }: { readonly brokerConfigPath?: string | undefined; readonly namesrvAddr: string | undefined },
): () => string | undefined {
  if (file === undefined) return () => namesrvAddr;
  const read = (): string | undefined => {
    try {
      return parseProperties(readTextFile(files, file) ?? '', file).get('namesrvAddr');
    } catch (error) {
      log.warn({ file, ...errorFields(error) }, 'failed to read namesrvAddr; keeping the last value');
      return undefined;
    }
  };
  const initial = read();
  let updated: string | undefined;
  return () => {
    const current = read();
    if (current && (updated !== undefined || current !== initial)) updated = current;
    return updated ?? namesrvAddr;
  };
}
