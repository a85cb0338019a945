import type { Scope } from '@batonmq/host';
import { ReplicationService, type HaOptions } from '../../src';
import { EpochFile } from '../../src/epochs/epoch-file';
import { encodeHandshakeResponse, encodePacketHeader } from '../../src/wire/ha-codec';
import { OPTIONS } from '../world/group';
import { brokerMachine } from './broker-machine';
import { stubLog } from './stub-log';
import { stubNetwork } from './stub-network';
import { OWN_ID, masterIs, stubRemoting } from './stub-remoting';

export const LOG_END = 100;
export const CONFIRMED = 60;
export const EPOCH = 3;
/** Long enough for the simulated disk to sync. */
export const DISK_MS = 100;
export const AS_MASTER = masterIs(OWN_ID, EPOCH);
export const AS_SLAVE = masterIs(1, EPOCH);

/** The `ReplicationService` of a restarted broker, whose log was written in epoch 1. */
export function newService(assignment = AS_SLAVE, changes: Partial<HaOptions> = {}) {
  const broker = brokerMachine();
  const { host, world, settle } = broker;
  const stubs = stubRemoting(assignment);
  const network = stubNetwork(host.network);
  const log = stubLog(LOG_END, CONFIRMED);
  const listener = {
    becomeMaster: async () => {},
    becomeSlave: async () => {},
    beforeTransfer: jest.fn(async (_address: string, _epoch: number, _accepted: Scope) => {}),
    historyId: () => 'ours',
    startOver: jest.fn(),
  };
  const storedEpochs = new EpochFile(host, OPTIONS.storePathEpochFile);
  storedEpochs.append(1, 0);
  host.files.replace(OPTIONS.storePathBrokerIdentity, `DefaultCluster#broker-a#${OWN_ID}`);

  const options = { ...OPTIONS, brokerAddr: 'broker-2:10911', haServerAddr: 'broker-2:10912', ...changes };
  const service = new ReplicationService({ ...host, network }, options, log, stubs.remoting, listener);
  return {
    ...broker,
    ...stubs,
    network,
    log,
    listener,
    storedEpochs,
    service,
    async start(): Promise<void> {
      await service.start();
      await world.run(DISK_MS);
    },
    /** The master, whose log and epoch 1 end at `commonEnd`, responds to the handshake and sends a heartbeat. */
    async handshake(commonEnd = LOG_END): Promise<void> {
      const connection = network.outgoing.at(-1)!;
      const epochs = [
        { epoch: 1, startOffset: 0 },
        { epoch: EPOCH, startOffset: commonEnd },
      ];
      connection.deliver(encodeHandshakeResponse({ maxOffset: commonEnd, lastEpoch: EPOCH, epochs }));
      await settle();
      connection.deliver(
        encodePacketHeader({
          bodyBytes: 0,
          offset: commonEnd,
          epoch: EPOCH,
          epochStart: commonEnd,
          confirmOffset: commonEnd,
        }),
      );
    },
  };
}

export async function runningService(assignment = AS_SLAVE, changes: Partial<HaOptions> = {}) {
  const created = newService(assignment, changes);
  await created.start();
  return created;
}
