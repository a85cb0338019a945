import { standardRequests } from '@batonmq/protocol';
import { RequestCode } from '@batonmq/remoting';
import { hopRule, type RoleState, type HopAction } from './hop-rule';

const { SEND_MESSAGE_V2: SEND, PULL_MESSAGE: PULL } = RequestCode;
const master: RoleState = { isMaster: true, epoch: 4, serves: true };
const leaving: RoleState = { isMaster: true, epoch: 4, serves: false };
const slave: RoleState = { isMaster: false, epoch: 4, serves: false };

it.each<[string, number, number | undefined, RoleState, HopAction]>([
  ['a send of a client', SEND, undefined, master, 'serve'],
  ['to a master that steps down', SEND, undefined, leaving, 'forward'],
  ['to a slave', SEND, undefined, slave, 'forward'],
  ['a pull, which every replica can serve', PULL, undefined, slave, 'serve'],
  ['forwarded, in this epoch', SEND, 4, master, 'serve'],
  ['forwarded with an earlier epoch', SEND, 3, master, 'serve'],
  ['forwarded, meant for a later epoch', SEND, 5, master, 'wait'],
  ['forwarded to a slave that is about to lead', SEND, 5, slave, 'wait'],
  ['forwarded to a master that steps down', SEND, 4, leaving, 'reject'],
  ['forwarded to a slave: no loops', SEND, 4, slave, 'reject'],
])('%s', (_what, code, hop, role, expected) => {
  expect(hopRule.decide({ needsMaster: standardRequests.get(code)?.servedBy === 'master', hop }, role)).toBe(expected);
});
