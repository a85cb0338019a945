import { silentLog, nodeHost, type Connection, type ConnectionHandlers, type Network } from '@batonmq/host';
import { ClassicServer } from '../src/classic/classic-server';
import { HaServer } from '../src/replication/ha-server';
import { encodeHandshake, encodeLinkProof, encodeReport } from '../src/wire/ha-codec';
import { OPTIONS } from './world/group';

const HANDSHAKE = encodeHandshake({ brokerId: 2, syncFromLastFile: false, asyncLearner: false });

/** A port on which everything happens in one tick: no timer fires, no probe ends and no close is reported. */
function scriptedPort(hasUsers = true) {
  let accept: (connection: Connection) => void;
  const identified: string[] = [];
  const network = {
    listen: async (_: unknown, onConnection: typeof accept) => {
      accept = onConnection;
    },
    hasAccessControl: hasUsers,
    identifyConnection: (remote: string) => identified.push(remote),
  } as unknown as Network;
  const connect = (remote: string) => {
    let handlers: ConnectionHandlers;
    const connection = {
      remote,
      closed: false,
      receive: (given: ConnectionHandlers) => {
        handlers = given;
      },
      write: () => {},
      destroy: (): void => {
        connection.closed = true;
      },
      send: (bytes: Buffer) => handlers.data(bytes),
    };
    accept(connection as unknown as Connection);
    return connection;
  };
  const timers = { after: () => () => {}, every: () => () => {} } as never;
  return { host: { ...nodeHost(silentLog), network, timers }, connect, identified };
}

async function master(hasUsers?: boolean) {
  const port = scriptedPort(hasUsers);
  const proofs: Buffer[] = [];
  const server = new HaServer(
    port.host,
    OPTIONS,
    { minOffset: () => -1 } as never,
    { entries: [] } as never,
    (_, proof) => {
      proofs.push(encodeLinkProof(proof));
      return new Promise(() => {});
    },
  );
  await server.start();
  server.serve({ onEnd: () => {} } as never, { connected: () => {} } as never, 0, undefined);
  const claim = (remote: string) => {
    const connection = port.connect(remote);
    connection.send(HANDSHAKE);
    return connection;
  };
  return { ...port, server, proofs, claim };
}

it.each([
  ['proofs', encodeLinkProof(1)],
  ['reports', encodeReport(1)],
  ['handshakes', HANDSHAKE],
])('limits the %s of an unverified connection', async (_, message) => {
  const forged = (await master()).claim('10.1.0.66:1');
  expect(() => {
    for (let count = 0; count < 2000; count++) forged.send(message);
  }).toThrow('before its identity was verified');
});

it('admits a slave that first echoes the proofs of many forged connections, and then has no limit', async () => {
  const { claim, proofs, server } = await master();
  for (let port = 1; port <= 3000; port++) claim(`10.1.0.66:${port}`);
  const slave = claim('10.1.0.2:1');
  for (let port = 3001; port <= 6000; port++) claim(`10.1.0.66:${port}`);
  slave.send(Buffer.concat(proofs));
  slave.send(Buffer.concat(proofs));
  expect(server.slaves).toMatchObject([{ remote: slave.remote, closed: false }]);
});

it('keeps 100 of the connections that arrive in one tick', async () => {
  const { connect } = await master();
  const all = Array.from({ length: 300 }, (_, index) => connect(`10.1.0.66:${index + 1}`));
  expect(all.filter(({ closed }) => !closed).length).toBe(100);
});

it.each([true, false])('identifies a verified slave if there are users (%s)', async (hasUsers) => {
  const { claim, proofs, identified } = await master(hasUsers);
  claim('10.1.0.66:1');
  claim('10.1.0.2:1').send(Buffer.concat(proofs));
  expect(identified).toEqual(hasUsers ? ['10.1.0.2:1'] : []);
});

it('a classic master identifies trusted connections and destroys others', async () => {
  const { host, connect, identified } = scriptedPort();
  const server = new ClassicServer(
    host,
    OPTIONS,
    { maxOffset: () => 0 } as never,
    () => {},
    () => true,
  );
  server.isTrusted = (remote) => remote === '10.1.0.2:1';
  await server.start();
  expect([connect('10.1.0.66:1').closed, connect('10.1.0.2:1').closed]).toEqual([true, false]);
  expect(identified).toEqual(['10.1.0.2:1']);
});
