import { nodeHost, silentLog } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { RemotingClient, RequestCode, writeJson, type ExtFields } from '@batonmq/remoting';
import { NameServer } from '../src';
import { invokeAs } from './as-java';

const host = nodeHost(silentLog);
const masterAt = (address: string): ExtFields => ({ masterAddr: `${address}:10911`, haServerAddr: `${address}:10912` });

function registration(brokerId: number, address: string, stateVersion: number) {
  const queues = { perm: 6, readQueueNums: 4, writeQueueNums: 4 };
  const topicConfigTable = Object.fromEntries(['T', 'U'].map((topicName) => [topicName, { topicName, ...queues }]));
  const dataVersion = { counter: 1, stateVersion, timestamp: 1 };
  const extFields = Requests.RegisterBroker.header.encode({
    clusterName: 'C',
    brokerName: 'b',
    brokerId,
    enableActingMaster: false,
    compressed: false,
    brokerAddr: `${address}:10911`,
    haServerAddr: `${address}:10912`,
  });
  const body = writeJson({ topicConfigSerializeWrapper: { dataVersion, topicConfigTable } });
  return { code: RequestCode.REGISTER_BROKER, extFields, body };
}

describe('a Java slave that registers', () => {
  const server = new NameServer(host, { listenPort: 0, bindAddress: '127.0.0.1' });
  const brokers = new RemotingClient(host);
  const fromJava = async (epoch: number): Promise<ExtFields> =>
    (await invokeAs('JAVA', host, server.port, registration(1, '10.0.0.2', epoch))).extFields;
  const register = async (brokerId: number, address: string, epoch: number): Promise<ExtFields> => {
    const { code, extFields: header, body } = registration(brokerId, address, epoch);
    return (await brokers.invoke(`127.0.0.1:${server.port}`, { code, header, body }, 30_000)).extFields;
  };
  const isRegistered = async (address: string): Promise<boolean> => {
    const request = { code: RequestCode.GET_BROKER_CLUSTER_INFO };
    return String((await brokers.invoke(`127.0.0.1:${server.port}`, request, 30_000)).body).includes(address);
  };

  beforeAll(() => server.start());
  afterAll(async () => {
    await brokers.stop();
    await server.stop();
  });

  it('before the master of its epoch gets the new master address', async () => {
    await register(0, '10.0.0.1', 4);
    expect(await fromJava(4)).toEqual(masterAt('10.0.0.1'));
    const response = fromJava(5);
    while (!(await isRegistered('10.0.0.2'))); // its connection is new each time
    await register(0, '10.0.0.3', 5);
    expect(await response).toEqual(masterAt('10.0.0.3'));
  });

  it('waits only briefly for a missing master; a BatonMQ slave does not wait', async () => {
    expect(await fromJava(6)).toEqual(masterAt('10.0.0.3'));
    expect(await register(2, '10.0.0.4', 7)).toEqual(masterAt('10.0.0.3'));
  });
});
