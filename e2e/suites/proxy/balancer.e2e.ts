// Runs deploy/haproxy/haproxy.cfg in front of three scripted proxies. Only its addresses are changed.
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { eventually } from '../../harness/deadline';
import { freePorts } from '../../harness/free-ports';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { TestProcess } from '../../harness/test-process';
import { interopSuite } from '../../harness/jest/interop-suite';

const FILE = join(__dirname, '../../../deploy/haproxy/haproxy.cfg');
const LIMIT_MS = 15_000;
const UNREADY = 'no master has answered for 20 s';
const CUT_OFF = 'cut off: no master has answered for 25 s';
/** Each of the file's two sections checks a proxy once a round. */
const CHECKS_PER_ROUND = 2;
/** More than the five rounds in which HAProxy counts a change, and the two in which it then acts. */
const SETTLING_ROUNDS = 9;

class ScriptedProxy {
  unreadyReason: string | undefined;
  isFrozen = false;
  checks = 0;
  readonly clients = new Set<Socket>();
  private readonly clientPort = createServer((socket) => {
    this.clients.add(socket);
    socket.on('error', () => {}).on('close', () => this.clients.delete(socket));
    socket.resume();
  });
  private readonly operatorPort = createHttpServer(({ url }, response) => {
    this.checks += 1;
    const reason = url === '/healthz' ? undefined : this.unreadyReason;
    if (!this.isFrozen) response.writeHead(reason === undefined ? 200 : 503).end(reason ?? 'yes');
  });

  /** Listens on `port` for clients, and on the next one for checks. */
  async start(port: number): Promise<void> {
    await once(this.clientPort.listen(port, '127.0.0.1'), 'listening');
    await once(this.operatorPort.listen(port + 1, '127.0.0.1'), 'listening');
  }

  stop(): void {
    this.clientPort.close();
    this.operatorPort.close();
  }
}

interopSuite('HAProxy with our file', ['haproxy'], () => {
  let directory: string;
  let port: number;
  let haproxy: TestProcess;
  let proxies: [ScriptedProxy, ScriptedProxy, ScriptedProxy];
  let disconnections: number;
  const sockets = new Set<Socket>();

  /** Connects a client, which reconnects whenever it is disconnected. */
  function addClient(): void {
    const socket = connect(port, '127.0.0.1').on('error', () => {});
    sockets.add(socket.resume());
    socket.on('close', () => {
      if (!sockets.delete(socket)) return;
      disconnections += 1;
      addClient();
    });
  }

  async function passRounds(rounds: number): Promise<void> {
    const [, , witness] = proxies;
    const wanted = witness.checks + rounds * CHECKS_PER_ROUND;
    await eventually(LIMIT_MS, `${rounds} rounds of checks`, () => witness.checks >= wanted);
  }

  function clientsAre(...counts: number[]): Promise<boolean> {
    const isSo = (): boolean => proxies.every(({ clients }, index) => clients.size === counts[index]);
    return eventually(LIMIT_MS, `the proxies have ${counts.join(', ')} clients`, isSo);
  }

  async function changeInTurn(reason: string | undefined): Promise<void> {
    for (const proxy of proxies) {
      proxy.unreadyReason = reason;
      await passRounds(1);
    }
  }

  async function cutOffAll(): Promise<void> {
    await changeInTurn(UNREADY);
    await passRounds(2);
    await changeInTurn(CUT_OFF);
    await passRounds(2);
  }

  beforeEach(async () => {
    directory = await temporaryDirectory('balancer');
    port = await freePorts(8);
    proxies = [new ScriptedProxy(), new ScriptedProxy(), new ScriptedProxy()];
    let text = readFileSync(FILE, 'utf8').replace('bind :8080', `bind 127.0.0.1:${port}`);
    for (const [index, proxy] of proxies.entries()) {
      const own = port + 2 * (index + 1);
      await proxy.start(own);
      text = text.replaceAll(`10.0.${index + 1}.2:8080`, `127.0.0.1:${own} port ${own + 1}`);
    }
    writeFileSync(join(directory, 'haproxy.cfg'), text.replace('global', 'global\n  nbthread 1'));
    haproxy = new TestProcess(['haproxy', '-db', '-f', join(directory, 'haproxy.cfg')]);
    await passRounds(2);

    disconnections = 0;
    for (let count = 0; count < 6; count++) addClient();
    await clientsAre(2, 2, 2);
  });

  afterEach(async () => {
    for (const socket of sockets) socket.destroy();
    sockets.clear();
    await haproxy.kill();
    for (const proxy of proxies) proxy.stop();
    await removeTemporaryDirectory(directory);
  });

  it('moves only the clients of a proxy that is cut off', async () => {
    proxies[0].unreadyReason = CUT_OFF;
    await clientsAre(0, 3, 3);
    await passRounds(3);
    expect(disconnections).toBe(2);
  });

  it('disconnects no client when all proxies lose and find their masters, and accepts new ones', async () => {
    await cutOffAll();
    for (let count = 0; count < 3; count++) addClient();
    await clientsAre(3, 3, 3);
    await changeInTurn(undefined);
    await passRounds(SETTLING_ROUNDS);
    expect(disconnections).toBe(0);
  });

  it('leaves a frozen proxy while none is ready, and an unready one when another recovers', async () => {
    await cutOffAll();
    proxies[0].isFrozen = true;
    await clientsAre(0, 3, 3);
    proxies[2].unreadyReason = undefined;
    await clientsAre(0, 0, 6);
  });

  it('does not move clients a second time when the last ready proxy is cut off too', async () => {
    proxies[0].unreadyReason = CUT_OFF;
    await clientsAre(0, 3, 3);
    for (const reason of [UNREADY, CUT_OFF]) {
      for (const proxy of proxies.slice(1)) proxy.unreadyReason = reason;
      await passRounds(4);
    }
    expect(disconnections).toBe(2);
  });

  it('lets a stopping proxy drain its connections, also while another is cut off', async () => {
    proxies[0].unreadyReason = 'starting';
    proxies[1].unreadyReason = CUT_OFF;
    await passRounds(SETTLING_ROUNDS);
    expect(disconnections).toBe(2);
  });
});
