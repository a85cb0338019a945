import { World } from '@batonmq/simulator';
import { Metadata } from '../src/core/metadata/metadata';
import type { MetadataChange } from '../src/core/metadata/metadata-table';
import { Tables } from '../src/core/metadata/tables';

let seed = 0;

/** The dependencies of a table, on a simulated disk, with a log that confirms every record immediately. */
export function memoryTables() {
  seed += 1;
  const host = new World({ seed: seed }).machine('broker').boot();
  const tables = new Tables(host, '/config');
  const metadata = new Metadata(host, tables);
  const append = (changes: readonly MetadataChange[]): boolean => {
    metadata.apply(changes, metadata.position + 100);
    return true;
  };
  const metadataLog = {
    append,
    commit: async (changes: readonly MetadataChange[]) => void append(changes),
    get nextOffset() {
      return metadata.position + 1;
    },
  };
  tables.open();
  return { host, tables, metadata, metadataLog };
}
