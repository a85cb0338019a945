import type { Broker } from '@batonmq/broker';
import { allowErrorLogs } from '../support/error-logs';
import { Group } from '../support/replica-group';

/** Each stands for a bug in the master. */
const BUGS: Record<string, (broker: Broker) => void> = {
  'is beyond the log end': ({ store: { log } }) => log.setConfirmOffset(log.maxOffset() + 1),
  'expected acknowledged <= confirmed <= written': ({ replication }) => {
    const mastership = replication!['mastership']!;
    mastership.set['acked'] = Infinity;
    mastership.appended(0);
  },
  'the master epoch fell': ({ replication }) =>
    replication!['parts'].roles['setRole']({ ...replication!['parts'].roles.own, epoch: 0 }),
};

it.each(Object.entries(BUGS))(
  'a violated invariant stops the replica, and another takes over: %s',
  async (text, bug) => {
    const group = await Group.start({ fileReservedTime: '72' });
    await group.createTopic('Orders');
    await group.send('Orders', 3);
    const { master } = group;
    allowErrorLogs(/invariant violated/);
    expect(() => bug(master.service!)).toThrow(text);
    expect(master.machine.running).toBe(false);
    await group.inSync(1);
    expect(group.count('Orders')).toBe(3);
  },
);
