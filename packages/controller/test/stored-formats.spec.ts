// The guard of the controller's formats: docs/decisions/0042-format-version.md. `npx nx fixtures integration` writes
// the fixture.
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { freePorts, nodeHost, silentLog } from '@batonmq/host';
import { FORMAT_VERSION } from '@batonmq/host/internals';
import { ResponseCode } from '@batonmq/remoting';
import { Controller } from '../src';
import { RULES_VERSION, encodeCommand, type Command } from '../src/core/command';
import { ControllerStateMachine, decodeOutcome } from '../src/core/state-machine';
import { RaftConsensus } from '../src/raft/raft-consensus';
import { CLUSTER, addressOf, checkCodeOf, liveView } from './group-states';

/** The version of the commands that each format version writes. New rules need a new format version. */
const RULES_BY_FORMAT: Record<number, number> = { 1: 2, 2: 2, 3: 2, 4: 2 };
/** The second is the response to an accepted election. */
const SUCCEEDED: number[] = [ResponseCode.SUCCESS, ResponseCode.CONTROLLER_MASTER_STILL_EXIST];
const FIXTURES = join(__dirname, 'fixtures');
const NEWEST = `format-${FORMAT_VERSION}`;
const fixtureOf = (name: string): string => join(FIXTURES, name);

const directories: string[] = [];
afterAll(() => directories.forEach((one) => fs.rmSync(one, { recursive: true, force: true })));

/** The life of two replica groups, with commands of every kind. They all succeed in this order. */
function commandsOf(brokerName: string): Record<Command['kind'], Command[]> {
  const ids = [1, 2, 3];
  const live = liveView(ids.map((id) => ({ id, epoch: 0 })));
  const all = { brokerName, unclean: false, live };
  const reported = { ...live, alive: live.alive.map((one) => ({ ...one, epoch: 1, assignedEpoch: 4 })) };
  const replicaOf = (id: number) => ({ brokerId: id, address: addressOf(id), registerCheckCode: checkCodeOf(id) });
  const epochs = { masterEpoch: 1, syncStateSetEpoch: 1 };
  return {
    adoptBrokers: [
      {
        kind: 'adoptBrokers',
        clusterName: CLUSTER,
        brokerName: `${brokerName}-adopted`,
        replicas: [replicaOf(1)],
        masterBrokerId: 1,
        syncStateSet: [1],
        masterEpoch: 7,
        syncStateSetEpoch: 9,
        highestBrokerId: 1,
        overwrite: true,
        live: liveView([1]),
      },
    ],
    applyBrokerId: [...ids, 4].map((id) => ({
      kind: 'applyBrokerId',
      clusterName: CLUSTER,
      brokerName,
      appliedBrokerId: id,
      registerCheckCode: checkCodeOf(id),
    })),
    registerBroker: ids.map((brokerId) => ({
      kind: 'registerBroker',
      brokerName,
      brokerId,
      brokerAddress: addressOf(brokerId),
      acceptsElections: true,
      live,
    })),
    cleanBrokerData: [{ kind: 'cleanBrokerData', brokerName, brokerIds: '4', cleanLivingBroker: false, live }],
    electMaster: [{ kind: 'electMaster', ...all, requesterId: 1 }],
    alterSyncStateSet: [
      { kind: 'alterSyncStateSet', brokerName, masterBrokerId: 1, syncStateSet: ids, ...epochs, live },
    ],
    resignMaster: [{ kind: 'resignMaster', ...all, brokerId: 1, masterEpoch: 1 }],
    declineElection: [{ kind: 'declineElection', ...all, brokerId: 2, masterEpoch: 2 }],
    passOverMaster: [{ kind: 'passOverMaster', ...all, ifMasterEpoch: 3 }],
    acceptElection: [{ kind: 'acceptElection', ...all, brokerId: 3, masterEpoch: 4, live: reported }],
    designateMaster: [
      { kind: 'designateMaster', ...all, unclean: true, brokerId: 2, cause: 'operator', mode: 'forced' },
    ],
    observe: [
      {
        kind: 'observe',
        brokerName,
        observation: { kind: 'truncation', epoch: 1, brokerId: 1, bytes: 300, confirmedBytes: 0 },
        live,
      },
    ],
  };
}

function newDirectory(): string {
  const directory = fs.mkdtempSync(join(tmpdir(), 'controller-format-'));
  directories.push(directory);
  return directory;
}

/**
 * Runs the commands on a lone controller with this store.
 * @returns its state afterwards, and how often it has restored a snapshot
 */
async function run(store: string, commands: readonly Command[], snapshotEveryEntries: number) {
  const [port] = await freePorts(1);
  const host = nodeHost(silentLog);
  const peers = { controllerDLegerPeers: `n0-127.0.0.1:${port}`, controllerDLegerSelfId: 'n0' };
  const keys = { ...peers, controllerStorePath: store, bindAddress: '127.0.0.1', jRaftElectionTimeoutMs: 100 };
  // A state of its own, to which the controller adds no commands about the absent brokers.
  const machine = new ControllerStateMachine();
  const restore = jest.spyOn(machine, 'restore');
  const consensus = new RaftConsensus(host, keys, { snapshotEveryEntries }, machine);
  const ready = new Promise<void>((resolve) => consensus.onRoleChange((status) => status.ready && resolve()));
  const controller = new Controller(host, keys, () => consensus);
  await controller.start();
  try {
    await ready;
    for (const command of commands) {
      const { code, remark } = decodeOutcome(await consensus.propose(encodeCommand(command)));
      if (!SUCCEEDED.includes(code)) throw new Error(`${command.kind} failed with ${code}: ${remark}`);
    }
    return { state: JSON.parse(String(machine.snapshot())) as unknown, restores: restore.mock.calls.length };
  } finally {
    await controller.stop();
  }
}

/** The first groups end up in a snapshot and a table file, and the others in the log after it. */
async function writeFixture(fixture: string): Promise<void> {
  const store = newDirectory();
  await run(store, Object.values(commandsOf('in-snapshot')).flat(), 1);
  const { state } = await run(store, Object.values(commandsOf('in-log')).flat(), 10_000);
  // LevelDB never reads its diagnostics, and they contain paths of this machine.
  fs.cpSync(store, join(fixture, 'store'), { recursive: true, filter: (path) => !basename(path).startsWith('LOG') });
  fs.writeFileSync(join(fixture, 'state.json'), `${JSON.stringify(state, undefined, 2)}\n`);
}

beforeAll(async () => {
  // An existing fixture may be released.
  if (process.env['REWRITE'] === '1' && !fs.existsSync(fixtureOf(NEWEST))) await writeFixture(fixtureOf(NEWEST));
});

it('writes the commands of its format version', () => {
  expect(RULES_VERSION).toBe(RULES_BY_FORMAT[FORMAT_VERSION]);
});

it.each([...new Set([...fs.readdirSync(FIXTURES), NEWEST])])(
  'restores the snapshot and replays the log of %s',
  async (name) => {
    const store = newDirectory();
    fs.cpSync(join(fixtureOf(name), 'store'), store, { recursive: true });
    const saved = JSON.parse(fs.readFileSync(join(fixtureOf(name), 'state.json'), 'utf8')) as object;
    const { state, restores } = await run(store, [], 10_000);
    expect(restores).toBeGreaterThan(0);
    // Only a later format version may add fields.
    if (name === NEWEST) expect(state).toEqual(saved);
    else expect(state).toMatchObject(saved);
  },
);
