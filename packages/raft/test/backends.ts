import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LevelStorage, MemoryDisk, MemoryStorage, RSocketTransport } from '../src/index';
import { FramedTransport } from '../src/transport/framed';
import { host, type Deps } from './cluster';

const localhost = '127.0.0.1';

export function memoryAndFrames(): Deps {
  const disks = new Map<string, MemoryDisk>();
  return {
    storage: (id) => {
      const disk = disks.get(id) ?? new MemoryDisk();
      disks.set(id, disk);
      return new MemoryStorage(disk);
    },
    transport: (port) => new FramedTransport(host, { listen: { host: localhost, port } }),
  };
}

function levelAndRSocket(): Deps & { remove: () => void } {
  const directory = mkdtempSync(join(tmpdir(), 'raft-'));
  return {
    storage: (id) => new LevelStorage(join(directory, id)),
    transport: (port) => new RSocketTransport(host, { listen: { host: localhost, port } }),
    remove: () => rmSync(directory, { recursive: true, force: true }),
  };
}

/** The pairs of a storage and a transport on which real groups are tested. */
export const BACKENDS: [string, () => Deps & { remove?: () => void }][] = [
  ['memory and frames', memoryAndFrames],
  ['level and RSocket', levelAndRSocket],
];
