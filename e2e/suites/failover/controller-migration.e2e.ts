import { join } from 'node:path';
import type { ReplicaGroup } from '@batonmq/admin';
import { ResponseCode } from '@batonmq/remoting';
import { eventually } from '../../harness/deadline';
import { GROUP, bodyOf, groupWhen, inSync, startAll, type ServerProcess } from '../../harness/deployment';
import { reportMeasurements } from '../../harness/measurements';
import { javaMember, javaNameServer } from '../../harness/java-member';
import { SteadyTraffic } from '../../harness/steady-traffic';
import { inDeployment } from '../../harness/ready-deployment';
import { interopSuite } from '../../harness/jest/interop-suite';

const LIMIT_MS = 60_000;

/**
 * Migrates an existing group from RocketMQ's controller to ours and back, under traffic and at the same addresses,
 * without deleting files or restarting brokers. RocketMQ's controller would permanently reject brokers whose ids were
 * assigned elsewhere.
 */
interopSuite('controller migration', ['jdk', 'maven'], () => {
  it(
    "from RocketMQ's controller to ours and back: the master keeps serving and failover still works",
    inDeployment(async (deployment, directory) => {
      const { names, controllers } = await deployment.nameServers(1, 1);
      const [ours] = names as [ServerProcess];
      const ports = [ours.port, Number(controllers.split(':')[1])] as const;
      const theirs = await javaNameServer(join(directory, 'java-names'), { withController: true, ports });
      const at = { names: ours.address, controllers };
      const java = await javaMember(join(directory, 'java'), at);
      const traffic = new SteadyTraffic(ours.address, 'Orders');
      const admin = deployment.admin(ours.address, controllers);
      const whole = (what: string): Promise<ReplicaGroup> => groupWhen(admin, what, inSync(2), LIMIT_MS);
      try {
        theirs.server.start();
        java.server.start();
        await groupWhen(admin, 'the Java broker leads', inSync(1), LIMIT_MS);
        const brokers = await deployment.brokers(1, ours.address, controllers);
        const [broker] = brokers as [ServerProcess];
        await startAll(brokers);
        const before = await whole("in sync under RocketMQ's controller");
        expect(before.masterAddress).toBe(java.address);
        await admin.createTopic(java.address, 'Orders', 4);
        await traffic.start();

        await theirs.server.kill();
        await ours.start();
        const adopted = await whole('in sync under our controller');
        expect(adopted.masterAddress).toBe(java.address);
        expect(adopted.masterEpoch).toBeGreaterThan(before.masterEpoch);
        const elect = async (address: string): Promise<void> => {
          const { inSync: members } = await whole('in sync before an election');
          const next = members.find(({ brokerAddress }) => brokerAddress === address);
          await admin.electMaster('DefaultCluster', GROUP, next?.brokerId as number);
        };
        const leads = (address: string): Promise<ReplicaGroup> =>
          groupWhen(admin, `${address} leads`, ({ masterAddress }) => masterAddress === address, LIMIT_MS);
        // It would acknowledge sends that its successor does not get.
        await expect(elect(broker.address)).rejects.toMatchObject({
          responseCode: ResponseCode.CONTROLLER_ELECT_MASTER_FAILED,
          message: expect.stringContaining('stop it first'),
        });
        await java.server.stop();
        await leads(broker.address);
        java.server.start();
        // A Java broker that has just started may respond too slowly to be elected.
        await eventually(LIMIT_MS, 'Java is elected', () => elect(java.address).then(() => true));
        await leads(java.address);

        const history = await whole('in sync before the way back');
        const state = await admin.controllers.saveState();
        await ours.kill();
        theirs.server.start();
        await groupWhen(admin, "RocketMQ's controller responds", () => true, LIMIT_MS);
        const from = Date.now();
        expect(await admin.controllers.restoreState(state, true)).toBe(1);
        const restoredMs = Date.now() - from;
        const back = await whole("in sync under RocketMQ's controller again");
        expect(back.masterAddress).toBe(java.address);
        expect(back.masterEpoch).toBeGreaterThan(history.masterEpoch);

        await java.server.kill();
        await leads(broker.address);
        java.server.start();
        await whole('Java is back');
        reportMeasurements('other-controllers', { restoredMs, ...(await traffic.finish(LIMIT_MS)) });
        expect(traffic.unwanted).toEqual([]);
      } finally {
        await traffic.stop();
        await java.server.kill();
        await theirs.server.kill();
      }
    }),
  );

  it(
    "a group of our brokers that has left RocketMQ's controller loses nothing in a failover with a lagging slave",
    inDeployment(async (deployment, directory) => {
      const { names, controllers } = await deployment.nameServers(1, 1);
      const [ours] = names as [ServerProcess];
      const ports = [ours.port, Number(controllers.split(':')[1])] as const;
      const theirs = await javaNameServer(join(directory, 'java-names'), { withController: true, ports });
      // The lagging slave must stay a member while it is frozen.
      const keys = {
        allAckInSyncStateSet: false,
        inSyncReplicas: 2,
        haStalledSlaveMs: LIMIT_MS,
        haMaxTimeSlaveNotCatchup: LIMIT_MS,
        controllerHeartBeatTimeoutMills: LIMIT_MS,
      };
      const brokers = await deployment.brokers(3, ours.address, controllers, keys);
      const [master, lagging, complete] = brokers as [ServerProcess, ServerProcess, ServerProcess];
      const admin = deployment.admin(ours.address, controllers);
      try {
        theirs.server.start();
        for (const [index, broker] of brokers.entries()) {
          await broker.start();
          await groupWhen(admin, "in sync under RocketMQ's controller", inSync(index + 1), LIMIT_MS);
        }
      } finally {
        await theirs.server.kill();
      }

      // This slave sleeps through the adoption, so it never registers with our controller.
      lagging.freeze();
      await ours.start();
      await groupWhen(admin, 'adopted', inSync(2), LIMIT_MS);
      lagging.thaw();
      const adopted = await groupWhen(admin, 'in sync under our controller', inSync(3), LIMIT_MS);
      expect(adopted.masterAddress).toBe(master.address);
      await admin.createTopic(master.address, 'Orders', 1);

      // Killing the frozen slave also discards what its socket has buffered.
      lagging.freeze();
      const producer = deployment.producer(ours.address);
      const sent = ['first', 'second', 'third'];
      for (const text of sent) await producer.send({ topic: 'Orders', body: bodyOf(text) });
      complete.freeze();
      await master.kill();
      await lagging.kill();
      await lagging.start();
      complete.thaw();

      const { masterAddress } = await groupWhen(admin, 'the failover', inSync(2), LIMIT_MS);
      expect(masterAddress).toBe(complete.address);
      expect(await deployment.read(ours.address, 'Orders', ({ size }) => size === sent.length)).toEqual(sent);
    }),
  );
});
