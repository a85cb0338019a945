import { Scope } from '@batonmq/host';
import { EpochFile } from '../../src/epochs/epoch-file';
import { HaServer, type HaServerOptions } from '../../src/replication/ha-server';
import type { ProbeResult } from '../../src/replication/replica-probe';
import {
  encodeHandshake,
  encodeLinkProof,
  encodeReport,
  type Handshake,
  type HandshakeResponse,
  type PacketHeader,
} from '../../src/wire/ha-codec';
import { MasterMessageReader } from '../../src/wire/master-message-reader';
import { OPTIONS } from '../world/group';
import { brokerMachine } from './broker-machine';
import { stubLog } from './stub-log';
import { stubNetwork, type StubConnection } from './stub-network';

export const LOG_END = 100;
export const CONFIRMED = 60;
export const HANDSHAKE = { brokerId: 2, syncFromLastFile: false, asyncLearner: false };

/** Decodes what the master has written so far. */
export function sentTo(connection: StubConnection) {
  const responses: HandshakeResponse[] = [];
  const packets: PacketHeader[] = [];
  const reader = new MasterMessageReader({
    response: (response) => void responses.push(response),
    packet: (header) => void packets.push(header),
    body: () => {},
  });
  reader.push(Buffer.concat(connection.written));
  return { responses, packets };
}

/** The `HaServer` of the master of epoch 1. The test acts as its slaves. */
export async function serverWith(changes: Partial<HaServerOptions> = {}, log = stubLog(LOG_END, CONFIRMED)) {
  const broker = brokerMachine();
  const { host } = broker;
  const network = stubNetwork(host.network);
  const epochs = new EpochFile(host, '/store/epochs');
  epochs.append(1, 0);
  const probe = jest.fn(async (_id: number, _proof: number): Promise<ProbeResult> => 'shown');
  const watcher = {
    connected: jest.fn(),
    sent: jest.fn(),
    reported: jest.fn(() => true),
    closed: jest.fn(),
    isNeeded: () => true,
  };
  const server = new HaServer({ ...host, network }, { ...OPTIONS, ...changes }, log, epochs, probe);
  await server.start();

  let role: Scope | undefined;
  const beginRole = (resumedAt?: number): void => {
    role?.end();
    role = new Scope(host, 'master');
    server.serve(role, watcher, log.maxOffset(), resumedAt);
  };
  beginRole();

  const claim = (handshake: Partial<Handshake> = {}): StubConnection => {
    const connection = network.incoming();
    connection.deliver(encodeHandshake({ ...HANDSHAKE, ...handshake }));
    return connection;
  };
  const echoLastProof = (connection: StubConnection): void =>
    connection.deliver(encodeLinkProof(probe.mock.lastCall![1]));
  return {
    ...broker,
    network,
    log,
    epochs,
    probe,
    watcher,
    server,
    beginRole,
    endRole: () => role?.end(),
    /** A peer connects and claims an id. */
    claim,
    echoLastProof,
    /** A slave connects, proves its id, and reports that its log ends at `offset`. */
    join(offset: number, handshake: Partial<Handshake> = {}): StubConnection {
      const connection = claim(handshake);
      echoLastProof(connection);
      connection.deliver(encodeReport(offset));
      return connection;
    },
  };
}
