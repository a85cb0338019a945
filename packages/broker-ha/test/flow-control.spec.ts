import { Group } from './world/group';

const LIMIT = 100_000;
const LIMITED = { haFlowControlEnable: true, maxHaTransferByteInSecond: LIMIT };
/** Five seconds at the limit. */
const BACKLOG = 'x'.repeat(5 * LIMIT);

/** A group whose third replica has just reconnected, and lacks `BACKLOG`. */
async function catchingUp(options: ConstructorParameters<typeof Group>[2], asyncLearner = false): Promise<Group> {
  // A retransmission would look like an uneven rate.
  const group = new Group({ seed: 1, network: { lossRate: 0 } }, 3, options);
  await group.form();
  group.byId(1).send(BACKLOG);
  group.byId(3).machine.kill();
  await group.until('it has left the set', () => group.state.set.length === 2, 5000);
  await group.world.run(1000);
  void group.byId(3).boot({ asyncLearner });
  await group.until('it follows', () => group.byId(3).service.state().transferring, 5000);
  return group;
}

const rejoined = (group: Group, limitMs: number): Promise<void> =>
  group.until('all are in the set', () => group.state.set.length === 3, limitMs);

describe('flow control in controller mode', () => {
  it('is off by default, whatever the limit', async () => {
    await rejoined(await catchingUp({ maxHaTransferByteInSecond: 1 }), 1000);
  });

  it('sends a backlog evenly at the limit, also to an idle group', async () => {
    const group = await catchingUp(LIMITED);
    for (let step = 1; step <= 8; step++) {
      await group.world.run(500);
      expect(Math.abs(group.byId(3).log.maxOffset() - (step * LIMIT) / 2)).toBeLessThan(LIMIT / 10);
    }
    await rejoined(group, 2000);
  });

  it('delays no send, evicts no member and lets the slave join, with writes at thrice the limit', async () => {
    const group = await catchingUp(LIMITED);
    const { setEpoch } = group.state;
    for (let step = 0; step < 60; step++) {
      const acked = group.acks.length;
      expect(group.byId(1).send('y'.repeat(0.3 * LIMIT))).toBe(true);
      await group.world.run(100);
      expect(group.acks).toHaveLength(acked + 1);
      if (step === 40) expect(group.state.set).toEqual([1, 2]);
    }
    expect(group.state).toMatchObject({ set: [1, 2, 3], setEpoch: setEpoch + 1 });
  });

  it('does not limit members, even to 1 B/s or after a failover', async () => {
    const group = new Group({ seed: 2 }, 3, { ...LIMITED, maxHaTransferByteInSecond: 1 });
    await group.form();
    group.byId(1).send(BACKLOG);
    await group.until('an ack', () => group.acks.length === 1, 500);
    group.byId(1).machine.kill();
    await group.until('two members', () => group.master() !== undefined && group.state.set.length === 2, 10_000);
    group.master()?.send(BACKLOG);
    await group.until('an ack', () => group.acks.length === 2, 500);
  });

  // An empty replica connects as a learner until it is complete.
  it.each([
    [{ minInSyncReplicas: 2 }, 'slave'],
    [{ allAckInSyncStateSet: false, inSyncReplicas: 2 }, 'slave'],
    [{ minInSyncReplicas: 2 }, 'learner'],
  ])('is lifted when sends with %j need the %s', async (rule, kind) => {
    const group = await catchingUp({ ...LIMITED, ...rule }, kind === 'learner');
    await group.world.run(500);
    expect(group.byId(3).log.maxOffset()).toBeLessThan(LIMIT);
    group.byId(2).machine.kill();
    await group.until('it has the log', () => group.byId(3).log.maxOffset() > BACKLOG.length, 1000);
  });
});
