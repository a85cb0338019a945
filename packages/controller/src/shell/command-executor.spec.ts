import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { NAME, addressOf, groupState, liveView } from '../../test/group-states';
import { snapshotOf } from '../../test/snapshot-of';
import { TestShell } from '../../test/test-shell';
import type { Command } from '../core/command';
import type { ReplicaGroupState } from '../core/replica-group-state';

const QUORUM_MS = 10;
const ELECTION: Command = { kind: 'electMaster', brokerName: NAME, unclean: false, live: liveView([2]) };

/** A leader that applies `latest` only while it confirms its quorum. */
function laggingLeader(stale: ReplicaGroupState, latest: ReplicaGroupState): TestShell {
  const shell = new TestShell(stale);
  jest.spyOn(shell.consensus, 'readIndex').mockImplementation(async () => {
    await shell.sleep(QUORUM_MS);
    shell.machine.restore(snapshotOf(latest));
  });
  return shell;
}

it('a query sees everything that was committed before it', async () => {
  const shell = laggingLeader(groupState(), groupState({ masterBrokerId: 2 }));

  const response = shell.send(Requests.ControllerGetReplicaInfo, { brokerName: NAME });

  expect(await shell.settle(response)).toMatchObject({ header: { masterAddress: addressOf(2) } });
});

it('a command is replicated if it has an effect only on the latest state', async () => {
  const shell = laggingLeader(groupState({ masterBrokerId: 2 }), groupState({ masterEpoch: 3 }));

  await shell.settle(shell.executor.decide(ELECTION));

  expect(shell.group).toMatchObject({ masterBrokerId: 2, masterEpoch: 4 });
});

it('the response is the outcome at the commit, not at the proposal', async () => {
  const shell = new TestShell(groupState());
  jest.spyOn(shell.consensus, 'propose').mockImplementation(async (data) => {
    shell.machine.restore(snapshotOf(groupState({ syncStateSet: [1] })));
    return shell.machine.apply(data);
  });

  expect(await shell.executor.decide(ELECTION)).toMatchObject({ code: ResponseCode.CONTROLLER_MASTER_NOT_AVAILABLE });
});

it('a leader that has not committed an entry of its term decides nothing', async () => {
  const shell = new TestShell(groupState());
  shell.consensus.become({ ready: false });

  expect(await shell.executor.decide(ELECTION)).toMatchObject({ code: ResponseCode.CONTROLLER_NOT_LEADER });
});
