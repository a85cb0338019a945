// Starts the three deployments and uses them, from the installed packages alone.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Consumer, Producer } from '@batonmq/client';
import { nodeHost, silentLog } from '@batonmq/host';
import { RemotingClient, RequestCode } from '@batonmq/remoting';
import { HOW_MANY, brokerWithHeadcount } from './broker.mjs';
import { controllerAlone } from './controller.cjs';
import { nameServerWithController } from './name-server.mjs';

/** Finds a free port whose two predecessors are also free, for the broker's fast port. */
async function freePort() {
  const server = createServer();
  await new Promise((resolve) => server.listen(0, '127.0.0.1', () => resolve(undefined)));
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address());
  await new Promise((resolve) => server.close(resolve));
  return port;
}

const host = nodeHost(silentLog);
const directory = mkdtempSync(join(tmpdir(), 'batonmq-sample-apps-'));
const client = new RemotingClient(host);
const invoke = (address, code) => client.invoke(address, { code }, 60_000);
const stops = [() => client.stop()];
try {
  const controllerPort = await freePort();
  const names = await nameServerWithController(host, directory, controllerPort);
  stops.push(names.stop);

  const alone = await controllerAlone(host, join(directory, 'alone'), await freePort());
  stops.push(alone.stop);
  assert.equal((await invoke(alone.address, RequestCode.CONTROLLER_GET_METADATA_INFO)).code, 0);

  const broker = await brokerWithHeadcount(host, {
    brokerName: 'broker-a',
    brokerClusterName: 'DefaultCluster',
    brokerIP1: '127.0.0.1',
    bindAddress: '127.0.0.1',
    listenPort: String(await freePort()),
    namesrvAddr: names.address,
    enableControllerMode: 'true',
    controllerAddr: `127.0.0.1:${controllerPort}`,
    storePathRootDir: join(directory, 'store'),
    headcountFrom: '1000',
  });
  stops.push(broker.stop);
  assert.ok(Number((await invoke(broker.address, HOW_MANY)).remark) > 1000);

  const producer = new Producer({ nameServers: names.address });
  stops.push(() => producer.stop());
  for (let tries = 0; ; tries++) {
    const sent = await producer.send({ topic: 'Greetings', body: 'hello' }).catch((error) => error);
    if (!(sent instanceof Error)) break;
    if (tries === 100) throw sent; // the controller has not elected it yet
  }
  const got = await new Promise((resolve) => {
    const consumer = new Consumer({ nameServers: names.address, group: 'g', topic: 'Greetings' }, ({ body }) =>
      resolve(`${body}`),
    );
    stops.push(() => consumer.stop());
    void consumer.start();
  });
  assert.equal(got, 'hello');
  console.log('three deployments started and used');
} finally {
  for (const stop of stops.reverse()) await stop();
  rmSync(directory, { recursive: true, force: true });
}
process.exit(0);
