import { Requests } from '@batonmq/protocol';
import { RemotingClient } from '@batonmq/remoting';
import { Pool, commandOf } from '@batonmq/remoting/internals';
import { Registration } from '../src/remoting-port/registration';
import { FakeCluster } from './fake-cluster';

it('keeps few unregistrations for a failover, however small they are', () => {
  const { proxyHost: host } = new FakeCluster(1, {});
  const budget = new Pool(host.limits, 'memory.state', 1 << 19);
  const registration = new Registration(host.clock, new RemotingClient(host), () => budget.payer('u'));
  const producerDataSet = Array.from({ length: 20 }, (_, id) => ({ groupName: `g${id}` }));
  registration.record(commandOf(Requests.Heartbeat.request({}, { producerDataSet })));
  for (const { groupName: producerGroup } of producerDataSet.slice(1)) {
    registration.record(commandOf(Requests.UnregisterClient.request({ clientID: 'c', producerGroup })));
  }
  expect([host.limits.counts()[0]?.count, budget.used]).toEqual([1, 0]);
});

it('keeps a heartbeat out of the shared buffer pool', () => {
  const { proxyHost: host } = new FakeCluster(1, {});
  const budget = new Pool(host.limits, 'memory.state', 1 << 19);
  const client = new RemotingClient(host);
  const invoke = jest.spyOn(client, 'invoke').mockResolvedValue(commandOf({ code: 0 }));
  const registration = new Registration(host.clock, client, () => budget.payer('u'));
  registration.record(commandOf(Requests.Heartbeat.request({}, { producerDataSet: [{ groupName: 'g' }] })));
  registration.restore(['10.0.0.1:10911']);
  const body = invoke.mock.calls[0]?.[1].body as Buffer;
  expect(body.buffer.byteLength).toBe(body.length);
});
