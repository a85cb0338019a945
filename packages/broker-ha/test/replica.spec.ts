import { Requests } from '@batonmq/protocol';
import { RemotingClient, RemotingServer, ResponseCode } from '@batonmq/remoting';
import { World } from '@batonmq/simulator';
import { Replica, type ReplicaOptions } from '../src';
import { holdNext, resultOf } from './stubs/calls';
import { stubLog } from './stubs/stub-log';
import { FileLog } from './world/file-log';
import { CONTROLLER_PORT, ControllerState, ScriptedController } from './world/scripted-controller';
import { UntrustedPeer } from './world/untrusted-peer';

const REQUIRED = {
  brokerName: 'broker-a',
  controllerAddr: `10.1.0.100:${CONTROLLER_PORT}`,
  storePathRootDir: '/store',
};

let world: World;
let controller: ControllerState;
beforeEach(() => {
  world = new World({ seed: 1 });
  controller = new ControllerState();
  const host = world.machine('ctl', { address: '10.1.0.100' }).boot();
  void new ScriptedController(host, controller, REQUIRED.controllerAddr).start();
});

async function settle<T>(work: Promise<T>): Promise<T> {
  let isDone = false;
  const finish = () => {
    isDone = true;
  };
  work.then(finish, finish);
  expect(await world.run(60_000, () => isDone)).toBe(true);
  return work;
}

async function member(id: number, options: Partial<ReplicaOptions> = {}) {
  const machine = world.machine(`b${id}`, { address: `10.1.0.${id}` });
  const host = machine.boot();
  const log = new FileLog(host, '/store');
  const replica = new Replica(host, { ...REQUIRED, brokerIP1: machine.address, ...options }, log);
  const roles: string[] = [];
  replica.onRoleChange(({ role, masterEpoch }) => roles.push(`${role} ${masterEpoch}`));
  await settle(replica.start());
  expect(await world.run(60_000, () => controller.set.includes(id) && roles.length > 0)).toBe(true);
  return { machine, log, replica, roles, write: (text: string) => settle(replica.write(() => log.put(text))) };
}

const code = (code: string) => expect.objectContaining({ code });

it('acknowledges a write once the slave has it, and hands over when it stops', async () => {
  const master = await member(1);
  const slave = await member(2);
  await master.write('one');
  expect(slave.log.texts()).toEqual(['one']);
  await expect(slave.write('rejected')).rejects.toEqual(code('HA_NOT_MASTER'));

  const stopping = master.replica.stop();
  await expect(master.write('rejected')).rejects.toEqual(code('HA_NOT_MASTER'));
  await settle(stopping);
  await expect(master.replica.start()).rejects.toEqual(code('HA_STOPPED'));
  await world.run(60_000, () => slave.roles.length > 1);
  await slave.write('two');
  expect([slave.roles, slave.log.texts()]).toEqual([
    ['slave 1', 'master 2'],
    ['one', 'two'],
  ]);
});

it('by default acknowledges a write that the slave lacks only after that slave has left the set, 2 s later', async () => {
  const master = await member(1);
  await member(2);
  world.partition(['b1'], ['b2']);
  const sentAt = world.now();
  await master.write('one');
  expect(controller.set).toEqual([1]);
  expect(world.now() - sentAt).toBeGreaterThanOrEqual(2000);
  expect(world.now() - sentAt).toBeLessThan(2500);
});

it('with allAckInSyncStateSet=true keeps the last slave in the set, and does not acknowledge a write that it lacks', async () => {
  const master = await member(1, { allAckInSyncStateSet: true });
  await member(2);
  world.partition(['b1'], ['b2']);
  await expect(master.write('one')).rejects.toEqual(code('HA_OUTCOME_UNKNOWN'));
});

it('rejects a write below minInSyncReplicas without appending it', async () => {
  const master = await member(1, { minInSyncReplicas: 2 });
  await expect(master.write('one')).rejects.toEqual(code('HA_NOT_ENOUGH_IN_SYNC'));
  expect(master.log.texts()).toEqual([]);
});

it('does not acknowledge an append that has not happened yet', async () => {
  const { replica } = await member(1);
  await expect(replica.write(() => {})).rejects.toEqual(code('HA_BAD_LOG'));
});

it("gives the log's reason for a refusal", async () => {
  const { replica } = await member(1);
  const written = replica.write(() => ({ status: 'MESSAGE_ILLEGAL', reason: 'the body is too large' }));
  await expect(written).rejects.toEqual(code('HA_APPEND_REFUSED'));
  await expect(written).rejects.toThrow('MESSAGE_ILLEGAL: the body is too large');
});

it('acknowledges a write under SYNC_FLUSH only after its own sync', async () => {
  const end = 10;
  const machine = world.machine('b1');
  const log = stubLog(0);
  log.useSyncFlush();
  const replica = new Replica(machine.boot(), { ...REQUIRED, brokerIP1: machine.address }, log);
  await settle(replica.start());
  await world.run(5000, () => replica.state().role === 'master');

  const finishSync = holdNext(log.sync);
  const written = resultOf(replica.write(() => log.write(end)));
  await world.run(100);
  expect(written).not.toHaveBeenCalled();

  finishSync();
  await world.run(100);
  expect(written).toHaveBeenCalledWith(end);
});

it("does not start in another group's directory", async () => {
  const host = world.machine('b1').boot();
  const log = new FileLog(host, '/store');
  host.files.replace('/store/brokerIdentity', 'DefaultCluster#broker-b#1');

  await expect(settle(new Replica(host, REQUIRED, log).start())).rejects.toEqual(code('HA_IDENTITY_MISMATCH'));
});

it('passes requests through its access control', async () => {
  const host = world.machine('b1').boot();
  const interceptor = () => ({ code: ResponseCode.NO_PERMISSION });
  await settle(new Replica(host, REQUIRED, stubLog(0), { interceptor }).start());

  const response = new RemotingClient(host).invoke('b1:10911', Requests.GetBrokerEpochCache.request({}), 1000);

  expect(await settle(response)).toMatchObject({ code: ResponseCode.NO_PERMISSION });
});

it('sends no log to a peer that cannot prove its id', async () => {
  const master = await member(1);
  const host = world.machine('b2').boot();
  await settle(new RemotingServer(host, { host: '0.0.0.0', port: 10911 }).start());
  controller.members.set(2, { address: 'b2:10911', checkCode: '' });
  const peer = new UntrustedPeer(host);

  await settle(peer.visit('b1', 2, 'says-all'));
  await world.run(500);
  await master.write('secret');

  expect(peer).toMatchObject({ connected: false, stolen: 0 });
});

it('closes its ports and its connection to the controller when it stops', async () => {
  const { replica, machine } = await member(1);

  await settle(replica.stop());
  await world.run(100);

  expect(machine.ports.size).toBe(0);
  expect(controller.masterId).toBeUndefined();
});

it.each<[object, RegExp]>([
  [{ controllerAddr: undefined }, /expected the option controllerAddr/],
  [{ allAckInSyncStateset: true }, /did you mean allAckInSyncStateSet/],
  [{ minInSyncReplicas: 'two' }, /minInSyncReplicas/],
  [{ listenPort: 0 }, /listenPort/],
])('rejects the options %p', (options, message) => {
  const host = world.machine('b1').boot();
  expect(() => new Replica(host, { ...REQUIRED, ...options }, new FileLog(host, '/store'))).toThrow(message);
});
