import { BatonError, textOf, type Files } from '@batonmq/host';

const EXPECTED = 'expected accessKey: ... and secretKey: ...';

/**
 * Reads the credentials in RocketMQ's `tools.yml`. A file without settings has none.
 * @throws BatonError BAD_CONFIG if it has settings, but not both keys
 */
export async function readToolsFile(
  files: Pick<Files, 'readAll'>,
  path: string,
): Promise<{ accessKey?: string; secretKey?: string }> {
  // Loaded lazily to speed up startup without this file.
  const { fullWidthHint, readTextFile } = await import('@batonmq/config');
  const { readYamlMap } = await import('@batonmq/auth');

  let entries: [string, unknown][];
  try {
    entries = Object.entries(readYamlMap(readTextFile(files, path) ?? '', path));
  } catch (cause) {
    throw new BatonError('BAD_CONFIG', textOf(cause), { cause, hint: EXPECTED });
  }
  if (entries.length === 0) return {};

  const { accessKey, secretKey } = Object.fromEntries(entries.map(([key, value]) => [key.trim(), value]));
  if (typeof accessKey === 'string' && typeof secretKey === 'string') return { accessKey, secretKey };
  throw new BatonError('BAD_CONFIG', `${path} has no ${typeof accessKey === 'string' ? 'secretKey' : 'accessKey'}`, {
    hint: fullWidthHint(entries.map(([key]) => key).join('')) ?? EXPECTED,
  });
}
