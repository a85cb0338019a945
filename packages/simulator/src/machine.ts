import { Diagnostics, Limits, type Checksums, type Compression, type Host } from '@batonmq/host';
import { defaultClientMemory, nodeChecksums, nodeCipher, nodeCompression } from '@batonmq/host/internals';
import { SimDisk } from './disk/disk';
import { SimFiles } from './disk/files';
import type { EventLoop } from './loop/event-loop';
import { SimConnection } from './net/connection';
import { SimNetwork, type NetworkNode, type SimListener } from './net/network';
import type { Wire } from './net/wire';
import type { Prng } from './prng';
import { SimProcess } from './process';
import { simWatchdog } from './watchdog';
import { simTimers } from './timers';
import type { Trace } from './trace';

const MAX_CLOCK_LEAD_MS = 100;
const MEMORY_BYTES = 8 * 2 ** 30;

/** Options for `World.machine`. */
export interface MachineOptions {
  /** IP address; default 10.0.0.n. */
  address?: string;
  /** Relative clock rate error: 0.01 is 1 % fast, -0.01 is 1 % slow. Default 0. */
  clockDrift?: number;
  /** Initial wall clock offset. Default 0. */
  wallAheadMs?: number;
}

/** The dependencies that a World supplies to its machines. */
export interface MachineDeps {
  readonly loop: EventLoop;
  readonly wire: Wire;
  readonly trace: Trace;
  readonly prng: Prng;
  readonly startWallMs: number;
  readonly clockStepMs: number;
  readonly checksums?: Checksums;
  readonly compression?: Compression;
  find(host: string): NetworkNode | undefined;
  resolve(name: string): readonly string[];
}

/** A simulated machine with an address, clocks, a disk and at most one process. Created by `World.machine`. */
export class SimMachine implements NetworkNode {
  readonly disk: SimDisk;
  readonly ports = new Map<number, SimListener>();
  nextPort: number;
  powered = true;
  /** The violation with which the latest process called `Host.halt`, if it did. */
  haltedBy: string | undefined;
  private readonly prng: Prng;
  private readonly rate: number;
  private readonly originMs: number;
  private wallAheadMs: number;
  private process: SimProcess | undefined;
  private lastReadingMs = 0;
  private boots = 0;
  private powerLosses = 0;

  constructor(
    readonly name: string,
    readonly address: string,
    options: MachineOptions,
    private readonly world: MachineDeps,
  ) {
    this.prng = world.prng.split(`machine ${name}`);
    this.rate = 1 + (options.clockDrift ?? 0);
    this.wallAheadMs = options.wallAheadMs ?? 0;
    // A random origin exposes code that compares monotonic clocks across machines.
    this.originMs = this.prng.int(1_000_000);
    this.nextPort = 32768 + this.prng.int(20_000);
    this.disk = new SimDisk(this.prng.split('disk'));
  }

  /** Whether a process is running on this machine. */
  get running(): boolean {
    return this.process?.alive === true;
  }

  /** How much longer the process is held by blocking calls that it has already made, such as syncs of a slow disk. */
  get blockedMs(): number {
    return this.running ? Math.max(0, (this.process?.blockedUntil ?? 0) - this.world.loop.now()) : 0;
  }

  /** Starts a process and returns its Host, first killing any running process. */
  boot(): Host {
    this.kill();
    const { world } = this;
    if (!this.powered) {
      this.powered = true;
      world.wire.wake();
    }

    const process = new SimProcess(this.name, 1000 + ++this.boots);
    this.process = process;
    this.haltedBy = undefined;
    world.trace.add(this.name, `boot pid=${process.pid}`);

    const prng = this.prng.split(`process ${this.boots}`);
    const find = (host: string): NetworkNode | undefined => world.find(host);
    const clock = { monotonicMs: () => this.monotonicMs(), wallMs: () => this.wallMs() };
    const diagnostics = new Diagnostics(clock);
    const log = diagnostics.watch(world.trace.logger(this.name, () => process.alive));
    const timers = simTimers(world.loop, process, this.rate, log);

    const ioOf = (one: SimProcess) => ({
      files: new SimFiles({ loop: world.loop, process: one, disk: this.disk, wallMs: () => this.wallMs() }),
      network: new SimNetwork(world.wire, this, one, this.rate, find, (name) => world.resolve(name)),
    });
    const beginThread = () => {
      const thread = new SimProcess(this.name, process.pid);
      return { thread, host: { clock, timers: simTimers(world.loop, thread, this.rate, log), ...ioOf(thread) } };
    };

    return {
      clock,
      timers,
      random: { next: () => prng.next(), bytes: (length) => prng.bytes(length) },
      ...ioOf(process),
      checksums: world.checksums ?? nodeChecksums,
      compression: world.compression ?? nodeCompression,
      cipher: nodeCipher,
      machine: {
        pid: process.pid,
        hostName: this.name,
        totalMemoryBytes: MEMORY_BYTES,
        homeDir: '/home/baton',
        address: this.address,
        bootId: `${this.name}-${this.powerLosses}`,
        residentBytes: () => 128 * 2 ** 20,
      },
      log,
      diagnostics,
      limits: new Limits({ clock, log }, defaultClientMemory(MEMORY_BYTES)),
      halt: (violation) => {
        log.error({ violation }, 'invariant violated; stopping this process');
        if (process.alive) {
          this.haltedBy = violation;
          this.kill();
        }
        throw new Error(`invariant violated: ${violation}`);
      },
      watchdog: simWatchdog(process, timers, beginThread),
    };
  }

