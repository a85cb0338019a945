import { consensusConformance, type ConsensusFixture } from '@batonmq/controller/conformance';
import { EtcdError, etcdConsensus, type EtcdClient } from '@batonmq/controller-etcd';
import type { EtcdConsensus } from '@batonmq/controller-etcd/internals';
import { nodeHost, silentLog } from '@batonmq/host';
import { freePorts } from 'batonmq';
import { eventually } from '../../harness/deadline';
import { EtcdCluster } from '../../harness/etcd-cluster';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { interopSuite } from '../../harness/jest/interop-suite';

const SNAPSHOT_EVERY = 20;

/** Fails every request while `isCut` holds. */
function cuttable(client: EtcdClient, isCut: () => boolean): EtcdClient {
  const call = <T>(work: () => Promise<T>): Promise<T> =>
    isCut() ? Promise.reject(new EtcdError('ETCD_UNAVAILABLE', 'isolated')) : work();
  return {
    start: () => client.start(),
    stop: () => client.stop(),
    transact: (transaction) => call(() => client.transact(transaction)),
    grantLease: (ttlSeconds) => call(() => client.grantLease(ttlSeconds)),
    renewLease: (id) => call(() => client.renewLease(id)),
    revokeLease: (id) => call(() => client.revokeLease(id)),
  };
}

interopSuite('Consensus on a real etcd', ['etcd', 'etcdctl'], () => {
  let directory: string;
  let etcd: EtcdCluster;
  let groups = 0;

  beforeAll(async () => {
    directory = await temporaryDirectory('etcd');
    // The smallest limit that docs/deployment/etcd.md allows.
    etcd = await EtcdCluster.start(directory, { flags: ['--max-request-bytes=524288'] });
  });
  afterAll(async () => {
    await etcd.stop();
    await removeTemporaryDirectory(directory);
  });

  consensusConformance(it, async (): Promise<ConsensusFixture> => {
    const keys = {
      ...etcd.keys,
      controllerDLegerGroup: `group${groups++}`,
      controllerDLegerPeers: (await freePorts(3)).map((port, at) => `n${at}-127.0.0.1:${port}`).join(';'),
      controllerStorePath: directory,
    };
    const running = new Map<string, EtcdConsensus>();
    let isolated: string | undefined;
    return {
      commandsPerSnapshot: SNAPSHOT_EVERY,
      create(id, state) {
        const isCut = (): boolean => isolated === id || running.get(id) !== consensus;
        const options = {
          snapshotEveryEntries: SNAPSHOT_EVERY,
          client: (client: EtcdClient) => cuttable(client, isCut),
        };
        const factory = etcdConsensus(nodeHost(silentLog), { ...keys, controllerDLegerSelfId: id }, options);
        const consensus = factory(state) as EtcdConsensus;
        running.set(id, consensus);
        return consensus;
      },
      kill(id) {
        const consensus = running.get(id);
        // From here on it cannot reach etcd, so its lease is not revoked.
        running.delete(id);
        void consensus?.stop();
      },
      isolate: (id) => {
        isolated = id;
      },
      heal: () => {
        isolated = undefined;
      },
      until: async (what, condition) => void (await eventually(30_000, what, condition, 10)),
    };
  });
});
