import { EpochFile } from '../src/epochs/epoch-file';
import { ReplicaProgress } from '../src/core/replica-progress';
import { SyncStateSet } from '../src/core/sync-state-set';
import { LinkAuthenticator } from '../src/replication/link-authenticator';
import type { SlaveLink } from '../src/replication/slave-link';
import { Chaos } from './world/chaos';

/** The simulation must detect each mutant. Each is a RocketMQ bug or a likely regression. */
type Patch = (restore: (undo: () => void) => void) => void;

function replace<T extends object, K extends keyof T & string>(target: T, name: K, make: (old: T[K]) => T[K]): Patch {
  return (restore) => {
    const old = Object.getOwnPropertyDescriptor(target, name) as PropertyDescriptor;
    if (old.get === undefined) Object.defineProperty(target, name, { ...old, value: make(old.value as T[K]) });
    else Object.defineProperty(target, name, { ...old, get: make(old.get as never) as never });
    restore(() => Object.defineProperty(target, name, old));
  };
}

const MUTANTS: Record<string, Patch> = {
  'the proposed set does not count for acks': replace(
    SyncStateSet.prototype as never as { updateEffectiveSet(): void },
    'updateEffectiveSet',
    () =>
      function (this: { localIds: number[]; inForce: number[]; recompute(): void }) {
        this.inForce = this.localIds;
        this.recompute();
      },
  ),
  'a member without a report is skipped': replace(
    SyncStateSet.prototype as never as { acksOf(ids: number[]): number[] },
    'acksOf',
    (old) =>
      function (this: never, ids) {
        return old.call(this, ids).filter((ack) => ack >= 0);
      },
  ),
  'empty epochs are not recorded': replace(
    EpochFile.prototype,
    'append',
    (old) =>
      function (this: EpochFile, epoch, start) {
        const last = this.entries.at(-1);
        if (last === undefined || (epoch > last.epoch && start > last.startOffset)) old.call(this, epoch, start);
      },
  ),
  'HA connections are not verified': replace(
    LinkAuthenticator.prototype,
    'check',
    () =>
      async function (this: LinkAuthenticator, link) {
        (this as never as { accept(link: SlaveLink): void }).accept(link);
      },
  ),
  'an ack is counted before it arrives': replace(
    ReplicaProgress.prototype,
    'sentUpTo',
    (old) =>
      function (this: ReplicaProgress, sent, logEnd, nowMs) {
        old.call(this, sent, logEnd, nowMs);
        this.ack = Math.max(this.ack, sent);
      },
  ),
};

async function caught(patch: Patch, seeds: number): Promise<boolean> {
  const undo: (() => void)[] = [];
  patch((one) => undo.push(one));
  try {
    for (let seed = 1; seed <= seeds; seed++) {
      try {
        await new Chaos(seed).run(15_000);
      } catch {
        return true;
      }
    }
    return false;
  } finally {
    for (const one of undo) one();
  }
}

describe('injected bugs are detected', () => {
  it.each(Object.entries(MUTANTS))('%s', async (_name, patch) => {
    expect(await caught(patch, 200)).toBe(true);
  });
});
