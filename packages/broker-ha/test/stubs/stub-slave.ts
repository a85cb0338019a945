import type { Scope } from '@batonmq/host';
import type { PollExtensions } from '../../src/controller/controller-session';
import { EpochFile } from '../../src/epochs/epoch-file';
import type { HaOptions } from '../../src/options';
import { HaClient } from '../../src/replication/ha-client';
import type { HaInfo } from '../../src/replication/master-queries';
import { encodeHandshakeResponse, encodePacketHeader, type PacketHeader } from '../../src/wire/ha-codec';
import { readInt64 } from '../../src/wire/int64';
import { OPTIONS } from '../world/group';
import { brokerMachine } from './broker-machine';
import { FILE_SIZE, stubLog } from './stub-log';
import { stubNetwork } from './stub-network';

export const LOG_END = 100;
export const CONFIRMED = 60;
export const MASTER_END = 200;
export const MASTER = { id: 1, address: 'master:10911', epoch: 3 };
export const HA_INFO: HaInfo = {
  haAddress: 'master:10912',
  sendsHeldLog: true,
  commitLogFileSize: FILE_SIZE,
  logStart: 0,
  historyId: 'ours',
};

function clientPorts() {
  return {
    fetchHaInfo: jest.fn(async (): Promise<HaInfo | undefined> => HA_INFO),
    fetchChecksum: jest.fn(async (_address: string, offset: number): Promise<number | undefined> => offset),
    securityFor: jest.fn(async () => ({})),
    onLost: jest.fn(),
    recordTruncation: jest.fn(),
    extensions: jest.fn((): PollExtensions => ({ comparesLogs: true })),
    refreshExtensions: jest.fn(async () => {}),
    isDiskHung: jest.fn(() => false),
    onCaughtUp: jest.fn(),
    beforeTransfer: jest.fn(async (_address: string, _epoch: number, _accepted: Scope) => {}),
    isComplete: jest.fn((_uncopiedBytes: number) => true),
    historyId: () => 'ours',
    mayBeMember: jest.fn(() => false),
    startOver: jest.fn(),
  };
}

/** The `HaClient` of broker 2, whose log was written in epoch 1. The test acts as its master. */
export function slaveWith(changes: Partial<HaOptions> = {}, log = stubLog(LOG_END, CONFIRMED)) {
  const broker = brokerMachine();
  const { host, settle } = broker;
  const network = stubNetwork(host.network);
  const ports = { ...clientPorts(), guaranteedEnd: () => log.confirmedEnd() };
  const epochs = new EpochFile(host, '/store/epochs');
  if (log.maxOffset() > 0) epochs.append(1, 0);
  const client = new HaClient({ ...host, network }, { ...OPTIONS, ...changes }, log, epochs, () => 2, ports);

  const connection = () => network.outgoing.at(-1)!;
  const follow = async (master = MASTER): Promise<void> => {
    client.follow(master);
    await settle();
  };
  return {
    ...broker,
    network,
    log,
    epochs,
    ports,
    client,
    connection,
    follow,
    /** Follows a master in whose log epoch 1 ends at `commonEnd`. */
    async handshake(commonEnd = LOG_END, lastEpoch = MASTER.epoch): Promise<void> {
      await follow();
      const masterEpochs = [
        { epoch: 1, startOffset: 0 },
        { epoch: lastEpoch, startOffset: commonEnd },
      ];
      connection().deliver(encodeHandshakeResponse({ maxOffset: MASTER_END, lastEpoch, epochs: masterEpochs }));
      await settle();
    },
    /** The master sends a packet; by default a heartbeat at the end of the slave's log. */
    packet(fields: Partial<PacketHeader> = {}): void {
      const header = {
        bodyBytes: 0,
        offset: log.maxOffset(),
        epoch: MASTER.epoch,
        epochStart: LOG_END,
        confirmOffset: CONFIRMED,
        ...fields,
      };
      connection().deliver(Buffer.concat([encodePacketHeader(header), Buffer.alloc(header.bodyBytes)]));
    },
    /** The offsets that the slave has acknowledged on its last connection. */
    reports(): number[] {
      const afterHandshake = connection().written.slice(1);
      return afterHandshake.map((bytes) => readInt64(bytes, 4));
    },
  };
}
