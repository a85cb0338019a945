import type { RemotingCommand } from '@batonmq/remoting';
import { brokerSet } from '../../test/sets';
import { requestMasterTransfer } from './master-transfer';

const OURS = true;
const UNKNOWN = false;
const SILENCE = undefined;

/** Requests a transfer from master 1 to broker 2; the master responds with `code`. */
async function requestTransfer(confirmsMastership: boolean, code: number | undefined) {
  const { members, ...set } = brokerSet();
  const own = new Map([...members].map(([id, member]) => [id, { ...member, confirmsMastership }]));
  const invoke = async () => {
    if (code === undefined) throw new Error('no response');
    return { code, extFields: {} } as RemotingCommand;
  };
  return requestMasterTransfer({ invoke }, { ...set, members: own }, 2);
}

test.each([
  ['a BatonMQ master accepts the transfer', OURS, 0, 'ready'],
  ['ours is busy with another change', OURS, 2, 'rejected'],
  ['ours hangs', OURS, SILENCE, 'unasked'],
  ['one that was taken over and proves to be ours', UNKNOWN, 0, 'ready'],
  ["RocketMQ's", UNKNOWN, 3, 'rejected'],
  ["one that may be RocketMQ's does not respond", UNKNOWN, SILENCE, 'rejected'],
])('%s', async (_what, confirms, code, kind) => {
  expect((await requestTransfer(confirms, code)).kind).toBe(kind);
});
