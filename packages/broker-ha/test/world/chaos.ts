import { RequestCode } from '@batonmq/remoting';
import type { HaOptions } from '../../src';
import { Group, type SimulatedReplica } from './group';
import { epochs as recordedEpochs } from './steps';
import { UntrustedPeer } from './untrusted-peer';

/**
 * Fault model: processes are killed (keeping the page cache), restarted and frozen. Brokers and controller are
 * partitioned in one or both directions. The controller restarts, drops requests, responses and notifications, and
 * re-elects the master. An untrusted peer impersonates replicas. Not covered: power loss and unclean elections.
 *
 * What must hold: see `check`.
 */
export class Chaos {
  readonly group: Group;
  private readonly random: () => number;
  readonly untrustedPeer: UntrustedPeer;
  private loseRate = 0;
  private silent = false;
  private faultOnSetChange = false;

  constructor(
    readonly seed: number,
    private readonly ha: Partial<HaOptions> = {},
  ) {
    this.group = new Group({ seed, network: { minDelayMs: 0.1, maxDelayMs: 2 } }, 3, ha);
    const { random } = this.group.world;
    this.random = () => random.next();
    this.untrustedPeer = new UntrustedPeer(this.group.world.machine('untrusted', { address: '10.1.0.66' }).boot());
  }

  /** @param forMs duration of fault injection, in virtual time */
  async run(forMs: number): Promise<void> {
    const { group } = this;
    await group.form();
    const endMs = group.world.now() + forMs;
    while (group.world.now() < endMs) {
      this.oneFault();
      const calmMs = this.random() < 0.3 ? 20 : 100 + this.random() * 1500;
      await this.trafficFor(calmMs);
    }
    await this.recover();
    this.check();
  }

  /** Runs a script instead of random faults, on a group whose master is b1. */
  async follow(script: (chaos: Chaos) => Promise<void>): Promise<void> {
    await this.group.form();
    await this.trafficFor(100);
    await script(this);
    // A replica refuses to truncate what it has confirmed, so after a loss the group would not recover.
    await this.group.until('there is a master', () => this.group.master() !== undefined, 30_000);
    const present = new Set(this.group.master()?.log.texts());
    const lost = this.group.acks.filter(({ text }) => !present.has(text));
    if (lost.length > 0) throw new Error(`${lost.length} acknowledged messages are lost`);
    await this.recover();
    this.check();
    const recorded = recordedEpochs(this.group.byId(1));
    const epoch = this.group.acks.at(-1)?.epoch;
    if (!recorded.split(' ').some((entry) => entry.startsWith(`${epoch}-`))) {
      throw new Error(`epoch ${epoch} has messages, but is not recorded: ${recorded}`);
    }
  }

  async trafficFor(ms: number): Promise<void> {
    const { group } = this;
    const endMs = group.world.now() + ms;
    while (group.world.now() < endMs) {
      const burst = 1 + Math.floor(this.random() * 5);
      for (let i = 0; i < burst && !this.silent; i++) group.sendEverywhere();
      await group.world.run(this.random() * 30);
    }
  }

  private oneFault(): void {
    const { group } = this;
    this.silent = this.random() < 0.2;
    const names = ['b1', 'b2', 'b3', 'ctl'];
    const any = this.pick(group.replicas);
    const kinds: (() => void)[] = [
      () => any.machine.kill(),
      () => group.master()?.machine.kill(),
      () => this.bootOne(),
      () => this.bootOne(),
      () => group.world.partition([this.pick(names)], [this.pick(names)], { oneWay: this.random() < 0.5 }),
      () =>
        group.world.partition(
          [any.name],
          names.filter((name) => name !== any.name),
        ),
      () => group.world.heal(),
      () => group.world.heal(),
      () => any.machine.freeze(this.random() * 4000),
      () => {
        this.loseRate = this.random() < 0.5 ? 0 : this.random();
      },
      () => group.state.masterId !== undefined && void group.controller.crown(group.state.masterId),
      () => {
        group.controller.notify = this.random() < 0.7;
      },
      () => this.restartController(),
      () => this.forceElection(),
      () => this.forceElection(),
      () => {
        this.faultOnSetChange = true;
      },
      () => this.receiveUntrustedPeer(),
    ];
    this.pick(kinds)();
    this.setRequestFaults();
  }

  /** The peer stays connected until it is rejected or retargeted. A slave is hung or down meanwhile. */
  private receiveUntrustedPeer(): void {
    const { group, untrustedPeer } = this;
    const { masterId } = group.state;
    if (masterId === undefined) return;
    const slave = this.pick([1, 2, 3].filter((id) => id !== masterId));
    untrustedPeer.leave();
    untrustedPeer.visit(group.byId(masterId).machine.address, slave, 'says-all').catch(() => {});
    if (this.random() < 0.7) group.byId(slave).machine.freeze(500 + this.random() * 2000);
  }

