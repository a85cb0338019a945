import { Session } from '@batonmq/client/internals';
import { sleep } from '@batonmq/host/internals';
import { RemotingServer, RequestCode, ResponseCode, readJson, writeJson, type Peer } from '@batonmq/remoting';
import { World } from '@batonmq/simulator';
import { AdminRpc } from './admin-rpc';
import type { ReplicaGroup } from './controller-admin';
import { RocketMqControllers } from './rocketmq-controllers';

const ADDRESS = '10.0.0.9:9878';
/** Duration of one SyncStateSet change on a slow machine. */
const CHANGE_MS = 100;

/** A minimal RocketMQ controller and master. A broker is alive while its connection is open. */
class Reference {
  masterId = 0;
  masterEpoch = 0;
  setEpoch = 0;
  set: readonly number[] = [];
  private readonly living = new Map<number, Peer>();

  constructor(world: World) {
    const host = world.machine('controller', { address: '10.0.0.9' }).boot();
    const server = new RemotingServer(host, { host: '0.0.0.0', port: 9878 });
    const { SUCCESS, CONTROLLER_BROKER_NOT_ALIVE, CONTROLLER_MASTER_NOT_AVAILABLE } = ResponseCode;
    server.handle(RequestCode.BROKER_HEARTBEAT, ({ extFields }, peer) => {
      this.living.set(Number(extFields['brokerId']), peer);
      return { code: SUCCESS };
    });
    server.onPeerClosed((peer) => {
      for (const [id, its] of this.living) if (its === peer) this.living.delete(id);
    });
    server.handle(RequestCode.CONTROLLER_ELECT_MASTER, ({ extFields }) => {
      const id = Number(extFields['brokerId']);
      this.masterEpoch += 1;
      this.masterId = Math.max(id, 0);
      this.set = [id];
      return { code: id < 0 ? CONTROLLER_MASTER_NOT_AVAILABLE : SUCCESS };
    });
    server.handle(RequestCode.CONTROLLER_ALTER_SYNC_STATE_SET, async ({ body }) => {
      await sleep(host.timers, CHANGE_MS);
      const { syncStateSet } = readJson(body as Buffer) as { syncStateSet: number[] };
      const dead = syncStateSet.filter((id) => id !== this.masterId && !this.living.has(id));
      if (dead.length > 0) return { code: CONTROLLER_BROKER_NOT_ALIVE, remark: `replicas {${dead}} don't alive` };
      this.set = syncStateSet;
      this.setEpoch += 1;
      return { code: SUCCESS };
    });
    server.handle(RequestCode.GET_BROKER_EPOCH_CACHE, () => ({
      code: SUCCESS,
      body: writeJson({ brokerId: 0, brokerName: 'broker-a' }),
    }));
    server.handle(RequestCode.GET_ALL_TOPIC_CONFIG, () => ({
      code: SUCCESS,
      body: writeJson({ dataVersion: { stateVersion: 5 } }),
    }));
    server.handleDefault(() => ({ code: SUCCESS }));
    void server.start();
  }

  groups(): Promise<Map<string, ReplicaGroup>> {
    const inSync = this.set.map((brokerId) => ({ brokerId, brokerAddress: ADDRESS, alive: true }));
    const { masterId: masterBrokerId, masterEpoch, setEpoch: syncStateSetEpoch } = this;
    const group = { masterBrokerId, masterAddress: ADDRESS, masterEpoch, syncStateSetEpoch, inSync, notInSync: [] };
    return Promise.resolve(new Map([['broker-a', group]]));
  }
}

it('restores a group with high epochs and raises both, even if that takes minutes', async () => {
  const world = new World({ seed: 1 });
  const reference = new Reference(world);
  const host = world.machine('operator', { address: '10.0.0.1' }).boot();
  const rpc = new AdminRpc(new Session({ host, nameServers: '' }, false));
  const groups = (): Promise<Map<string, ReplicaGroup>> => reference.groups();
  const controllers = new RocketMqControllers({ rpc, leader: ADDRESS, groups });
  const saved = { clusterName: 'c', brokerName: 'broker-a', highestBrokerId: 1, syncStateSetEpoch: 1500 };
  const state = JSON.stringify({ groups: [{ ...saved, replicas: [{ brokerId: 1, address: ADDRESS }] }] });
  let restored: unknown;
  controllers.restore(state, true).then(
    (count) => {
      restored = count;
    },
    (error: unknown) => {
      restored = error;
    },
  );
  await world.run(400_000);
  expect(restored).toBe(1);
  expect(reference.setEpoch).toBeGreaterThan(1500);
  expect([reference.masterId, reference.masterEpoch]).toEqual([1, 6]);
});
