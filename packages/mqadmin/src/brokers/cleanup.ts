import { ClientError } from '@batonmq/admin';
import { brokerWait } from '../cli/broker-wait';
import { clusterChange } from '../cli/cluster-change';
import { refuseBrokerWithCluster, requiredText, requiredInteger, text } from '../cli/flags';
import { subcommand, type Context, type Subcommand } from '../cli/subcommand';
import { forEachBroker } from './for-each-broker';

/** As in RocketMQ, these commands use `--cluster` and default to all brokers. */
const where = {
  brokerAddr: text('-b, --brokerAddr <address>', 'one broker, host:port'),
  cluster: text('-c, --cluster <name>', 'the brokers of a cluster (default: of all)'),
};

const allClusters = async ({ admin }: Context): Promise<string[]> => [...(await admin.clusterInfo()).clusters.keys()];

const cleaning = (
  what: string,
  act: (admin: Context['admin'], address: string) => Promise<void>,
): Subcommand<typeof where> =>
  clusterChange({
    destructive: true,
    isPerBroker: true,
    flags: where,
    checkOptions: ({ brokerAddr, cluster }) => refuseBrokerWithCluster(brokerAddr, cluster),
    defaultClusters: allClusters,
    async run({ admin, confirmAction }, { brokerAddr, cluster }) {
      const locations = await admin.brokers.find({ address: brokerAddr, cluster });
      await confirmAction(`${what} at ${locations.map(({ address }) => address).join(', ')}`);
      return forEachBroker(
        locations,
        ({ address }) => act(admin, address),
        (address) => `success, ${address}`,
      );
    },
  });

export const cleanExpiredCQ = cleaning('delete consume queues whose messages have expired', (admin, address) =>
  admin.brokers.cleanExpiredQueues(address),
);
export const cleanUnusedTopic = cleaning('delete queues of topics that do not exist any more', (admin, address) =>
  admin.brokers.cleanUnusedTopics(address),
);
export const deleteExpiredCommitLog = cleaning('delete commit logs older than fileReservedTime', (admin, address) =>
  admin.brokers.deleteExpiredCommitLog(address),
);

export const resetMasterFlushOffset = subcommand({
  destructive: true,
  flags: {
    brokerAddr: requiredText('-b, --brokerAddr <address>', 'a slave'),
    offset: requiredInteger('-o, --offset <offset>', 'the master flush offset to record'),
  },
  async run(context, { brokerAddr, offset }) {
    const { admin, confirmAction } = context;
    await brokerWait(context).forAddress(brokerAddr);
    await confirmAction(`set the master flush offset of ${brokerAddr} to ${offset}`);
    await admin.brokers.resetMasterFlushOffset(brokerAddr, offset);
    return { json: { brokerAddr, offset }, lines: [`reset master flush offset to ${offset} success`] };
  },
});

export const setCommitLogReadAheadMode = clusterChange({
  isPerBroker: true,
  defaultClusters: allClusters,
  flags: {
    brokerAddr: where.brokerAddr,
    cluster: text('-c, --clusterName <name>', 'the brokers of a cluster'),
    mode: requiredText('-m, --commitLogReadAheadMode <0|1>', '0 read ahead, 1 do not'),
  },
  checkOptions: ({ brokerAddr, cluster }) => refuseBrokerWithCluster(brokerAddr, cluster),
  async run({ admin }, { brokerAddr, cluster, mode }) {
    if (mode !== '0' && mode !== '1') throw new ClientError('BAD_OPTION', `the mode is 0 or 1, not ${mode}`);
    return forEachBroker(
      await admin.brokers.find({ address: brokerAddr, cluster }),
      ({ address }) => admin.brokers.setReadAhead(address, mode),
      (address) => `set read-ahead mode ${mode} success, ${address}`,
    );
  },
});
