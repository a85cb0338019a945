import type { Reply } from '../clients/wire-client';
import type { WorkloadContext } from '../scenario/workload-context';

/** A request, and the state of the entity once the request is confirmed. */
export type Change = readonly [state: string, request: () => Promise<Reply>];

/** Something that operators manage by name: a topic, a group, a user, an offset. */
export interface EntityKind {
  readonly prefix: string;
  /** The changes of a whole life cycle, starting from the state `absent`. */
  changes(name: string): readonly Change[];
  /** Asks the master for the current state. */
  observe(name: string): Promise<string>;
  /** Whether the state can be observed only once, or ends when the log expires. */
  readonly observeOnce?: boolean;
}

/** A state about which nothing is promised, such as the one after an asynchronous commit. */
export const UNSPECIFIED = 'unspecified';

/**
 * The reference model of administrative state. Takes fresh entities through a random prefix of their life cycle, and
 * checks that each ends in the state of its last confirmed change. An unconfirmed change may take effect at any later
 * time, so its entity is not changed again and may end in either state.
 */
export function modelEntities(context: WorkloadContext, kind: EntityKind): void {
  const { random } = context;
  const possible = new Map<string, readonly string[]>();
  const periods = new Map<string, [fromMs: number, toMs: number]>();
  let count = 0;
  const lifeCycle = async (): Promise<boolean> => {
    const name = `${kind.prefix}${count++}`;
    const changes = kind.changes(name);
    const fromMs = context.now();
    let before = 'absent';
    for (const [state, request] of changes.slice(0, 1 + random.int(changes.length + 1))) {
      possible.set(name, [before, state]);
      periods.set(name, [fromMs, Infinity]);
      const { ok } = await request();
      context.note(`${name} -> ${state}: ${ok ? 'confirmed' : 'unknown'}`);
      if (!ok) return false;
      possible.set(name, [state]);
      periods.set(name, [fromMs, context.now()]);
      before = state;
      if (random.chance(0.4)) await context.sleep(random.between(0, 300));
    }
    return true;
  };
  context.produce(400, lifeCycle);
  context.produce(400, lifeCycle);
  context.verify(async () => {
    for (const [name, states] of possible) {
      const [fromMs = 0, toMs] = periods.get(name) ?? [];
      if (states.includes(UNSPECIFIED) || context.losses.ofMetadata(fromMs, toMs)) continue;
      const found = await kind.observe(name);
      if (!states.includes(found)) context.fail(`${name}: expected "${states.join('" or "')}", found "${found}"`);
    }
    if (kind.observeOnce) possible.clear();
  });
}
