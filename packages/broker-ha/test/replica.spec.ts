import { World } from '@batonmq/simulator';
import { Replica, type ReplicaOptions } from '../src';
import { FileLog } from './world/file-log';
import { CONTROLLER_PORT, ControllerState, ScriptedController } from './world/scripted-controller';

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

it('by default does not acknowledge a write that an in-sync slave lacks', async () => {
  const master = await member(1);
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

it.each<[object, RegExp]>([
  [{ controllerAddr: undefined }, /expected the option controllerAddr/],
  [{ allAckInSyncStateset: true }, /did you mean allAckInSyncStateSet/],
  [{ minInSyncReplicas: 'two' }, /minInSyncReplicas/],
  [{ listenPort: 0 }, /listenPort/],
])('rejects the options %p', (options, message) => {
  const host = world.machine('b1').boot();
  expect(() => new Replica(host, { ...REQUIRED, ...options }, new FileLog(host, '/store'))).toThrow(message);
});
