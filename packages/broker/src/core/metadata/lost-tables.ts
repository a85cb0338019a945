import type { Files } from '@batonmq/host';
import { METADATA_TOPIC } from './metadata-record';

export const LOST_TABLES_HINT =
  'mount or restore the directory, or copy it from a stopped replica; if another replica is master, you can move the store directory aside instead';

/**
 * Whether a store of ours has had metadata records, but nothing is left of its topic table. As master, it would make
 * the other replicas delete their topics. @throws HostError
 */
export function hasLostTables(files: Files, paths: { readonly root: string; readonly config: string }): boolean {
  if (files.stat(`${paths.root}/consumequeue/${METADATA_TOPIC}`) === undefined) return false;
  return !files.list(paths.config).some((name) => /^(topics\.json|tables-\d+\.journal)(\.bak)?$/.test(name));
}
