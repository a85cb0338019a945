import { readFileSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ResponseCode } from '@batonmq/remoting';
import { eventually } from '../../harness/deadline';
import { GROUP, bodyOf, masterOf, startAll, type ServerProcess } from '../../harness/deployment';
import { ControlledGroup, withEtcd } from './support/etcd-deployment';
import { reportMeasurements } from '../../harness/measurements';
import { E2E_ROOT } from '../../harness/paths';
import { TOPIC } from '../../harness/ready-deployment';
import { allowErrorLogs } from '../../harness/jest/error-logs';
import { interopSuite } from '../../harness/jest/interop-suite';

const LIMIT_MS = 60_000;
const PAGE = join(E2E_ROOT, '../docs/deployment/etcd.md');

/** The arguments of each `program` command in a section of the page. */
function documented(heading: string, program: string): string[][] {
  const section = readFileSync(PAGE, 'utf8').split(`## ${heading}\n`)[1]?.split('\n## ')[0] ?? '';
  const lines = section.split('\n').map((line) => line.trim().split(' '));
  return lines.filter(([first]) => first === program).map(([, ...args]) => args);
}

interopSuite('controllers on etcd', ['etcd', 'etcdctl'], () => {
  it(
    'fail over and lose nothing while etcd or the active controller fails',
    withEtcd(async (deployment, etcd) => {
      const group = await ControlledGroup.start(deployment, etcd.keys);
      const counts = await group.underTraffic(async (progress) => {
        // The election is proposed while etcd has no leader.
        const killed = await etcd.leader();
        await group.failOver({ before: () => killed.kill() });
        killed.start();
        await progress();

        // A hung member keeps its connections.
        const hung = await etcd.leader();
        await group.failOver({ before: () => hung.signal('SIGSTOP') });
        hung.signal('SIGCONT');
        await progress();

        // The paused controller wakes up with expired heartbeats and an outdated master.
        const paused = await group.active();
        await group.failOver({ before: () => paused.freeze(), after: () => group.active(paused) });
        const before = await group.whole();
        paused.thaw();
        await eventually(LIMIT_MS, 'it follows', async () => {
          const { isLeader, controllerLeaderAddress } = await group.admin.controllers.metadata(paused.address);
          return !isLeader && controllerLeaderAddress !== undefined;
        });
        expect(await group.whole()).toMatchObject({ masterEpoch: before.masterEpoch });
        await progress();

        // Without etcd there is traffic, but no election.
        await etcd.stop();
        await group.doctorSays(/cannot use etcd: etcd at 127\.0\.0\.1/);
        await eventually(LIMIT_MS, 'no controller is active', () =>
          group.admin.controllers.leader().then(
            () => false,
            () => true,
          ),
        );
        await progress();
        expect(await group.mqadmin('getSyncStateSet', '-b', GROUP)).toMatch(/reports etcd at [^]*exit 4$/);
        for (const member of etcd.members) member.start();

        // One controller is enough, and it needs no local data.
        const [last, ...others] = group.controllers as [ServerProcess, ServerProcess, ServerProcess];
        await group.whole();
        await others[0].kill('SIGTERM');
        await eventually(LIMIT_MS, 'a second one may stop', async () =>
          (await group.mqadmin('isSafeToStop', others[1].address)).endsWith('exit 0'),
        );
        await others[1].kill('SIGTERM');
        expect(await group.mqadmin('isSafeToStop', last.address)).toMatch(/an election needs 1[^]*exit [1-9]$/);
        await last.kill();
        await last.start();
        await group.failOver();
        await startAll(others);
      });
      reportMeasurements('etcd-faults', counts);
      for (const { directory } of group.controllers) expect(readdirSync(directory).sort()).toEqual(['conf', 'log']);
      expect(await group.mqadmin('getControllerMetaData')).toMatch(/#Consensus\tetcd\n(#Peer:.*\n){3}exit 0$/);
      expect(await group.mqadmin('electionHistory', '-b', GROUP)).toMatch(/(master-(disconnected|lost)[^]*){4}exit 0$/);
      await expect(group.admin.controllers.removePeer('n1')).rejects.toMatchObject({
        responseCode: ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
        message: expect.stringContaining('update controllerDLegerPeers'),
      });
      await group.doctorSays(/^$/);
    }),
  );

  it(
    'use TLS, a client certificate and a restricted user, embedded in name servers',
    withEtcd(
      async (deployment, etcd, directory) => {
        allowErrorLogs(/ETCD_DENIED/);
        await etcd.ctl('user', 'add', 'root:root');
        await etcd.ctl('user', 'grant-role', 'root', 'root');
        for (const args of documented('TLS and authentication', 'etcdctl')) await etcd.ctl(...args);
        await etcd.ctl('auth', 'enable');
        etcd.user = 'root:root';
        const user = { controllerEtcdUsername: 'batonmq', controllerEtcdPassword: 'change-me' };
        const keys = { ...etcd.keys, ...user, controllerEtcdPrefix: '/batonmq' };
        const group = await ControlledGroup.start(deployment, keys, 'embedded');
        await group.underTraffic(async () => {
          // The restart invalidates the controllers' tokens.
          await etcd.stop();
          for (const member of etcd.members) member.start();
          await group.failOver();
        });
        expect(await group.mqadmin('getControllerConfig')).not.toContain('change-me');

        const [one] = group.controllers as [ServerProcess];
        const mistakes: [Record<string, string>, RegExp][] = [
          [{ controllerEtcdPassword: 'wrong' }, /invalid user ID or password.*check controllerEtcdUsername/],
          [{ controllerEtcdPrefix: '/other' }, /permission denied/],
          [{ controllerEtcdTrustCertPath: '' }, /cannot use etcd.*(self.signed|verify)/],
          [{ controllerEtcdCertPath: '', controllerEtcdKeyPath: '' }, /cannot use etcd/],
        ];
        for (const [mistake, message] of mistakes) {
          await one.kill('SIGTERM');
          one.configure({ ...keys, ...mistake });
          await one.start();
          await group.doctorSays(message);
        }
        await one.kill('SIGTERM');
        one.configure({ ...keys, controllerEtcdKeyPath: join(directory, 'missing.key') });
        allowErrorLogs(/missing\.key/);
        await expect(one.start()).rejects.toThrow(/missing\.key does not exist/);
        for (const { output } of group.controllers) expect(output).not.toContain('change-me');
      },
      { tls: true },
    ),
  );

  it(
    'replace Raft and are replaced by it under traffic, as documented',
    withEtcd(async (deployment, etcd, directory) => {
      allowErrorLogs(/RAFT_IN_USE/);
      const group = await ControlledGroup.start(deployment, { controllerDLegerGroup: 'controllers' });
      const { controllers } = group;
      const heading = 'Moving between Raft and etcd';
      const inDirectory = (args: string[]) => args.map((one) => (one.endsWith('.json') ? join(directory, one) : one));
      const [save = [], restore = []] = documented(heading, 'mqadmin').map(inDirectory);
      const move = async (keys: Record<string, string>, removeOldState: () => Promise<unknown>): Promise<void> => {
        const before = await group.whole();
        expect(await group.mqadmin(...save)).toMatch(/exit 0$/);
        await Promise.all(controllers.map((one) => one.kill('SIGTERM')));
        for (const one of controllers) one.configure(keys);
        await removeOldState();
        await startAll(controllers);
        await group.active();
        expect(await group.mqadmin(...restore)).toMatch(/restored 1 groups\nexit 0$/);
        const after = await group.whole();
        expect(after).toMatchObject({ masterAddress: before.masterAddress, masterBrokerId: before.masterBrokerId });
        expect(after.masterEpoch).toBeGreaterThan(before.masterEpoch);
        await group.doctorSays(/^$/);
        await group.failOver();
      };
      const counts = await group.underTraffic(async () => {
        await group.failOver();
        await move(etcd.keys, async () => {
          await expect(controllers[0]?.start()).rejects.toThrow(/has a Raft store in/);
          for (const one of controllers) renameSync(join(one.directory, 'controller'), join(one.directory, 'old'));
        });
        expect(await group.mqadmin('getControllerMetaData')).toContain('#Consensus\tetcd');
        await move({ controllerConsensus: 'raft', controllerEtcdEndpoints: '' }, async () => {
          for (const args of documented(heading, 'etcdctl')) expect(Number(await etcd.ctl(...args))).toBeGreaterThan(0);
          await etcd.stop();
        });
        expect(await group.mqadmin('getControllerMetaData')).not.toContain('etcd');
      });
      reportMeasurements('etcd-migration', counts);
    }),
  );

  it(
    'are timed against Raft, which does not load the etcd client',
    withEtcd(async (deployment, etcd, directory) => {
      const groups = {
        raft: await ControlledGroup.start(deployment, {}),
        etcd: await ControlledGroup.start(deployment, etcd.keys),
      };
      const times = { raft: { master: [], both: [] }, etcd: { master: [], both: [] } } as Record<
        string,
        Record<string, number[]>
      >;
      // Alternating, so that both see the same load.
      for (const victims of [...Array<string>(7).fill('master'), ...Array<string>(3).fill('both')]) {
        for (const [engine, group] of Object.entries(groups)) {
          const master = await masterOf(group.admin, group.brokers);
          const successor = group.brokers.find((one) => one !== master) as ServerProcess;
          const controller = victims === 'both' ? await group.active() : undefined;
          let startMs = 0;
          const before = async (): Promise<void> => {
            startMs = performance.now();
            await controller?.kill();
          };
          const isListed = async (): Promise<boolean> => {
            const { brokers } = await group.admin.nameServers.clusterInfo(group.nameServers);
            return brokers.get(GROUP)?.get(0) === successor.address;
          };
          const after = async (): Promise<void> => {
            await eventually(LIMIT_MS, 'the name server lists the new master', isListed, 5);
            times[engine]?.[victims]?.push(Math.round(performance.now() - startMs));
          };
          await group.failOver({ before, after });
          await controller?.start();
          await deployment.producer(group.nameServers).send({ topic: TOPIC, body: bodyOf('after') });
        }
      }
      reportMeasurements('etcd-failover-ms', times);

      const probe = join(directory, 'loaded.cjs');
      const script = `process.on('exit', () => console.log('gRPC files:', Object.keys(require.cache).filter((one) => /node_modules.@grpc/.test(one)).length));`;
      writeFileSync(probe, script);
      for (const [engine, { controllers }] of Object.entries(groups)) {
        const [one] = controllers as [ServerProcess];
        await one.kill();
        one.env['NODE_OPTIONS'] = `--require ${probe}`;
        await one.start();
        await one.kill('SIGTERM');
        const [, count] = await eventually(LIMIT_MS, 'it reports', () => /gRPC files: (\d+)/.exec(one.output) ?? false);
        expect({ engine, isLoaded: Number(count) > 0 }).toEqual({ engine, isLoaded: engine === 'etcd' });
      }
    }),
  );
});
