// Arguments: a directory, the index of this node, and the first port of each node. A node uses six consecutive ports.
import { Broker, capabilities } from '@batonmq/broker';
import { Controller, raftConsensus } from '@batonmq/controller';
import { consoleLog, nodeHost, startAll } from '@batonmq/host';
import { NameServer } from '@batonmq/namesrv';

const [directory = 'data/node0', index = '0', portList = '7200,7210,7220'] = process.argv.slice(2);
const ports = portList.split(',').map(Number);
const port = Number(ports[Number(index)]);
const host = nodeHost(consoleLog('warn'));
const bindAddress = '127.0.0.1';
const nameServers = ports.map((first) => `127.0.0.1:${first}`);
const controllers = ports.map((first) => `127.0.0.1:${first + 1}`);

const nameServer = new NameServer(host, {
  bindAddress,
  listenPort: port,
  kvConfigPath: `${directory}/kvConfig.json`,
  configStorePath: `${directory}/namesrv.properties`,
});
const keys = {
  bindAddress,
  controllerDLegerSelfId: `n${index}`,
  controllerDLegerPeers: controllers.map((address, at) => `n${at}-${address}`).join(';'),
  controllerStorePath: `${directory}/controller`,
  configStorePath: `${directory}/controller.properties`,
};
const controller = new Controller(host, keys, raftConsensus(host, keys));
const broker = new Broker(
  host,
  {
    // Brokers with the same name are replicas of each other.
    brokerName: 'broker-a',
    bindAddress,
    brokerIP1: '127.0.0.1',
    // A broker also listens two ports below its listenPort, and one above.
    listenPort: port + 4,
    storePathRootDir: `${directory}/broker`,
    namesrvAddr: nameServers.join(';'),
    enableControllerMode: true,
    controllerAddr: controllers.join(';'),
  },
  capabilities,
);
broker.onRoleChange(({ role, epoch }) => console.log(`${role} in epoch ${epoch}`));

// The broker stops first, so that a master can hand over its role while this node's controller still votes.
const stop = await startAll([nameServer, controller, broker]);
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void stop());
