import { TieredError, type Extent, type ObjectListing, type OpenObjectStore } from '@batonmq/broker-tiered';
import type { Host } from '@batonmq/host';
import { Prng, type World } from '@batonmq/simulator';

/**
 * - `down`: requests fail without effect.
 * - `hung`: requests get no response, and writes take effect much later.
 * - `flaky`: some requests fail, before or after they take effect.
 * - `slow`: requests take up to a second.
 * - `corrupting`: some uploads are stored, and some downloads returned, with a changed byte.
 * - `denied`: the credentials are rejected.
 */
export const OBJECT_STORE_FAULTS = ['down', 'hung', 'flaky', 'slow', 'corrupting', 'denied'] as const;
export type ObjectStoreFault = (typeof OBJECT_STORE_FAULTS)[number];

/** Small, so that listings have several pages. */
const PAGE_NAMES = 10;

const stores = new WeakMap<World, SimulatedObjectStore>();

/** A bucket in memory that survives the brokers, in virtual time. */
export class SimulatedObjectStore {
  readonly objects = new Map<string, Buffer>();
  fault: ObjectStoreFault | undefined;
  /** Called when a write arrives, before it takes effect. */
  onPut: (key: string) => void = () => {};
  private readonly random: Prng;

  private constructor(private readonly world: World) {
    this.random = new Prng(world.seed).split('object store');
  }

  /** The one object store of a world. */
  static of(world: World): SimulatedObjectStore {
    return stores.getOrInsertComputed(world, () => new SimulatedObjectStore(world));
  }

  /** Connects a process. Its requests still take effect if it is killed. */
  readonly open: OpenObjectStore = async (_, host) => ({
    put: (key, bytes) => {
      const stored = this.transferred(bytes);
      return this.request(host, () => {
        this.onPut(key);
        this.objects.set(key, stored);
      });
    },
    get: (key, extent) => this.request(host, () => this.get(key, extent)),
    list: (folder, page) => this.request(host, () => this.list(folder, page)),
    delete: (key) => this.request(host, () => void this.objects.delete(key)),
    close: () => {},
  });

  private get(key: string, [position, bytes]: Extent = [0, Infinity]): Buffer | undefined {
    const object = this.objects.get(key);
    return object && this.transferred(object.subarray(position, position + bytes));
  }

  private list(folder: string, after = ''): ObjectListing {
    const inside = [...this.objects.keys()].filter((key) => key.startsWith(folder));
    const all = new Set(inside.map((key) => key.slice(folder.length).replace(/\/.*/, '/')));
    const left = [...all].filter((name) => name > after).sort();
    return { names: left.slice(0, PAGE_NAMES), next: left.length > PAGE_NAMES ? left[PAGE_NAMES - 1] : undefined };
  }

  private transferred(bytes: Buffer): Buffer {
    const copy = Buffer.from(bytes);
    if (this.fault === 'corrupting' && copy.length > 0 && this.random.chance(0.3)) {
      (copy[this.random.int(copy.length)] as number) ^= 0x10;
    }
    return copy;
  }

  private request<T>({ timers }: Host, effect: () => T): Promise<T> {
    const { fault, random } = this;
    const fails = fault === 'down' || fault === 'denied' || (fault === 'flaky' && random.chance(0.3));
    const hasEffect = !fails || (fault === 'flaky' && random.chance(0.5));
    const delayMs = random.between(1, fault === 'hung' ? 8000 : fault === 'slow' ? 1000 : 10);
    let result: T;
    if (hasEffect) {
      this.world.after(delayMs, () => {
        result = effect();
      });
    }
    return new Promise((resolve, reject) => {
      if (fault === 'hung') return;
      const code = fault === 'denied' ? 'TIERED_DENIED' : 'TIERED_UNAVAILABLE';
      // The process's clock can drift, and its timers stop when it is paused or killed.
      const respond = (): void => (fails ? reject(new TieredError(code, `${fault} (simulated)`)) : resolve(result));
      this.world.after(delayMs + 1, () => timers.after(0, respond));
    });
  }
}
