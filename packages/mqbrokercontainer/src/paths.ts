import { realpathSync } from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { loadConfigFile } from '@batonmq/config';
import type { Files } from '@batonmq/host';
import { ContainerError } from './errors';

const MAX_FILE_BYTES = 1 << 20;

/** An absolute path without symbolic links. The path need not exist. */
export function canonicalPath(path: string): string {
  const absolute = resolve(path);
  try {
    return realpathSync(absolute);
  } catch {
    const parent = dirname(absolute);
    return parent === absolute ? absolute : join(canonicalPath(parent), basename(absolute));
  }
}

/**
 * Checks the path in an ADD_BROKER request. A broker quotes its file in errors and rewrites it on `updateBrokerConfig`,
 * so an unrestricted path would let a client read and change any file of this user.
 * @param directories absolute paths
 * @returns the absolute path
 * @throws ContainerError PATH_FORBIDDEN; ConfigError CONFIG_NOT_FOUND, CONFIG_UNREADABLE
 */
export function checkRequestedPath(files: Files, requested: string, directories: readonly string[]): string {
  const path = resolve(requested);
  const forbidden = (why: string, hint: string): Error =>
    new ContainerError('PATH_FORBIDDEN', `${JSON.stringify(requested.slice(0, 300))} ${why}`, { hint });
  // Decided without touching the disk, so that the response does not reveal which files exist.
  if (!directories.includes(dirname(path)) || !/^[^\0]+\.(conf|properties)$/.test(basename(path))) {
    const allowed = directories.join(', ') || 'none';
    throw forbidden('is not a .conf or .properties file in an allowed directory', `brokerConfigDirs: ${allowed}`);
  }
  // Links may lead into a subdirectory, as those of a Kubernetes ConfigMap do.
  if (!directories.some((directory) => canonicalPath(path).startsWith(join(canonicalPath(directory), sep)))) {
    throw forbidden('is a link that leaves the allowed directories', 'add its target to brokerConfigDirs');
  }
  const stat = files.stat(path);
  if (stat !== undefined && (stat.kind !== 'file' || stat.bytes > MAX_FILE_BYTES)) {
    throw forbidden('is not a regular file of at most 1 MiB', 'name a broker configuration file');
  }
  if (!loadConfigFile(files, path).has('brokerName')) {
    throw forbidden('is not a broker configuration', 'the file must set brokerName');
  }
  return path;
}
