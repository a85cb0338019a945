// Argument: a directory.
import { Broker, capabilities, type BrokerOptions } from '@batonmq/broker';
import { Producer, PullConsumer } from '@batonmq/client';
import { Controller, raftConsensus } from '@batonmq/controller';
import { consoleLog, freePorts, nodeHost, startAll, textOf } from '@batonmq/host';
import { NameServer } from '@batonmq/namesrv';

const [directory = 'data/cluster'] = process.argv.slice(2);
const host = nodeHost(consoleLog('error'));
const bindAddress = '127.0.0.1';
// A broker also listens two ports below its listenPort, and one above.
const [namesrvPort, brokerPort] = await freePorts(2, [-2, 0, 1]);
const namesrvAddr = `127.0.0.1:${namesrvPort}`;
const controllerAddr = `127.0.0.1:${Number(namesrvPort) + 1}`;

const nameServer = new NameServer(host, { bindAddress, listenPort: namesrvPort, kvConfigPath: `${directory}/kv.json` });
const peers = { controllerDLegerSelfId: 'n0', controllerDLegerPeers: `n0-${controllerAddr}` };
const keys = { ...peers, bindAddress, controllerStorePath: `${directory}/controller` };
const controller = new Controller(host, keys, raftConsensus(host, keys));

const hooks: BrokerOptions = {
  sendHooks: [
    {
      name: 'needs-keys',
      sendMessageBefore: ({ topic, messages }) =>
        topic === 'orders' && messages.some(({ properties }) => !properties.has('KEYS'))
          ? { reject: 'an order needs a key' }
          : undefined,
    },
  ],
  consumeHooks: [
    { name: 'audit', consumeMessageBefore: ({ consumerGroup }) => console.log(`delivering to ${consumerGroup}`) },
  ],
};
const broker = new Broker(
  host,
  {
    brokerName: 'broker-a',
    bindAddress,
    brokerIP1: '127.0.0.1',
    listenPort: brokerPort,
    storePathRootDir: `${directory}/broker`,
    namesrvAddr,
    enableControllerMode: true,
    controllerAddr,
  },
  capabilities,
  hooks,
);
const isMaster = new Promise((resolve) => broker.onRoleChange(({ role }) => role === 'master' && resolve(role)));
const stop = await startAll([nameServer, controller, broker]);
await isMaster;

const producer = new Producer({ nameServers: namesrvAddr, sendTimeoutMs: 60_000 });
await producer.send({ topic: 'orders', keys: ['order-1'], body: 'a book' });
await producer.send({ topic: 'orders', body: 'a pen' }).catch((error) => console.log(textOf(error)));
for await (const { body } of new PullConsumer({ nameServers: namesrvAddr, group: 'billing', topic: 'orders' })) {
  console.log(`received ${body}`);
  break;
}
await producer.stop();
await stop();
