import { holdNext } from '../../test/stubs/calls';
import { OTHER, SELF, elected, noMaster, registeredBroker } from '../../test/stubs/stub-roles';

const THIRD = 3;
/** More than any role change takes. */
const MAX_MICROTASKS = 100;
const POLL_SENT_MS = 0;

describe('fencing', () => {
  it.each([elected(OTHER, 3), noMaster(3)])('is immediate for a master, given %j', async (assignment) => {
    const { assign, roles } = registeredBroker();
    await assign(elected(SELF, 2));
    expect(roles.electedEpoch).toBe(2);

    roles.offer(assignment);

    expect(roles.mastership?.canAccept()).toBe('not-master');
    expect(roles.electedEpoch).toBeUndefined();
  });

  it.each([elected(SELF, 3), elected(THIRD, 3), noMaster(3)])(
    'precedes the report of a slave, given %j',
    async (assignment) => {
      const { assign, roles, client, heartbeat } = registeredBroker();
      await assign(elected(OTHER, 2));
      const calls: string[] = [];
      client.detach.mockImplementation(() => calls.push('detach'));
      heartbeat.mockImplementation(() => calls.push('report'));

      roles.offer(assignment);

      expect(calls.slice(0, 2)).toEqual(['detach', 'report']);
    },
  );

  it.each([
    ['takeover', OTHER],
    ['renewal', SELF],
  ])('is final, between whichever two microtasks of a %s it happens', async (_name, formerMasterId) => {
    for (let microtasks = 0, isComplete = false; !isComplete; microtasks++) {
      const { assign, roles, epochs, listener, changed, settle } = registeredBroker();
      await assign(elected(formerMasterId, 2));
      holdNext(listener.becomeSlave);
      const progress = () => [epochs.lastEpoch(), listener.becomeMaster.mock.calls.length];
      roles.offer(elected(SELF, 3));
      for (let count = 0; count < microtasks; count++) await Promise.resolve();
      isComplete = changed.mock.calls.length > 1;
      const progressWhenFenced = progress();

      roles.offer(elected(THIRD, 4));
      await settle();

      expect(progress()).toEqual(progressWhenFenced);
      expect(roles.mastership?.canAccept()).not.toBe('ok');
      expect(microtasks).toBeLessThan(MAX_MICROTASKS);
    }
  });

  it('is reported again once the assignment is durable', async () => {
    const { assign, assignments, heartbeat, settle } = registeredBroker();
    assignments.save.mockResolvedValue(true);
    const finishSave = holdNext(assignments.save);
    await assign(elected(OTHER, 2));
    expect(heartbeat).toHaveBeenCalledTimes(1);

    finishSave();
    await settle();
    expect(heartbeat).toHaveBeenCalledTimes(2);
  });

  it('is saved again at each poll, until it is durable', async () => {
    const { assign, assignments, roles } = registeredBroker();
    await assign(elected(OTHER, 2));

    roles.offer(elected(OTHER, 2), POLL_SENT_MS);
    expect(assignments.save).toHaveBeenCalledTimes(2);

    assignments.durableEpoch = 2;
    roles.offer(elected(OTHER, 2), POLL_SENT_MS);
    expect(assignments.save).toHaveBeenCalledTimes(2);
  });
});
