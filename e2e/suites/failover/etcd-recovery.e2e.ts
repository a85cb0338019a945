import { generateKeyPairSync } from 'node:crypto';
import { cpSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { etcdConsensus, type EtcdClient } from '@batonmq/controller-etcd';
import { nodeHost, silentLog } from '@batonmq/host';
import { eventually } from '../../harness/deadline';
import { EtcdCluster } from '../../harness/etcd-cluster';
import { ControlledGroup, withEtcd } from './support/etcd-deployment';
import { openChannels } from './support/grpc-channels';
import { inDeployment } from '../../harness/ready-deployment';
import { allowErrorLogs } from '../../harness/jest/error-logs';
import { interopSuite } from '../../harness/jest/interop-suite';

const LIMIT_MS = 60_000;
const READ = { success: [{ kind: 'get', key: 'any' }] } as const;

/** The started client of a controller that is itself not running. */
async function clientOf(etcd: EtcdCluster, password: string): Promise<EtcdClient> {
  const keys = {
    ...etcd.keys,
    controllerDLegerPeers: 'n0-127.0.0.1:1',
    controllerDLegerSelfId: 'n0',
    controllerEtcdUsername: 'root',
    controllerEtcdPassword: password,
    controllerEtcdLeaseSecs: 60,
    controllerEtcdRequestTimeoutMs: 30_000,
  };
  let client!: EtcdClient;
  const state = { apply: (data: Buffer) => data, snapshot: () => Buffer.alloc(0), restore: () => {} };
  etcdConsensus(nodeHost(silentLog), keys, {
    client: (configured) => {
      client = configured;
      return configured;
    },
  })(state);
  await client.start();
  return client;
}

interopSuite('controllers on etcd recover', ['etcd', 'etcdctl'], () => {
  it(
    'from expired and outdated tokens, and leak nothing with a wrong password',
    inDeployment(async (_, directory) => {
      const key = join(directory, 'jwt.key');
      const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
      writeFileSync(key, privateKey.export({ type: 'pkcs1', format: 'pem' }));
      const flags = [`--auth-token=jwt,priv-key=${key},sign-method=RS256,ttl=5s`, '--bcrypt-cost=4'];
      const etcd = await EtcdCluster.start(join(directory, 'etcd'), { flags });
      const [client, mistaken] = await Promise.all([clientOf(etcd, 'root'), clientOf(etcd, 'wrong')]);
      try {
        await etcd.ctl('user', 'add', 'root:root');
        await etcd.ctl('user', 'grant-role', 'root', 'root');
        await etcd.ctl('auth', 'enable');
        etcd.user = 'root:root';

        const { id: leaseId } = await client.grantLease(600);
        const write = { success: [{ kind: 'put', key: 'leader', value: Buffer.from('n0'), leaseId }] } as const;
        await client.transact(write);
        // Tokens contain the revision of the users and roles.
        await etcd.ctl('role', 'add', 'other');
        await client.transact(write);
        expect(await client.renewLease(leaseId)).toBe(true);
        // Renewals alone, for longer than the token is valid.
        const expiredMs = Date.now() + 7000;
        while (Date.now() < expiredMs) expect(await client.renewLease(leaseId)).toBe(true);
        await client.transact(READ);

        const deny = () => expect(mistaken.transact(READ)).rejects.toMatchObject({ code: 'ETCD_DENIED' });
        await deny();
        const before = await openChannels();
        for (let attempt = 0; attempt < 10; attempt++) await deny();
        expect(before).toBeGreaterThan(0);
        expect(await openChannels()).toBe(before);
      } finally {
        await Promise.all([client.stop(), mistaken.stop(), etcd.stop()]);
      }
    }),
  );

  it(
    'from a restored backup and from an exceeded quota, under traffic',
    withEtcd(
      async (deployment, etcd, directory) => {
        allowErrorLogs(/ETCD_ROLLED_BACK|the log in etcd was deleted|ETCD_REJECTED/);
        const group = await ControlledGroup.start(deployment, etcd.keys);
        const data = join(directory, 'etcd');
        const backup = join(directory, 'backup');
        const copyWhileStopped = async (from: string, to: string): Promise<void> => {
          await etcd.stop();
          rmSync(to, { recursive: true, force: true });
          cpSync(from, to, { recursive: true });
          for (const member of etcd.members) member.start();
          await etcd.leader();
        };
        await group.underTraffic(async (progress) => {
          await copyWhileStopped(data, backup);
          await group.failOver();
          const { masterAddress } = await group.whole();
          await copyWhileStopped(backup, data);
          const [, remedy = ''] = await group.doctorSays(/lost committed changes.*run etcdctl (.*?);/);
          await progress();
          await etcd.ctl(...remedy.split(' '));
          expect(await group.whole()).toMatchObject({ masterAddress });
          await group.failOver();

          const active = await group.active();
          const filler = 'x'.repeat(100_000);
          const isFull = () =>
            etcd.ctl('put', 'filler', filler).then(
              () => false,
              (error: unknown) => /space exceeded/.test(String(error)),
            );
          await eventually(LIMIT_MS, 'the quota is exceeded', isFull, 1);
          // Taking over needs a write.
          await active.kill();
          await group.doctorSays(/database space exceeded.*alarm disarm/);
          await progress();
          const [status] = JSON.parse(await etcd.ctl('endpoint', 'status', '-w', 'json')) as [
            { Status: { header: { revision: number } } },
          ];
          await etcd.ctl('compact', '--physical', String(status.Status.header.revision));
          await etcd.ctl('defrag');
          await etcd.ctl('alarm', 'disarm');
          await active.start();
          await group.failOver();
        });
        await group.doctorSays(/^$/);
      },
      { flags: ['--quota-backend-bytes=2000000'] },
    ),
  );
});
