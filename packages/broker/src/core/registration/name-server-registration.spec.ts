import { nodeHost, silentLog, type Timers } from '@batonmq/host';
import { RemotingClient, RemotingServer, RequestCode } from '@batonmq/remoting';
import { World } from '@batonmq/simulator';
import { memoryTables } from '../../../test/memory-tables';
import { BrokerRole } from '../role/role';
import { topicConfig } from '../topics/topic-config';
import { TopicTable } from '../topics/topic-table';
import { NameServerRegistration } from './name-server-registration';

const options = {
  namesrvAddr: '127.0.0.1:9876',
  brokerClusterName: 'c',
  brokerName: 'b',
  brokerAddr: '127.0.0.1:10911',
  haServerAddr: '127.0.0.1:10912',
  brokerPermission: 6,
  registerNameServerPeriod: 30_000,
  enableControllerMode: true,
};

it('does not register again when the broker stops during a registration that fails', async () => {
  const later: (() => void)[] = [];
  const timers = {
    ...nodeHost(silentLog).timers,
    every: () => () => {},
    after: (_ms: number, task: () => void) => {
      later.push(task);
      return () => {};
    },
  } as Timers;
  let fail: (error: Error) => void = () => {};
  const codes: number[] = [];
  const client = {
    onConnectionLost: () => {},
    invoke: (_address: string, { code }: { code: number }) => {
      codes.push(code);
      return codes.length === 1
        ? new Promise((_resolve, reject) => {
            fail = reject;
          })
        : Promise.resolve({ code: 0 });
    },
  } as unknown as RemotingClient;
  const registration = new NameServerRegistration(
    { timers, log: silentLog, network: {} as never },
    client,
    options,
    new BrokerRole(),
    { dataVersion: {} } as unknown as TopicTable,
    () => {},
  );
  registration.activate();
  await registration.stop();
  fail(new Error('the connection is gone'));
  await new Promise(setImmediate);
  expect(later).toEqual([]);
});

it('does not repeat a large registration that a busy name server still has queued', async () => {
  const world = new World({ seed: 1, network: { lossRate: 0 } });
  const server = new RemotingServer(world.machine('namesrv', { address: '10.9.9.9' }).boot(), {
    host: '0.0.0.0',
    port: 9876,
  });
  const queue = jest.fn(() => new Promise<never>(() => {}));
  server.handle(RequestCode.REGISTER_BROKER, queue);
  void server.start();
  const topics = new TopicTable(memoryTables(), []);
  topics.load();
  for (let index = 0; index < 1000; index += 1) topics.put(topicConfig(`topic-${index}`, 4, 6));
  const host = world.machine('broker').boot();
  new NameServerRegistration(
    host,
    new RemotingClient(host),
    { ...options, namesrvAddr: '10.9.9.9:9876' },
    new BrokerRole(),
    topics,
    () => {},
  ).activate();
  await world.run(20_000);
  expect(queue).toHaveBeenCalledTimes(1);
  await world.run(10_000);
  expect(queue).toHaveBeenCalledTimes(2);
});
