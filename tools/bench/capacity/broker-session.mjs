// A broker's real session with the controllers, without a store or replication, so that one process can run a thousand.
import { createRequire } from 'node:module';
import { createConnection } from 'node:net';

const require = createRequire(import.meta.url);
const { ControllerSession } = require('../../../packages/broker-ha/dist/controller/controller-session.js');
const { brokerConfig, defaultsOf } = require('../../../packages/config/dist/index.js');
const { nodeHost, parseAddress, silentLog } = require('../../../packages/host/dist/index.js');
const { RemotingClient } = require('../../../packages/remoting/dist/index.js');
const { World } = require('../../../packages/simulator/dist/index.js');

const base = nodeHost(silentLog);
const defaults = defaultsOf(brokerConfig, base.machine);
/** Identity files stay in memory. */
const { files } = new World({ seed: 1 }).machine('disk').boot();

/** Like the watchdog thread, it has its own connection to each controller. */
function watchdog({ periodMs }) {
  const sockets = new Map();
  let frame;
  const timer = setInterval(() => sockets.forEach((socket) => socket.write(frame)), periodMs);
  return {
    setHeartbeat(bytes, addresses) {
      frame = bytes;
      for (const address of addresses.filter((one) => !sockets.has(one))) {
        const socket = createConnection({ ...parseAddress(address), noDelay: true });
        sockets.set(address, socket.on('error', () => sockets.delete(address)).resume());
      }
    },
    stop() {
      clearInterval(timer);
      sockets.forEach((socket) => socket.destroy());
    },
  };
}

export class BrokerSession {
  /** The latest role assignment. */
  role;
  #client = new RemotingClient(base);

  /** @param address a loopback address at which nothing listens  @param keys broker keys */
  constructor(brokerName, address, keys) {
    const options = {
      ...defaults,
      ...keys,
      brokerName,
      brokerAddr: address,
      haServerAddr: address,
      storePathBrokerIdentity: `/${address}/identity`,
      watchdogProbeFile: 'unused',
    };
    this.session = new ControllerSession({ ...base, files, watchdog }, options, this.#client, {
      heartbeatFields: () => ({ epoch: this.role?.epoch ?? 0, assignedEpoch: 0, maxOffset: 0, confirmOffset: 0 }),
      assignment: (role) => {
        this.role = role;
      },
      hasRole: () => this.role?.masterId !== undefined,
      isMaster: () => this.isMaster,
      identified() {},
      followLastMaster() {},
    });
    this.session.start();
  }

  get isMaster() {
    return this.role?.masterId === this.session.brokerId;
  }

  stop() {
    this.session.stop();
    return this.#client.stop();
  }
}
