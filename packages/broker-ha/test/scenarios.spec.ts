import { RequestCode } from '@batonmq/remoting';
import { Group } from './world/group';
import { allCaughtUp, epochs, formed, inSet, sendAndAck } from './world/steps';

/** The scenarios of known-losses.md about roles and the sync state set, by their names there. */

describe('scenarios', () => {
  it('expand-window: no acknowledged message is lost if a new member is elected after a lost response', async () => {
    const group = await formed(1, 2);
    group.byId(2).machine.kill();
    await group.until('set of one', inSet(group, 1), 1000);
    await sendAndAck(group);
    let lost = 0;
    group.controller.outcome = ({ code }) => {
      if (code !== RequestCode.CONTROLLER_ALTER_SYNC_STATE_SET) return 'respond';
      lost++;
      group.world.partition(['b1'], ['b2']);
      return 'lose';
    };
    void group.byId(2).boot();
    await group.until('the set grew and the response was lost', () => lost > 0 && inSet(group, 2)(), 5000);
    for (let i = 0; i < 20; i++) {
      group.sendEverywhere();
      await group.world.run(5);
    }
    group.byId(1).machine.kill();
    group.controller.outcome = () => 'respond';
    group.world.heal();
    await group.until('2 is master', () => group.master()?.name === 'b2', 2000);
    const present = new Set(group.byId(2).log.texts());
    expect(group.acks.filter((ack) => !present.has(ack.text))).toEqual([]);
  });

  it('a slave backs off if the master has deleted the log that it needs', async () => {
    const group = await formed(1, 2);
    await sendAndAck(group);
    group.byId(2).machine.kill();
    await group.until('set of one', inSet(group, 1), 1000);
    await sendAndAck(group);
    const { log } = group.byId(1);
    jest.spyOn(log, 'minOffset').mockReturnValue(log.maxOffset());
    void group.byId(2).boot();
    await group.world.run(5000);
    // Each connection attempt begins with this call.
    const attempts = jest.spyOn(group.byId(2).log, 'truncateIncompleteTail');
    await group.world.run(10_000);
    expect(attempts.mock.calls.length).toBeGreaterThan(0);
    expect(attempts.mock.calls.length).toBeLessThanOrEqual(10);
  });

  it('disk-dead-master: a master that cannot write steps down and returns as a slave', async () => {
    const group = await formed(21);
    await sendAndAck(group);
    const one = group.byId(1);
    one.log.broken = new Error('EIO');
    const from = group.world.now();
    await group.until('another is master', () => ['b2', 'b3'].includes(group.master()?.name ?? ''), 2000);
    expect(group.world.now() - from).toBeLessThan(1000);
    await group.until('it follows', () => one.service.state().role === 'slave', 3000);
    await sendAndAck(group);
    const other = group.state.masterId as number;
    group.byId(5 - other).machine.kill();
    group.byId(other).machine.kill();
    await group.world.run(5000);
    expect(group.master()).toBeUndefined();
    one.log.broken = undefined;
    void group.byId(other).boot();
    await group.until('a master again', () => group.master() !== undefined, 10_000);
    await sendAndAck(group);
  });

  it('disk-dead-master: a master without a successor keeps its role', async () => {
    const group = await formed(22, 2);
    group.byId(2).machine.kill();
    await group.until('set of one', inSet(group, 1), 2000);
    group.byId(1).log.broken = new Error('EIO');
    await group.world.run(5000);
    expect(group.byId(1).service.state().role).toBe('master');
    expect(group.state.masterId).toBe(1);
  });

  it('cut-off-master: writes to an isolated master are not acknowledged, and are later truncated', async () => {
    const group = await formed(2);
    await sendAndAck(group);
    group.world.partition(['b1'], ['b2', 'b3', 'ctl']);
    const { length } = group.acks;
    for (let i = 0; i < 10; i++) group.byId(1).send(`isolated ${i}`);
    await group.until(
      'a successor',
      () => group.replicas.slice(1).some((one) => one.service.canAccept() === 'ok'),
      10_000,
    );
    expect(group.acks).toHaveLength(length);
    group.world.heal();
    await group.until('all in the set again', inSet(group, 3), 20_000);
    await sendAndAck(group);
    await group.until('level', () => allCaughtUp(group), 2000);
    expect(
      group
        .byId(1)
        .log.texts()
        .filter((text) => text.startsWith('isolated')),
    ).toEqual([]);
    expect(new Set(group.acks.slice(0, length).map((ack) => ack.epoch)).size).toBe(1);
  });

  it('cut-off-master, weak acks: the lease ends before a successor begins', async () => {
    const group = await formed(3, 3, { allAckInSyncStateSet: false });
    await sendAndAck(group);
    const cutMs = group.world.now();
    group.world.partition(['b1'], ['b2', 'b3', 'ctl']);
    let endedMs = 0;
    await group.until(
      'a successor',
      () => {
        if (endedMs === 0 && group.byId(1).service.canAccept() !== 'ok') endedMs = group.world.now();
        return group.replicas.slice(1).some((one) => one.service.canAccept() === 'ok');
      },
      10_000,
    );
    expect(endedMs).toBeGreaterThan(cutMs);
    expect(endedMs).toBeLessThan(group.world.now());
  });

  it('a stale HA address from a name server does not delay following the new master', async () => {
    const group = await formed(10);
    await sendAndAck(group);
    group.world.partition(['b1'], ['b2', 'b3', 'ctl']);
    const others = [2, 3].map((id) => group.byId(id));
    const isSettled = (): boolean => {
      for (const { service } of others) service.setHaAddress('10.1.0.1:10912', '10.1.0.1:10911');
      return others.some(({ service }) => service.canAccept() === 'ok');
    };
    await group.until('a successor', isSettled, 10_000);
    await group.until('the other one follows', () => others.some(({ service }) => service.state().transferring), 1000);
  });

  it('two-slaves-leave: both connections close at once; the set is right within a moment', async () => {
    const group = await formed(12);
    await sendAndAck(group);
    group.byId(2).machine.kill();
    group.byId(3).machine.kill();
    const beganMs = group.world.now();
    await sendAndAck(group);
    expect(group.state.set).toEqual([1]);
    expect(group.world.now() - beganMs).toBeLessThan(1000);
  });

  it('hung-slave-stalls: a slave that hangs holds up acknowledgements for less than a second', async () => {
    const group = await formed(13);
    await sendAndAck(group);
    group.byId(3).machine.freeze(60_000);
    const beganMs = group.world.now();
    await sendAndAck(group, 1);
    expect(group.world.now() - beganMs).toBeLessThan(1000);
    expect(group.state.set).toEqual([1, 2]);
    await sendAndAck(group);
  });

  it('role-before-verdict: a failed role change is retried in the same epoch', async () => {
    const group = await formed(14);
    await sendAndAck(group);
    const next = group.byId(2);
    next.machine.disk.failWrites('FILE_IO', (path) => path.includes('epochFile'));
    group.controller.elect(undefined, 2);
    await group.world.run(1000);
    expect([next.service.state().role, next.service.canAccept()]).toEqual(['none', 'not-master']);
    const warnings = group.world.trace.filter((line) => line.includes('role change failed'));
    expect(warnings).toHaveLength(1);
    next.machine.disk.heal();
    await group.until('2 is master after all', () => next.service.canAccept() === 'ok', 5000);
    expect(next.service.state().masterEpoch).toBe(2);
    expect(epochs(next)).toMatch(/ 2-\d+$/);
  });

  it('heartbeat-blocked, slave-exits: brokers keep serving through a one-minute controller outage', async () => {
    const group = await formed(15);
    group.world.partition(['ctl'], ['b1', 'b2', 'b3']);
    for (let i = 0; i < 60; i++) {
      group.sendEverywhere();
      await group.world.run(1000);
    }
    expect(group.acks.length).toBeGreaterThan(50);
    group.world.heal();
    await group.until('all in the set', inSet(group, 3), 20_000);
    await sendAndAck(group);
  });

  it('slave-exits: a broker that starts before any controller takes its role when one is there', async () => {
    const group = new Group({ seed: 16 }, 1);
    void group.byId(1).boot();
    await group.world.run(30_000);
    expect(group.byId(1).service.state().role).toBe('none');
    const warnings = group.world.trace.filter((line) => line.includes('controller request failed'));
    expect(warnings.length).toBeLessThan(5);
    void group.bootController();
    await group.until('master', () => group.master() !== undefined, 10_000);
  });

  it('slave-exits: without an electable broker, a slave retries and logs once', async () => {
    const group = await formed(18, 2);
    group.byId(2).machine.kill();
    await group.until('set of one', inSet(group, 1), 1000);
    await sendAndAck(group);
    group.byId(1).machine.kill();
    await group.world.run(5000);
    void group.byId(2).boot();
    await group.world.run(30_000);
    expect(group.byId(2).service.state().role).toBe('none');
    const own = group.world.trace.filter((line) => line.includes('b2') && line.includes('role changed'));
    expect(own.length).toBeLessThan(5);
    void group.byId(1).boot();
    await group.until('both in the set', inSet(group, 2), 20_000);
    await sendAndAck(group);
  });

  it('set-check-dies: a listener that throws does not end the checks', async () => {
    const group = await formed(17);
    const { service } = group.byId(1);
    (
      service as never as { mastership: { ports: { syncStateSetChanged(): void } } }
    ).mastership.ports.syncStateSetChanged = () => {
      throw new Error('injected');
    };
    group.byId(3).machine.kill();
    await group.until('3 left', inSet(group, 2), 1000);
    group.byId(2).machine.kill();
    await group.until('2 left', inSet(group, 1), 1000);
  });

  it('moved-address: the master comes back under another broker address and is followed there', async () => {
    const group = await formed(18, 2);
    await sendAndAck(group);
    const word = { epoch: 1, masterId: 1, masterAddress: '10.1.0.1:10911' };
    const roles = group.byId(2).service!['parts'].roles;
    roles.offer({ ...word, masterAddress: '10.1.0.99:10911' });
    await group.until('the old address is left', () => !group.byId(2).service.state().transferring, 1000);
    roles.offer(word);
    await group.until('followed again', () => group.byId(2).service.state().transferring, 5000);
  });

  it('dns-gone: the list of controllers is kept when a name cannot be looked up for a while', async () => {
    const group = new Group({ seed: 19 }, 1, { controllerAddr: 'nowhere:9877;ctl:9877' });
    void group.bootController();
    void group.byId(1).boot();
    await group.until('master', () => group.master() !== undefined, 10_000);
    group.killController();
    await group.world.run(30_000);
    void group.bootController();
    const before = group.state.masterEpoch;
    await group.until('heard again', () => (group.controller.seen.get(RequestCode.BROKER_HEARTBEAT) ?? 0) > 0, 5000);
    expect(group.state.masterEpoch).toBeGreaterThanOrEqual(before);
  });
});