  /** Simulates `kill -9`: connections close and the page cache survives. Does nothing if no process is running. */
  kill(): void {
    if (!this.running) return;
    this.world.trace.add(this.name, 'kill');
    this.process?.die('killed');
  }

  /**
   * Simulates a power loss: some or all unsynced data and directory entries may be lost. The machine is down until
   * `boot`. Peers receive resets; with `silent`, only when they send after the reboot.
   */
  crash(options: { silent?: boolean } = {}): void {
    if (!this.powered) return;
    this.world.trace.add(this.name, 'crash');
    this.process?.die(options.silent === true ? 'vanished' : 'crashed');
    this.powered = false;
    this.powerLosses += 1;
    this.disk.crash();
  }

  /** Suspends the process and its threads for `ms`, like SIGSTOP or a VM pause. Clocks keep running. */
  freeze(ms: number): void {
    if (this.process === undefined) return;
    this.stall(ms);
    for (const thread of this.process.threads) thread.frozenUntil = this.world.loop.now() + ms;
  }

  /** Blocks the event loop for `ms`, like a long garbage collection. Other threads and clocks keep running. */
  stall(ms: number): void {
    if (this.process === undefined) return;
    this.world.trace.add(this.name, `freeze ms=${ms}`);
    this.process.frozenUntil = Math.max(this.process.blockedUntil, this.world.loop.now() + ms);
  }

  /**
   * Lets the running process accept one connection every `intervalMs`; 0 ends that. Node.js accepts one in each turn of
   * its event loop, so an overloaded process takes long to work off the connections that waited during a pause.
   */
  slowAccepts(intervalMs: number): void {
    if (this.process !== undefined) this.process.accepts.intervalMs = intervalMs;
  }

  /**
   * Resets this machine's end of its connections to the named machines, as a firewall or a relay can. The other end
   * learns of that only when it next sends something that arrives.
   */
  resetConnections(peers: readonly string[]): void {
    if (this.process === undefined) return;
    this.world.trace.add(this.name, `reset connections to ${peers.join(',')}`);
    for (const { resources } of [this.process, ...this.process.threads]) {
      for (const one of [...resources]) {
        if (one instanceof SimConnection && peers.includes(one.peerName)) one.reset();
      }
    }
  }

  /** Steps the wall clock forward, or back if `ms` is negative. */
  shiftWallClock(ms: number): void {
    this.wallAheadMs += ms;
  }

  /**
   * Virtual time plus the steps of recent readings, and the time that this tick has waited for uncached reads. The lead
   * disappears as virtual time catches up. A process that has computed for long waits for that, because an overloaded
   * machine falls behind with its work; its clock does not run ahead of all others.
   */
  private readClock(): number {
    const { loop, clockStepMs } = this.world;
    const { pageCache } = this.disk;
    const blockedUntilMs = pageCache?.blockedUntilMs ?? 0;
    const now = blockedUntilMs > loop.now() ? blockedUntilMs : loop.now();
    if (clockStepMs === 0) return now;
    if (pageCache !== undefined) {
      // A wait adds to the lead. Otherwise a read from the disk would seem to take no time after many readings.
      this.lastReadingMs += pageCache.unobservedWaitMs;
      pageCache.unobservedWaitMs = 0;
    }
    if (this.lastReadingMs < now) this.lastReadingMs = now;
    this.lastReadingMs += this.prng.next() * clockStepMs;
    if (this.lastReadingMs > now + MAX_CLOCK_LEAD_MS) this.process?.block(loop.now(), 0, this.lastReadingMs);
    return this.lastReadingMs;
  }

  private monotonicMs(): number {
    return this.originMs + this.readClock() * this.rate;
  }

  private wallMs(): number {
    return Math.floor(this.world.startWallMs + this.wallAheadMs + this.readClock() * this.rate);
  }
}
