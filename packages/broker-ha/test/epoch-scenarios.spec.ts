import { EpochFile } from '../src/epochs/epoch-file';
import { FileLog } from './world/file-log';
import { Group } from './world/group';
import { allCaughtUp, epochs, formed, inSet, sendAndAck } from './world/steps';

/** The scenarios of known-losses.md about epochs and truncation, by their names there. */

describe('epoch scenarios', () => {
  it('same-master-new-epoch: connections survive a re-election under load', async () => {
    const group = await formed(4);
    await sendAndAck(group);
    for (let i = 0; i < 5; i++) {
      for (let n = 0; n < 5; n++) group.sendEverywhere();
      group.controller.crown(1);
      await group.until('the set is complete', inSet(group, 3), 3000);
      await sendAndAck(group);
    }
    await group.until('level', () => allCaughtUp(group), 2000);
    const [first, second, third] = group.replicas.map(epochs);
    expect(first?.split(' ')).toHaveLength(6);
    expect([second, third]).toEqual([first, first]);
    expect(group.replicas.slice(1).every((one) => one.log.truncations.length === 0)).toBe(true);
  });

  it('the slaves rejoin a master that is elected again after an epoch that it has missed', async () => {
    const group = await formed(4);
    await sendAndAck(group);
    group.state.masterEpoch++;
    group.controller.crown(1);
    await group.until('the set is complete', inSet(group, 3), 1000);
    await sendAndAck(group);
  });

  it('same-master-new-epoch: a restarted master resumes its epoch, and no replica discards data', async () => {
    const group = await formed(5);
    await sendAndAck(group, 20);
    group.killController();
    group.byId(1).machine.kill();
    await group.world.run(50);
    void group.bootController();
    void group.byId(1).boot();
    await group.until('a master', () => group.master() !== undefined, 5000);
    expect(group.state.masterEpoch).toBe(1);
    await group.until('the set is complete', inSet(group, 3), 5000);
    await sendAndAck(group);
    await group.until('level', () => allCaughtUp(group), 2000);
    expect(group.replicas.map(epochs)).toEqual(['1-0', '1-0', '1-0']);
    expect(group.replicas.every((one) => one.log.truncations.length === 0)).toBe(true);
  });

  it('empty-epochs: replicas stay compatible after ten elections without a message', async () => {
    const group = await formed(6);
    await sendAndAck(group);
    for (let i = 0; i < 10; i++) {
      expect(group.controller.elect(undefined, (i % 3) + 1)).toBe(0);
      await group.until('the set is complete', inSet(group, 3), 3000);
    }
    await sendAndAck(group);
    await group.until('level', () => allCaughtUp(group), 2000);
    const [first, ...others] = group.replicas.map(epochs);
    expect(others).toEqual([first, first]);
  });

  it('empty-epoch-two-writers: an isolated master writes in an epoch that is empty elsewhere', async () => {
    const group = await formed(7);
    await sendAndAck(group);
    await group.until('level', () => allCaughtUp(group), 2000);
    group.controller.elect(undefined, 2);
    await group.until('2 is master of a complete set', () => group.master()?.name === 'b2' && inSet(group, 3)(), 3000);
    group.world.partition(['b2'], ['b1', 'b3', 'ctl']);
    for (let i = 0; i < 10; i++) group.byId(2).send(`isolated ${i}`);
    await group.until('a successor', () => [1, 3].some((id) => group.byId(id).service.canAccept() === 'ok'), 10_000);
    await sendAndAck(group, 10);
    group.world.heal();
    await group.until('the set is complete', inSet(group, 3), 20_000);
    await group.until('level', () => allCaughtUp(group), 2000);
    expect(group.byId(2).log.texts()).toEqual(group.byId(1).log.texts());
    expect(group.byId(3).log.texts()).toEqual(group.byId(1).log.texts());
  });

  it('epoch-entry-dropped: reconnect right after a new epoch, data, reconnect, failover', async () => {
    const group = await formed(8);
    await sendAndAck(group);
    group.controller.elect(undefined, 2);
    await group.until('the set is complete', inSet(group, 3), 3000);
    for (let i = 0; i < 2; i++) {
      group.byId(3).machine.kill();
      void group.byId(3).boot();
      await group.until('3 follows', () => group.byId(3).service.state().transferring && inSet(group, 3)(), 5000);
      await sendAndAck(group);
    }
    await group.until('level', () => allCaughtUp(group), 2000);
    expect(epochs(group.byId(3))).toBe(epochs(group.byId(2)));
    expect(group.byId(3).log.truncations).toEqual([]);
  });

  it('epoch-above-log: entries beyond the log are dropped at start, and no more than the log is reported', async () => {
    const group = await formed(9);
    await sendAndAck(group);
    await group.until('level', () => allCaughtUp(group), 2000);
    const victim = group.byId(3);
    victim.machine.kill();
    const host = victim.machine.boot();
    const file = new EpochFile(host, '/store/epochFileCheckpoint');
    file.load();
    file.append(9, victim.log.maxOffset() + 1000);
    victim.machine.kill();
    void victim.boot();
    await group.until('3 is back', inSet(group, 3), 5000);
    await sendAndAck(group);
    expect(epochs(victim)).toBe('1-0');
  });

  it('wrong-peer-truncation: a slave pointed at a stale broker leaves its log alone', async () => {
    const group = await formed(10);
    await sendAndAck(group);
    group.world.partition(['b1'], ['b2', 'b3', 'ctl']);
    await group.until('a successor', () => [2, 3].some((id) => group.byId(id).service.canAccept() === 'ok'), 10_000);
    const master = group.byId(2).service.canAccept() === 'ok' ? group.byId(2) : group.byId(3);
    const slave = master === group.byId(2) ? group.byId(3) : group.byId(2);
    await sendAndAck(group);
    await group.until('both in the set', inSet(group, 2), 3000);
    const end = slave.log.maxOffset();
    // The slave can reach the stale master, which a name server still lists. The controller is unreachable.
    master.machine.kill();
    group.world.heal();
    group.world.partition(['ctl'], ['b1', 'b2', 'b3']);
    slave.service.setHaAddress('10.1.0.1:10912');
    await group.world.run(3000);
    expect(slave.log.maxOffset()).toBe(end);
    expect(slave.log.truncations).toEqual([]);
    expect(group.world.trace.join()).toContain('its last epoch is 1, this replica has seen 2');
  });

  it('an unclean election drops epochs that were never replicated', async () => {
    const group = await formed(20);
    await sendAndAck(group);
    await group.until('level', () => allCaughtUp(group), 2000);
    group.world.partition(['b3'], ['b1', 'b2']);
    for (let i = 0; i < 5; i++) group.byId(1).send(`unconfirmed ${i}`);
    await group.world.run(20);
    group.controller.notify = false;
    group.controller.crown(3);
    group.controller.tell(3);
    await group.until('3 leads alone', () => group.byId(3).service.canAccept() === 'ok', 1000);
    group.controller.crown(2);
    group.controller.tell(2);
    await group.until('2 leads', () => group.byId(2).service.canAccept() === 'ok', 1000);
    group.world.heal();
    group.controller.notify = true;
    await group.until('the set is complete', inSet(group, 3), 20_000);
    await sendAndAck(group);
    await group.until('level', () => allCaughtUp(group), 2000);
    expect(epochs(group.byId(2))).toMatch(/^1-0 3-\d+$/);
    expect(epochs(group.byId(3))).toBe(epochs(group.byId(2)));
    expect(group.byId(3).log.texts()).toEqual(group.byId(2).log.texts());
  });

  it('half-message-takeover: a slave whose log ends in a partial message becomes master', async () => {
    const group = await formed(11, 2, { haTransferBatchSize: 100 });
    await sendAndAck(group);
    const slave = group.byId(2);
    for (let i = 0; i < 50; i++) group.byId(1).send(`${'x'.repeat(5000)} ${i}`);
    await group.until('half a message arrived', () => slave.log.maxOffset() > 20_000, 1000);
    group.byId(1).machine.kill();
    await group.until('2 accepts', () => slave.service.canAccept() === 'ok', 1000);
    const present = new Set(slave.log.texts());
    expect(group.acks.filter((ack) => !present.has(ack.text))).toEqual([]);
    expect(slave.log.texts().length).toBeGreaterThan(0);
    await sendAndAck(group);
    expect(slave.log.confirmOffset()).toBe(slave.log.maxOffset());
    // They would be unreadable after a partial message.
    const readable = new Set(slave.log.texts());
    expect(group.acks.filter((ack) => !readable.has(ack.text))).toEqual([]);
  });

  it('truncate-then-crash: a slave catches up after losing power during truncation', async () => {
    for (let seed = 30; seed < 36; seed++) {
      const group = await formed(seed);
      await sendAndAck(group);
      group.world.partition(['b1'], ['b2', 'b3', 'ctl']);
      for (let i = 0; i < 10; i++) group.byId(1).send(`isolated ${i}`);
      await group.until('a successor', () => [2, 3].some((id) => group.byId(id).service.canAccept() === 'ok'), 10_000);
      await sendAndAck(group);
      const old = group.byId(1);
      let crashed = false;
      old.log.onTruncate = () => {
        crashed = true;
        group.world.after(0, () => old.machine.crash());
      };
      group.world.heal();
      await group.until('crashed during truncation', () => crashed && !old.running, 20_000);
      void old.boot();
      await group.until('all in the set', inSet(group, 3), 20_000);
      await sendAndAck(group);
      await group.until('level', () => allCaughtUp(group), 2000);
      expect(old.log.texts()).toEqual(group.byId(2).log.texts());
    }
  });

  /**
   * Creates the logs of a classic master and slave, without epochs.
   * @returns the group, not started
   */
  const upgraded = (logs: readonly (readonly string[])[]): Group => {
    const group = new Group({ seed: 41 }, logs.length);
    for (const [index, texts] of logs.entries()) {
      const { machine } = group.byId(index + 1);
      const log = new FileLog(machine.boot(), '/store');
      for (const text of texts) log.put(text);
      // The store treats everything in the existing consume queues as confirmed.
      log.setConfirmOffset(log.maxOffset());
      void log.sync();
      machine.kill();
    }
    void group.bootController();
    return group;
  };

  it('unaligned-upgrade: logs without epochs become a group, and the shorter one is filled up', async () => {
    const group = upgraded([
      ['a', 'b', 'c', 'd'],
      ['a', 'b'],
    ]);
    void group.byId(1).boot();
    await group.until('1 is master', () => group.master()?.name === 'b1', 5000);
    void group.byId(2).boot();
    await group.until('both are in the set', inSet(group, 2), 5000);
    await sendAndAck(group, 1);
    expect(group.byId(2).log.texts().slice(0, 4)).toEqual(['a', 'b', 'c', 'd']);
    expect(group.byId(2).log.truncations).toEqual([]);
  });

  it('unaligned-upgrade: the others join a master that was elected again before its first write', async () => {
    const group = upgraded([['a', 'b', 'c'], ['a', 'b', 'c'], []]);
    const electAgain = async (): Promise<void> => {
      const before = epochs(group.byId(1));
      group.controller.crown(1);
      await group.until('the empty epoch is replaced', () => epochs(group.byId(1)) !== before, 5000);
    };
    void group.byId(1).boot();
    await group.until('1 is master', () => group.master()?.name === 'b1', 5000);
    await electAgain();
    for (const id of [2, 3]) void group.byId(id).boot();
    await group.until('all are in the set', inSet(group, 3), 5000);

    // This slave returns with an epoch that the master has replaced in the meantime.
    group.byId(2).machine.kill();
    await electAgain();
    void group.byId(2).boot();
    await group.until('all are in the set again', inSet(group, 3), 5000);
    await sendAndAck(group, 1);
    for (const { log } of group.replicas) expect(log.texts().slice(0, 3)).toEqual(['a', 'b', 'c']);
  });

  it('unaligned-upgrade: if the shorter log is elected, the longer one is kept and a warning logged', async () => {
    const group = upgraded([
      ['a', 'b'],
      ['a', 'b', 'c', 'd'],
    ]);
    void group.byId(1).boot();
    await group.until('1 is master', () => group.master()?.name === 'b1', 5000);
    void group.byId(2).boot();
    const rejection = (): boolean =>
      group.world.trace.some((line) => line.includes('the master has only 18 of this log'));
    await group.until('it logs why it does not join', rejection, 10_000);
    expect(group.byId(2).log.texts()).toEqual(['a', 'b', 'c', 'd']);
    expect(group.state.set).toEqual([1]);
  });
});
