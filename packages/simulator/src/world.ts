import type { Checksums, Compression, Random } from '@batonmq/host';
import { nodeScheduler, type Scheduler } from '@batonmq/host/internals';
import { resetBufferPool } from './buffer-pool';
import { EventLoop } from './loop/event-loop';
import { SimMachine, type MachineOptions } from './machine';
import { Wire, type NetworkFaults } from './net/wire';
import { Prng } from './prng';
import { Trace, type TraceLevel } from './trace';

/** Options for a {@link World}. `seed` determines every random choice. */
export interface WorldOptions {
  seed: number;
  network?: Partial<NetworkFaults>;
  /** Initial wall clock of all machines, in epoch milliseconds; default 2026-01-01T00:00:00Z. */
  startWallMs?: number;
  /**
   * Each reading advances a machine's clocks by a random amount up to this, as computing time does on a real machine.
   * Beyond a lead of 100 ms, the process waits for virtual time. Default 0: clocks stand still within an event.
   */
  clockStepMs?: number;
  /** Lines kept in the trace; default 10,000. */
  traceLimit?: number;
  /** Minimum level of component logs recorded in the trace; default info. */
  traceLevel?: TraceLevel;
  /** Receives every error-level log line, regardless of `traceLevel` and `traceLimit`. */
  onErrorLog?: (line: string) => void;
  /** This and the next two options default to the Node.js implementations. */
  scheduler?: Scheduler;
  checksums?: Checksums;
  compression?: Compression;
}

const DEFAULT_START = 1_767_225_600_000;

/**
 * A deterministic simulation of machines running production code. The same program and seed produce the same sequence
 * of events. Virtual time advances only during `run`. Creating a world sets `Buffer.poolSize` to 64 KiB.
 * @example
 * const world = new World({ seed: 42 });
 * let fired = false;
 * world.machine('a').boot().timers.after(5000, () => (fired = true));
 * await world.run(60_000, () => fired); // true, and world.now() is 5000
 */
export class World {
  readonly random: Random;
  readonly seed: number;
  private readonly loop: EventLoop;
  private readonly wire: Wire;
  private readonly log: Trace;
  private readonly dnsRecords = new Map<string, readonly string[]>();
  private readonly machines = new Map<string, SimMachine>();
  private readonly prng: Prng;

  constructor(private readonly options: WorldOptions) {
    resetBufferPool();
    this.seed = options.seed;
    this.prng = new Prng(options.seed);
    this.random = this.prng.split('world');
    this.loop = new EventLoop(options.scheduler ?? nodeScheduler, options.seed);
    this.wire = new Wire(this.loop, this.prng.split('network'), options.network ?? {});
    this.log = new Trace(
      () => this.loop.now(),
      options.traceLimit ?? 10_000,
      options.traceLevel ?? 'info',
      options.onErrorLog,
    );
  }

  /** Virtual milliseconds since the start of the simulation. */
  now(): number {
    return this.loop.now();
  }

  /** Events run so far. */
  get events(): number {
    return this.loop.events;
  }

  /** A 32-bit hash of all events so far. Identical runs have the same fingerprint. */
  get fingerprint(): number {
    return this.loop.fingerprint;
  }

  /** The latest lines of the simulation's trace, oldest first. */
  get trace(): readonly string[] {
    return this.log.latest;
  }

  /** Adds a line to the trace. */
  note(text: string): void {
    this.log.add('-', text);
  }

  /** Returns the named machine, creating it on first use. `options` apply only on creation. */
  machine(name: string, options: MachineOptions = {}): SimMachine {
    const known = this.machines.get(name);
    if (known !== undefined) return known;
    const index = this.machines.size + 1;
    const address = options.address ?? `10.0.${index >> 8}.${index & 255}`;
    const { startWallMs = DEFAULT_START, checksums, compression } = this.options;
    const machine = new SimMachine(name, address, options, {
      loop: this.loop,
      wire: this.wire,
      trace: this.log,
      prng: this.prng,
      startWallMs,
      clockStepMs: this.options.clockStepMs ?? 0,
      checksums,
      compression,
      find: (host) => this.find(host),
      resolve: (host) => this.resolve(host),
    });
    this.machines.set(name, machine);
    return machine;
  }

  /**
   * Partitions the machines in `a` from those in `b` until `heal`. Established connections stall and new ones time out.
   * @param options.oneWay block only traffic from `a` to `b`
   */
  partition(a: string[], b: string[], options: { oneWay?: boolean } = {}): void {
    this.log.add('-', `partition ${a.join(',')} ${options.oneWay ? '->' : '<->'} ${b.join(',')}`);
    for (const one of a) {
      for (const other of b) {
        this.wire.block(one, other);
        if (options.oneWay !== true) this.wire.block(other, one);
      }
    }
  }

  /** Adds latency between two machines, in both directions, until `heal`. */
  slowLink(a: string, b: string, extraMs: number): void {
    this.log.add('-', `slow ${a} <-> ${b} ms=${extraMs}`);
    this.wire.slowDown(a, b, extraMs);
    this.wire.slowDown(b, a, extraMs);
  }

  /** Drops new connections to one port of a machine until `heal`, as a firewall does. Open ones are not affected. */
  closePort(machine: string, port: number): void {
    this.log.add('-', `close ${machine}:${port}`);
    this.wire.closePort(machine, port);
  }

  /** Like `closePort`, but also drops what the open connections send to that port. */
  blockPort(machine: string, port: number): void {
    this.log.add('-', `block ${machine}:${port}`);
    this.wire.blockPort(machine, port);
  }

  /** Ends all partitions and slow links, and opens all ports. */
  heal(): void {
    this.log.add('-', 'heal');
    this.wire.heal();
  }

  /** Moves the wall clocks of all existing machines, to skip a long period without simulating it. */
  shiftWallClocks(ms: number): void {
    for (const machine of this.machines.values()) machine.shiftWallClock(ms);
  }

  /**
   * Runs `task` after `delayMs` of virtual time, independently of any machine. For fault injection and checks.
   * @returns a function that cancels it
   */
  after(delayMs: number, task: () => void): () => void {
    const event = this.loop.after(delayMs, undefined, task);
    return () => this.loop.cancel(event);
  }

  /**
   * Runs events until `until` returns true, checking after each event and its microtasks. Rejects if a timer, an
   * end-of-tick task or `until` throws, and if a million events run without virtual time advancing.
   * @returns false if `limitMs` of virtual time elapses or no events remain; the clock is then at the limit
   */
  run(limitMs: number, until: () => boolean = () => false): Promise<boolean> {
    return this.loop.run(limitMs, until);
  }

  /** Sets the DNS records of a name; connections use the first. A machine's name resolves to its address by default. */
  setDnsRecords(name: string, addresses: readonly string[]): void {
    this.dnsRecords.set(name, addresses);
  }

  private resolve(name: string): readonly string[] {
    const machine = this.machines.get(name);
    return this.dnsRecords.get(name) ?? (machine === undefined ? [] : [machine.address]);
  }

  private find(host: string): SimMachine | undefined {
    const named = this.machines.get(host);
    if (named !== undefined && !this.dnsRecords.has(host)) return named;
    const [address = host] = this.resolve(host);
    for (const machine of this.machines.values()) if (machine.address === address) return machine;
    return undefined;
  }
}
