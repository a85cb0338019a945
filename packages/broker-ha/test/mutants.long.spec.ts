import { RequestCode } from '@batonmq/remoting';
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

const MUTANTS = {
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

/** The master accepts sends that reach no slave, and dies. */
async function masterDiesAhead(chaos: Chaos, aheadMs = 200): Promise<void> {
  const { world, replicas } = chaos.group;
  world.partition(['b1'], ['b2', 'b3']);
  await chaos.trafficFor(aheadMs);
  replicas[0]?.machine.kill();
}

/** The controller adds a slave to the set, but the master does not learn of that. */
async function expansionIsNotAnswered(chaos: Chaos): Promise<void> {
  const { group } = chaos;
  for (const id of [2, 3]) group.byId(id).machine.kill();
  await group.until('the master is alone', () => group.state.set.length === 1, 30_000);
  group.controller.notify = false;
  group.controller.outcome = ({ code }) =>
    code === RequestCode.CONTROLLER_ALTER_SYNC_STATE_SET || group.state.set.length > 1 ? 'lose' : 'respond';
  void group.byId(2).boot();
  await group.until('the set has grown', () => group.state.set.length === 2, 30_000);
  await masterDiesAhead(chaos);
  group.controller.outcome = () => 'respond';
}

/** A new master's set has members that have never connected to it. */
async function membersNeverReport(chaos: Chaos): Promise<void> {
  const { group } = chaos;
  group.world.partition(['b2'], ['b1', 'b3']);
  group.controller.notify = false;
  group.controller.crown(2);
  group.state.set = [1, 2, 3];
  for (const id of group.state.set) group.controller.tell(id);
  await group.until('b2 serves', () => group.byId(2).writableEpoch > 0, 30_000);
  await chaos.trafficFor(300);
  group.byId(2).machine.kill();
}

/** After an epoch without messages, two masters write different messages at the same offset. */
async function epochStaysEmpty(chaos: Chaos): Promise<void> {
  const { group } = chaos;
  for (const id of [2, 1]) {
    await group.world.run(500);
    group.controller.crown(id);
    await group.until('the set is complete', () => group.state.set.length === 3, 30_000);
  }
  await masterDiesAhead(chaos);
  await chaos.trafficFor(2000);
}

/** An untrusted peer acknowledges for the only slave. */
async function slaveIsImpersonated(chaos: Chaos): Promise<void> {
  const { group } = chaos;
  group.byId(3).machine.kill();
  await group.until('b3 has left the set', () => group.state.set.length === 2, 30_000);
  chaos.untrustedPeer.visit(group.byId(1).machine.address, 2, 'says-all').catch(() => {});
  // Longer than a retransmission, because the peer needs several round trips.
  await masterDiesAhead(chaos, 700);
}

const LOST = /^\d+ acknowledged messages are lost/;
const SEEDS = Array.from({ length: Number(process.env['BATONMQ_DEPTH'] ?? 1) }, (_, index) => index + 1);

describe.each<[keyof typeof MUTANTS, (chaos: Chaos) => Promise<void>, RegExp]>([
  ['the proposed set does not count for acks', expansionIsNotAnswered, LOST],
  ['a member without a report is skipped', membersNeverReport, LOST],
  ['empty epochs are not recorded', epochStaysEmpty, /has messages, but is not recorded/],
  ['HA connections are not verified', slaveIsImpersonated, LOST],
  ['an ack is counted before it arrives', masterDiesAhead, LOST],
])('%s', (name, script, violation) => {
  it.each(SEEDS)('is detected (seed %i)', async (seed) => {
    await new Chaos(seed).follow(script);
    const undo: (() => void)[] = [];
    MUTANTS[name]((one) => undo.push(one));
    try {
      await expect(new Chaos(seed).follow(script)).rejects.toThrow(violation);
    } finally {
      for (const one of undo) one();
    }
  });
});
