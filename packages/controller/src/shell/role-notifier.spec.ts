import { silentLog } from '@batonmq/host';
import type { OutgoingRequest } from '@batonmq/remoting';
import { VirtualTime } from '@batonmq/simulator';
import { groupState } from '../../test/group-states';
import type { ReplicaGroupState } from '../core/replica-group-state';
import { RoleNotifier } from './role-notifier';

const group = { brokerName: 'a', masterEpoch: 2, syncStateSetEpoch: 3, syncStateSet: [1], replicas: new Map() };

// Regression: after a 30 s outage, a half-open connection delayed the notification by 9 s.
it('closes a silent connection before notifying', async () => {
  const done: string[] = [];
  const client = {
    closeIfIdle: (address: string) => void done.push(`${address} is looked at`),
    oneway: async (address: string) => void done.push(`${address} is told`),
  };
  new RoleNotifier({ log: silentLog }, client).notify(group as unknown as ReplicaGroupState, ['b:1']);
  expect(done).toEqual(['b:1 is looked at', 'b:1 is told']);
});

const SEND_MS = 10;

function setUp({ fails = false } = {}) {
  const time = new VirtualTime();
  const sent: string[] = [];
  const oneway = async (address: string, request: OutgoingRequest): Promise<void> => {
    sent.push(`epoch ${request.header?.['masterEpoch']} to ${address}`);
    await time.sleep(SEND_MS);
    if (fails) throw new Error('cannot connect');
  };
  const notifier = new RoleNotifier(time.host, { oneway, closeIfIdle: () => {} });
  return { time, sent, notifier };
}

it('each address has one notification in flight', () => {
  const { sent, notifier } = setUp();

  notifier.notify(groupState({ masterEpoch: 1 }), ['a']);
  notifier.notify(groupState({ masterEpoch: 2 }), ['a', 'b']);

  expect(sent).toEqual(['epoch 1 to a', 'epoch 2 to b']);
});

describe.each([
  ['successful', false],
  ['failed', true],
])('after a %s notification', (_result, fails) => {
  it('the highest queued epoch of each group follows', async () => {
    const { time, sent, notifier } = setUp({ fails });
    for (const masterEpoch of [1, 2, 4, 3]) notifier.notify(groupState({ masterEpoch }), ['a']);
    notifier.notify(groupState({ brokerName: 'other', masterEpoch: 9 }), ['a']);

    await time.pass(5 * SEND_MS);

    expect(sent).toEqual(['epoch 1 to a', 'epoch 4 to a', 'epoch 9 to a']);
  });

  it('the address is free for the next one', async () => {
    const { time, sent, notifier } = setUp({ fails });
    notifier.notify(groupState({ masterEpoch: 1 }), ['a']);
    await time.pass(2 * SEND_MS);

    notifier.notify(groupState({ masterEpoch: 2 }), ['a']);

    expect(sent).toEqual(['epoch 1 to a', 'epoch 2 to a']);
  });
});