  private bootOne(): void {
    const down = this.group.replicas.filter((replica) => !replica.running);
    if (down.length > 0) void this.pick(down).boot();
  }

  /** Elects a random live member, as an operator would. Sometimes isolates the new master immediately. */
  private forceElection(): void {
    const { group } = this;
    const id = this.pick(group.state.set);
    if (id === undefined || group.controller.elect(undefined, id) !== 0 || this.random() < 0.5) return;
    this.silent = true;
    const { name } = group.byId(id);
    const others = ['b1', 'b2', 'b3', 'ctl'].filter((other) => other !== name);
    group.world.after(5 + this.random() * 100, () => {
      group.world.partition([name], others);
      this.silent = false;
    });
    group.world.after(this.random() * 6000, () => group.world.heal());
  }

  /** At the next set change: drops the response, disconnects the slaves, then kills the master. */
  private injectSetChangeFault(): void {
    const { group } = this;
    const { masterId } = group.state;
    if (masterId === undefined) return;
    this.faultOnSetChange = false;
    const master = group.byId(masterId);
    const others = ['b1', 'b2', 'b3'].filter((name) => name !== master.name);
    group.world.partition([master.name], others);
    group.world.after(50 + this.random() * 300, () => {
      master.machine.kill();
      group.world.heal();
    });
  }

  private restartController(): void {
    this.group.killController();
    void this.group.bootController();
  }

  private setRequestFaults(): void {
    this.group.controller.outcome = ({ code }) => {
      if (this.faultOnSetChange && code === RequestCode.CONTROLLER_ALTER_SYNC_STATE_SET) {
        this.injectSetChangeFault();
        return 'lose';
      }
      return this.random() >= this.loseRate ? 'respond' : this.random() < 0.6 ? 'lose' : 'ignore';
    };
  }

  private async recover(): Promise<void> {
    const { group } = this;
    this.loseRate = 0;
    this.faultOnSetChange = false;
    this.silent = false;
    await group.world.run(6000);
    this.setRequestFaults();
    group.controller.notify = true;
    group.world.heal();
    for (const replica of group.replicas) if (!replica.running) void replica.boot();
    await group.until('all are back in the set', () => group.state.set.length === 3, 60_000);
    await group.until('all ends are equal', () => this.level(group.replicas), 20_000);
    const before = group.acks.length;
    for (let i = 0; i < 100 && group.acks.length === before; i++) {
      group.sendEverywhere();
      await group.world.run(100);
    }
    await group.until('sends are acknowledged again', () => group.acks.length > before, 5000);
    await group.until('all ends are equal again', () => this.level(group.replicas), 5000);
  }

  private level(replicas: readonly SimulatedReplica[]): boolean {
    const end = replicas[0]?.log.maxOffset();
    return replicas.every((replica) => replica.log.maxOffset() === end && replica.log.confirmOffset() === end);
  }

  /** Acknowledged messages survive, logs and epochs agree, and no ack in an old epoch follows one in a newer epoch. */
  private check(): void {
    const { acks, replicas, world } = this.group;
    const fail = (text: string): never => {
      throw new Error(
        `${text}; seed ${this.seed}, options ${JSON.stringify(this.ha)}\n${world.trace.slice(-150).join('\n')}`,
      );
    };
    const texts = replicas.map((replica) => replica.log.texts());
    const [first] = texts;
    for (const other of texts) if (other.join() !== first?.join()) fail('logs differ');
    const present = new Set(first);
    if (this.ha.allAckInSyncStateSet !== false) {
      const lost = acks.filter((ack) => !present.has(ack.text));
      if (lost.length > 0) fail(`${lost.length} acknowledged messages are lost: ${JSON.stringify(lost.slice(0, 3))}`);
    }
    if (present.size !== first?.length) fail('a message is in the log twice');
    // With one copy, a master that sees no sign of its replacement goes on until its lease ends (invariant 3).
    const windowMs = this.ha.allAckInSyncStateSet === false ? 1000 : 0;
    const firstOfEpochs = acks.filter((ack, at) => ack.epoch !== acks[at - 1]?.epoch);
    for (const ack of acks) {
      const later = firstOfEpochs.find(({ epoch, atMs }) => epoch > ack.epoch && atMs + windowMs < ack.atMs);
      if (later) fail(`${ack.by} acknowledged in epoch ${ack.epoch} after ${later.by} in ${later.epoch}`);
    }
    const epochs = replicas.map((replica) => replica.host.files.readAll('/store/epochFileCheckpoint')?.toString());
    if (new Set(epochs).size !== 1) fail(`epoch files differ: ${JSON.stringify(epochs)}`);
  }

  private pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.random() * items.length)] as T;
  }
}
