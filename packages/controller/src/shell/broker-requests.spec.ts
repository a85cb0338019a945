import { Requests } from '@batonmq/protocol';
import { NAME, groupState } from '../../test/group-states';
import { keyOf } from '../../test/heartbeats';
import { TestShell } from '../../test/test-shell';

it('the next broker id follows the highest one that was ever assigned', async () => {
  const shell = new TestShell(groupState({ highestBrokerId: 7 }));

  const { header } = await shell.send(Requests.ControllerGetNextBrokerId, { brokerName: NAME });

  expect(header).toMatchObject({ nextBrokerId: 8 });
});

it("a heartbeat's reports reach the view of elections", async () => {
  const shell = new TestShell(groupState());
  const report = { epoch: 2, maxOffset: 70, electionPriority: 5, assignedEpoch: 3, hasLostTail: true };

  await shell.send(Requests.BrokerHeartbeat, { ...keyOf(1), ...report });

  expect(shell.liveness.view(NAME).alive).toMatchObject([report]);
});

it.each([
  ['is removed once all its brokers are dead', [], false],
  ['stays while a slave is alive', [3], true],
])('a group that an operator cleans %s', async (_rule, alive, stays) => {
  const shell = new TestShell(groupState());
  shell.hear(alive);

  await shell.send(Requests.CleanBrokerData, { brokerName: NAME });

  expect(shell.machine.groups.has(NAME)).toBe(stays);
});
