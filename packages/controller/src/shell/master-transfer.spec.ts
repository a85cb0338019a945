import type { RemotingCommand } from '@batonmq/remoting';
import { groupState } from '../../test/group-states';
import { requestMasterTransfer } from './master-transfer';

const OURS = true;
const UNKNOWN = false;
const SILENCE = undefined;

/** Requests a transfer from master 1 to broker 2; the master responds with `code`. */
async function requestTransfer(acceptsElections: boolean, code: number | undefined) {
  const { replicas, ...group } = groupState();
  const own = new Map([...replicas].map(([id, replica]) => [id, { ...replica, acceptsElections }]));
  const invoke = async () => {
    if (code === undefined) throw new Error('no response');
    return { code, extFields: {} } as RemotingCommand;
  };
  return requestMasterTransfer({ invoke }, { ...group, replicas: own }, 2);
}

test.each([
  ['a BatonMQ master accepts the transfer', OURS, 0, 'ready'],
  ['ours is busy with another change', OURS, 2, 'rejected'],
  ['ours hangs', OURS, SILENCE, 'unasked'],
  ['one that was taken over and proves to be ours', UNKNOWN, 0, 'ready'],
  ["RocketMQ's", UNKNOWN, 3, 'rejected'],
  ["one that may be RocketMQ's does not respond", UNKNOWN, SILENCE, 'rejected'],
])('%s', async (_what, accepts, code, kind) => {
  expect((await requestTransfer(accepts, code)).kind).toBe(kind);
});
