import { command } from '../../test/stubs/stub-remoting';
import { ReplicaAddresses } from './replica-addresses';

const replica = (brokerId: number, more = {}) => ({
  brokerId,
  brokerAddress: `broker-${brokerId}:10911`,
  alive: true,
  ...more,
});

function group(inSyncReplicas: object[], notInSyncReplicas: object[] = []) {
  return command({}, { replicasInfoTable: { 'broker-a': { inSyncReplicas, notInSyncReplicas } } });
}

function setUp(response = group([replica(1), replica(2)])) {
  const invoke = jest.fn(async () => response);
  return { invoke, replicas: new ReplicaAddresses(() => 0, 'broker-a', invoke) };
}

it('a refresh replaces the cached addresses', async () => {
  const { replicas, invoke } = setUp();
  await replicas.refresh();

  invoke.mockResolvedValue(group([replica(1, { brokerAddress: 'moved:10911' })], [replica(3)]));
  await replicas.refresh();

  expect(replicas.others(3)).toEqual([[1, 'moved:10911']]);
  expect(await replicas.memberAt('broker-2:10911')).toBeUndefined();
});

it('an outage keeps the addresses, but yields no stale members', async () => {
  const { replicas, invoke } = setUp();
  await replicas.refresh();

  invoke.mockRejectedValueOnce(new Error('timeout'));
  expect(await replicas.currentMembers()).toBeUndefined();
  expect(replicas.addressOf(2)).toBe('broker-2:10911');

  expect(await replicas.currentMembers()).toEqual([1, 2]);
});

it('an address belongs to the newest id that has registered it', async () => {
  const brokerAddress = 'shared:10911';
  const newer = replica(3, { brokerAddress, internalAddress: 'new:10911' });
  const older = replica(2, { brokerAddress, internalAddress: 'old:10911' });
  const { replicas } = setUp(group([newer], [older]));

  expect(await replicas.memberAt(brokerAddress)).toEqual({ internalAddress: 'new:10911' });
});

it('only replicas that run and can be elected stay or stand by', async () => {
  const members = [
    replica(1),
    replica(2, { alive: false }),
    replica(3, { stopping: true }),
    replica(4, { unfit: 'disk-full' }),
  ];
  const others = [replica(5, { learner: true }), replica(6, { eligible: true, successor: true }), replica(7)];
  const { replicas } = setUp(group(members, others));

  expect(await replicas.staying()).toEqual([1, 4, 6, 7]);
  expect(await replicas.standby()).toEqual({ candidateIds: [1, 6], hasSuccessor: true });
});
