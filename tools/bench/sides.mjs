// The builds that are compared: this working tree, a commit, or RocketMQ itself.
import { existsSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { builtOf } from '../build/old-build.mjs';
import { cpuMsOf } from './capacity/usage.mjs';

const require = createRequire(import.meta.url);
const ROOT = fileURLToPath(new URL('../..', import.meta.url));
/** Small files, so that a disk holds many rounds; RocketMQ's key for it. */
const SMALL_FILES = { mappedFileSizeCommitLog: String(64 << 20) };
/** The builds have different defaults for these keys. */
const DURABILITY = { allAckInSyncStateSet: 'true', flushDiskType: 'ASYNC_FLUSH', cleanFileForciblyEnable: 'true' };
/** RocketMQ rejects requests queued for 200 ms, which happens under saturation. */
const LONG_TIMEOUTS = { waitTimeMillsInSendQueue: '60000', osPageCacheBusyTimeOutMills: '60000' };

class Side {
  #clusters = [];

  /** @param Cluster class of the build: LocalCluster of package batonmq, or what looks like it */
  constructor(name, Cluster, directory, properties = {}) {
    this.name = name;
    this.Cluster = Cluster;
    this.directory = directory;
    this.properties = { ...SMALL_FILES, ...DURABILITY, ...properties };
  }

  /** A started cluster of this build, which ends with the side. @param options as LocalCluster has them */
  async cluster({ brokerProperties = {}, ...options } = {}) {
    const directory = join(this.directory, String(this.#clusters.length));
    const cluster = new this.Cluster({
      ...options,
      directory,
      brokerProperties: { ...this.properties, ...brokerProperties },
    });
    this.#clusters.push(cluster);
    await cluster.start();
    return cluster;
  }

  /** Signals all processes of this side. */
  signal(name) {
    for (const { running, pid } of this.#clusters.flatMap(({ nodes }) => [...nodes])) {
      if (running) process.kill(pid, name);
    }
  }

  /** Total CPU time of this side's processes; NaN if unavailable. */
  cpuMs() {
    if (!existsSync('/proc/self/stat')) return NaN;
    return this.#clusters
      .flatMap(({ nodes }) => [...nodes])
      .filter(({ running }) => running)
      .reduce((sum, { pid }) => sum + cpuMsOf(pid), 0);
  }

  async close() {
    for (const cluster of this.#clusters.splice(0)) await cluster.stop();
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/**
 * @param what undefined for the working tree as it is built, `java` for RocketMQ 5.5.1, or a commit
 * @returns a function that opens a side whose files lie in a directory
 */
export function sideOf(what, say) {
  if (what === undefined) {
    const { LocalCluster } = require(join(ROOT, 'packages/batonmq/dist/index.js'));
    return (directory) => new Side('this build', LocalCluster, directory);
  }
  if (what === 'java') {
    const { JavaCluster } = require(join(ROOT, 'e2e/dist/java-cluster.js'));
    class Newest extends JavaCluster {
      constructor(options) {
        super({ ...options, artifacts: 'server-5.5.1' });
      }
    }
    return (directory) => new Side('RocketMQ 5.5.1', Newest, directory, LONG_TIMEOUTS);
  }
  const { sha, directory: build } = builtOf(what, say);
  const { LocalCluster } = require(join(build, 'packages/batonmq/dist/index.js'));
  return (directory) => new Side(sha.slice(0, 9), LocalCluster, directory);
}
