import type { HaStatus } from '@batonmq/admin/internals';
import { ClientError } from '@batonmq/admin';
import { clusterQuery } from '../cli/cluster-query';
import { brokerSelectorOf, text, integer } from '../cli/flags';
import { table, timeText, type View } from '../output/view';

const interval = integer('-i, --interval <seconds>', 'repeat at this interval');

export const haStatus = clusterQuery({
  flags: {
    cluster: text('-c, --clusterName <name>', 'the masters of a cluster'),
    broker: text('-b, --brokerAddr <address>', 'one broker, master or slave'),
    interval,
  },
  async run({ admin }, { cluster, broker }): Promise<View> {
    const locations = await admin.brokers.masters(brokerSelectorOf({ brokerAddr: broker, clusterName: cluster }));
    const all = await Promise.all(
      locations.map(async ({ address }) => ({ address, status: await admin.brokers.haStatus(address) })),
    );
    return { json: all, lines: all.flatMap(({ address, status }) => linesOf(address, status)) };
  },
});

const kib = (bytes: number): string => (bytes / 1024).toFixed(2);

function linesOf(address: string, status: HaStatus): string[] {
  const { haClientRuntimeInfo: slave } = status;
  if (!status.master && slave !== undefined) {
    return [
      '',
      `#MasterAddr\t${slave.masterAddr ?? 'null'}`,
      `#CommitLogMaxOffset\t${slave.maxOffset}`,
      `#TransferSpeed(KB/s)\t${kib(slave.transferredByteInSecond)}`,
      `#LastReadTime\t${timeText(slave.lastReadTimestamp)}`,
      `#LastWriteTime\t${timeText(slave.lastWriteTimestamp)}`,
      `#MasterFlushOffset\t${slave.masterFlushOffset}`,
    ];
  }
  const slaves = status.haConnectionInfo ?? [];
  return [
    '',
    `#MasterAddr\t${address}`,
    `#MasterCommitLogMaxOffset\t${status.masterCommitLogMaxOffset}`,
    `#SlaveNum\t${slaves.length}`,
    `#InSyncSlaveNum\t${status.inSyncSlaveNums}`,
    ...table(slaves, {
      '#SlaveAddr': ({ addr }) => addr,
      '#SlaveAckOffset': ({ slaveAckOffset }) => slaveAckOffset,
      '#Diff': ({ diff }) => diff,
      '#TransferSpeed(KB/s)': ({ transferredByteInSecond }) => kib(transferredByteInSecond),
      '#Status': ({ inSync }) => (inSync ? 'OK' : 'Fall Behind'),
      '#TransferFromWhere': ({ transferFromWhere }) => transferFromWhere,
    }).lines,
  ];
}

export const getBrokerEpoch = clusterQuery({
  flags: {
    cluster: text('-c, --clusterName <name>', 'the brokers of a cluster'),
    brokerName: text('-b, --brokerName <name>', 'one replica group'),
    interval,
  },
  async run({ admin }, { cluster, brokerName }): Promise<View> {
    if (cluster === undefined && brokerName === undefined) {
      throw new ClientError('BAD_OPTION', 'either -b, --brokerName or -c, --clusterName is needed');
    }
    const locations = await admin.brokers.find({ cluster, brokerName });
    const all = await Promise.all(
      locations.map(async ({ address }) => ({ address, ...(await admin.brokers.epochs(address)) })),
    );
    const lines = all.flatMap(({ address, clusterName, brokerName: name, brokerId, epochList, maxOffset }) => [
      '',
      `#clusterName\t${clusterName}`,
      `#brokerName\t${name}`,
      `#brokerAddr\t${address}`,
      `#brokerId\t${brokerId}`,
      ...epochList.map(({ epoch, startOffset, endOffset }, index) => {
        const end = index === epochList.length - 1 ? maxOffset : endOffset;
        return `#Epoch: EpochEntry{epoch=${epoch}, startOffset=${startOffset}, endOffset=${end}}`;
      }),
    ]);
    return { json: all, lines };
  },
});
