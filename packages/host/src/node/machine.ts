import { HostError } from '../errors';
import type { Checksums, Compression, Machine } from '../host';
import { unshared } from '../unshared';
import { cryptoModule, zlibModule } from './lazy-modules';
import { signature } from './signature';

const { readFileSync } = process.getBuiltinModule('node:fs');
const os = process.getBuiltinModule('node:os');

/** Checksums backed by `node:zlib` and `node:crypto`. */
export const nodeChecksums: Checksums = {
  crc32: (bytes, previous) => zlibModule().crc32(bytes, previous),
  md5: (bytes) => cryptoModule().hash('md5', bytes, 'buffer'),
  hmacSha1: (key, bytes) => cryptoModule().createHmac('sha1', key).update(bytes).digest(),
  signature,
};

/** Compression backed by `node:zlib`. */
export const nodeCompression: Compression = {
  inflate(bytes, maxBytes, isPartial) {
    const { Z_SYNC_FLUSH, Z_FINISH } = zlibModule().constants;
    try {
      const output = zlibModule().unzipSync(bytes, {
        maxOutputLength: maxBytes,
        finishFlush: isPartial ? Z_SYNC_FLUSH : Z_FINISH,
      });
      // A short output is a slice of zlib's 16 KiB chunk, all of which would stay in memory with it.
      return unshared(output);
    } catch (cause) {
      throw new HostError('COMPRESSION', `cannot inflate ${bytes.length} B into at most ${maxBytes} B`, { cause });
    }
  },
  deflate: (bytes, level) => zlibModule().deflateSync(bytes, { level }),
};

/** A container's memory limit may be lower than the physical memory. */
export const totalMemoryBytes = (): number => Math.min(os.totalmem(), process.constrainedMemory() || Infinity);

export function nodeMachine(): Machine {
  return {
    pid: process.pid,
    hostName: os.hostname(),
    totalMemoryBytes: totalMemoryBytes(),
    homeDir: homeDir(),
    address: firstAddress(),
    bootId: bootId(),
    residentBytes: () => process.memoryUsage.rss(),
    networks: () =>
      Object.values(os.networkInterfaces()).flatMap((list = []) => list.map(({ cidr, address }) => cidr ?? address)),
  };
}

/** Falls back to `/`, as container engines do, for a numeric user without a passwd entry. */
function homeDir(): string {
  try {
    return os.homedir();
  } catch {
    return '/';
  }
}

/** Linux only. The boot time on other systems shifts with the wall clock, so it is not a stable id. */
function bootId(): string | undefined {
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'latin1').trim() || undefined;
  } catch {
    return undefined;
  }
}

/** The bridges of Docker, Podman and libvirt. Other machines cannot reach them, and often have the same addresses. */
const LOCAL_BRIDGE = /^(docker\d+|docker_gwbridge|br-[\da-f]{12}|(cni-)?podman\d+|virbr\d+)$/;

/** Prefers IPv4. Link-local IPv6 addresses are skipped: other machines cannot use their scope id. */
function firstAddress(): string {
  const reachable = Object.entries(os.networkInterfaces()).filter(([name]) => !LOCAL_BRIDGE.test(name));
  const external = reachable.flatMap(([, list = []]) => list.filter((one) => !one.internal));
  const first = external.find((one) => one.family === 'IPv4') ?? external.find((one) => one.scopeid === 0);
  return first?.address ?? '127.0.0.1';
}
