import { ResponseCode } from '@batonmq/remoting';
import { holdNext, withCode } from '../../test/stubs/calls';
import { brokerMachine } from '../../test/stubs/broker-machine';
import { OWN_ID, command, failure, stubRemoting } from '../../test/stubs/stub-remoting';
import { OPTIONS } from '../../test/world/group';
import { ControllerClient } from './controller-client';
import { Registration } from './registration';

const PATH = OPTIONS.storePathBrokerIdentity;
const IDENTITY = `DefaultCluster#broker-a#${OWN_ID}`;

function setUp() {
  const { host, machine, settle } = brokerMachine();
  const { remoting, peers } = stubRemoting();
  const registrationOn = (process: typeof host): Registration => {
    const controller = new ControllerClient(process, remoting, { ...OPTIONS, silenceMs: 1000 }, () => {});
    return new Registration(process, OPTIONS, controller);
  };
  const afterPowerLoss = (): Registration => {
    machine.crash();
    return registrationOn(machine.boot());
  };
  return {
    files: host.files,
    disk: machine.disk,
    remoting,
    peers,
    settle,
    registration: registrationOn(host),
    afterPowerLoss,
  };
}

describe('the id', () => {
  it('is durable when it is returned, and leaves no temporary file', async () => {
    const { registration, files, peers, afterPowerLoss } = setUp();
    expect(registration.hasIdentity()).toBe(false);

    await registration.obtainId();
    expect(registration.hasIdentity()).toBe(true);
    expect(files.list('/store').sort()).toEqual(['brokerIdentity', 'brokerIdentity.bak']);

    expect(await afterPowerLoss().obtainId()).toBe(OWN_ID);
    expect(peers.applyId).toHaveBeenCalledTimes(1);
  });

  it('is requested again with the same check code after a power loss', async () => {
    const { registration, peers, settle, afterPowerLoss } = setUp();
    holdNext(peers.applyId);
    void registration.obtainId();
    await settle();

    await afterPowerLoss().obtainId();

    const [first, second] = peers.applyId.mock.calls;
    expect(second).toEqual(first);
    expect(peers.nextId).toHaveBeenCalledTimes(1);
  });

  it('stays reserved if it cannot be stored', async () => {
    const { registration, files, disk } = setUp();
    disk.failWrites('FILE_IO', (path) => !path.includes('-temp'));

    await expect(registration.obtainId()).rejects.toEqual(withCode('FILE_IO'));
    expect(files.stat(`${PATH}-temp`)).toBeDefined();
  });

  it.each([
    ['is given up if another broker has it', ResponseCode.CONTROLLER_BROKER_ID_INVALID, OWN_ID + 1],
    ['is requested again after any other error', ResponseCode.SYSTEM_ERROR, OWN_ID],
  ])('%s', async (_name, code, id) => {
    const { registration, peers } = setUp();
    peers.applyId.mockResolvedValueOnce(failure(code));
    await expect(registration.obtainId()).rejects.toEqual(withCode('HA_CONTROLLER'));

    peers.nextId.mockResolvedValue(command({ nextBrokerId: OWN_ID + 1 }));
    expect(await registration.obtainId()).toBe(id);
  });
});

describe('the identity file', () => {
  it.each([
    [PATH, 'OtherCluster#broker-a#2'],
    [PATH, 'DefaultCluster#broker-b#2'],
    [`${PATH}-temp`, 'DefaultCluster#broker-b#2#code'],
  ])('%s of another group is rejected: %s', async (path, content) => {
    const { registration, files } = setUp();

    files.replace(path, content);

    expect(() => registration.checkIdentity()).toThrow(withCode('HA_IDENTITY_MISMATCH'));
    await expect(registration.obtainId()).rejects.toEqual(withCode('HA_IDENTITY_MISMATCH'));
  });

  it.each(['', 'a#b#0', 'a#b#x', 'a##7', 'a#b#7#8', `damaged#names#${OWN_ID}`])(
    'is repaired from its copy if it reads %p',
    async (damaged) => {
      const { registration, files, peers } = setUp();
      await registration.obtainId();

      files.replace(PATH, damaged);
      await registration.obtainId();

      expect(String(files.readAll(PATH))).toBe(IDENTITY);
      expect(peers.applyId).toHaveBeenCalledTimes(1);
    },
  );

  it('is used if its copy is damaged', async () => {
    const { registration, files } = setUp();
    files.replace(PATH, 'DefaultCluster#broker-a#1\n');
    files.replace(`${PATH}.bak`, 'damaged');

    expect(await registration.obtainId()).toBe(1);
  });

  it('is rejected if its copy has another id', async () => {
    const { registration, files } = setUp();
    await registration.obtainId();

    files.replace(PATH, 'DefaultCluster#broker-a#7');

    expect(() => registration.checkIdentity()).toThrow(withCode('HA_IDENTITY_MISMATCH'));
  });

  it('is not restored after an operator has deleted it', async () => {
    const { registration, files } = setUp();
    await registration.obtainId();

    files.remove(PATH);

    expect(registration.hasIdentity()).toBe(false);
  });

  it('is not written again, so that a broker with a full disk starts', async () => {
    const { registration, disk } = setUp();
    await registration.obtainId();

    disk.failWrites('DISK_FULL');

    expect(await registration.obtainId()).toBe(OWN_ID);
  });
});

it('a rejected registration is an error', async () => {
  const { registration, peers } = setUp();
  peers.register.mockResolvedValue(failure(ResponseCode.CONTROLLER_BROKER_NEED_TO_BE_REGISTERED));

  await expect(registration.register(OWN_ID, false)).rejects.toEqual(withCode('HA_CONTROLLER'));
});

it('the report of a foreign store closes its connection, even if it fails', async () => {
  const { registration, peers, remoting } = setUp();
  peers.register.mockRejectedValue(new Error('timeout'));

  await registration.reportForeignStore();

  expect(remoting.closeAddress).toHaveBeenCalled();
});
