import { Requests } from '@batonmq/protocol';
import { RemotingClient } from '@batonmq/remoting';
import { MemoryBudget, commandOf } from '@batonmq/remoting/internals';
import { turnOf } from '../src/call';
import { Registration } from '../src/remoting-port/registration';
import { FakeCluster } from './fake-cluster';
import { holdTurns } from './held-turns';

it("restores a registration in its user's turns, at the latest addresses", async () => {
  const served = jest.fn();
  const { world, proxyHost: host } = new FakeCluster(1, { next: served });
  const turns = holdTurns(host);
  const client = new RemotingClient(host, { user: 'u' });
  const invoke = jest.spyOn(client, 'invoke');
  const payer = new MemoryBudget(1 << 20).payer('u', 1);
  const registration = new Registration(
    host.clock,
    client,
    () => payer,
    () => turnOf(host, 'u'),
  );
  registration.record(commandOf(Requests.Heartbeat.request({}, { producerDataSet: [{ groupName: 'g' }] })));
  for (const master of ['replaced:10911', 'next:10911']) registration.restore([master]);
  // One turn to connect, and one to encode the requests.
  for (const addresses of [[], ['next:10911']]) {
    await world.run(100);
    expect([turns.owners.splice(0), invoke.mock.calls.map(([address]) => address)]).toEqual([['u'], addresses]);
    expect(served).not.toHaveBeenCalled();
    turns.grant();
  }
  await world.run(100);
  expect(served).toHaveBeenCalled();
});

it('keeps few unregistrations for a failover, however small they are', () => {
  const { proxyHost: host } = new FakeCluster(1, {});
  const budget = new MemoryBudget(1 << 20);
  const registration = new Registration(
    host.clock,
    new RemotingClient(host),
    () => budget.payer('u', 1),
    () => undefined,
  );
  const producerDataSet = Array.from({ length: 20 }, (_, id) => ({ groupName: `g${id}` }));
  registration.record(commandOf(Requests.Heartbeat.request({}, { producerDataSet })));
  for (const { groupName: producerGroup } of producerDataSet.slice(1))
    registration.record(commandOf(Requests.UnregisterClient.request({ clientID: 'c', producerGroup })));
  expect([budget.rejections, budget.usedBytes]).toEqual([1, 0]);
});
