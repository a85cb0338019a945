import { brokerConfig, readConfig, remotingServerConfig } from '@batonmq/config';
import type { Files, Host } from '@batonmq/host';
import { RemotingServer } from '@batonmq/remoting';
import { World } from '@batonmq/simulator';
import { Broker, delayLevels } from '../src';
import { accessControl } from '../src/capabilities/access/access-control';
import { PERM_READ, PERM_WRITE, topicConfig } from '../src/core/topics/topic-config';

const PORT = 10911;
const LOG_FILE_BYTES = 16_384;
const KEYS = {
  storePathRootDir: '/store',
  rocketmqHome: '/home',
  listenPort: String(PORT),
  mappedFileSizeCommitLog: String(LOG_FILE_BYTES),
  mappedFileSizeConsumeQueue: '200',
};

type Keys = Record<string, string>;
type Undo = () => Promise<void> | void;

const world = new World({ seed: 1 });

function make(host: Host, keys: Keys = {}): Broker {
  const properties = new Map(Object.entries({ ...KEYS, ...keys }));
  const { values } = readConfig([brokerConfig, remotingServerConfig], properties, 'the spec');
  return new Broker(host, values, [delayLevels, accessControl]);
}

/** @returns 'done', or the error's code and text */
async function outcomeOf(work: Promise<void> | void): Promise<string> {
  let outcome = '';
  void Promise.resolve(work)
    .then(
      () => 'done',
      (error: Error & { code: string }) => `${error.code} ${error.message}`,
    )
    .then((text) => {
      outcome = text;
    });
  await world.run(60_000, () => outcome !== '');
  return outcome;
}

/** The content of each file and directory, except the lock. */
function contentsOf(files: Files, path = '/store'): Record<string, string> {
  if (files.stat(path)?.kind === 'file') return { [path]: files.readAll(path)?.toString('base64') ?? '' };
  const names = files.list(path).filter((name) => name !== 'lock');
  return Object.assign({ [path]: '' }, ...names.map((name) => contentsOf(files, `${path}/${name}`))) as Keys;
}

/** Fills three log files and two queues, of which one has several files. */
async function fillStore(host: Host): Promise<void> {
  const broker = make(host);
  await outcomeOf(broker.start());
  await world.run(1000, () => broker.role.isMaster);
  for (const name of ['Audit', 'Orders']) broker.core.topics.put(topicConfig(name, 1, PERM_READ | PERM_WRITE));
  for (const topic of [...Array.from({ length: 25 }, () => 'Orders'), 'Audit']) {
    // Recovery takes the last seconds before a crash for unsynced, and then accepts a gap in them.
    if (topic === 'Audit') await world.run(5000);
    const origin = { bornTimestamp: 1, bornHost: { host: '127.0.0.1', port: 1 }, preparedTransactionOffset: 0 };
    const body = Buffer.alloc(1500);
    broker.store.put({ ...origin, topic, queueId: 0, flag: 0, sysFlag: 0, reconsumeTimes: 0, body, properties: '' });
  }
  await world.run(1000);
  await outcomeOf(broker.stop());
}

/** Removes what only BatonMQ writes, and which a takeover would write again. */
function disguiseAsJavas(files: Files): void {
  files.replace('/store/lock', 'lock');
  for (const name of ['batonmq-format-1', 'manifest.json', 'checksums']) files.removeTree(`/store/${name}`);
  for (const name of files.list('/store/config').filter((one) => !one.endsWith('.json'))) {
    files.removeTree(`/store/config/${name}`);
  }
}

const holding =
  (port: number) =>
  async (host: Host): Promise<Undo> => {
    const other = new RemotingServer(host, { host: '0.0.0.0', port });
    await outcomeOf(other.start());
    return () => other.stop();
  };

/** @param content undefined removes the files */
const replacing =
  (content: string | undefined, ...paths: string[]) =>
  ({ files }: Host): Undo => {
    const former = paths.map((path) => files.readAll(path));
    const write = (path: string, bytes: Buffer | string | undefined): void =>
      bytes === undefined ? files.remove(path) : files.replace(path, bytes);
    files.makeDirs('/home/conf');
    for (const path of paths) write(path, content);
    return () => paths.forEach((path, index) => write(path, former[index]));
  };

const tearing = (name: string) => replacing('{torn', `/store/config/${name}`, `/store/config/${name}.bak`);

/** The cause, the expected error, the keys of the refused start, and what else obstructs it. */
const REFUSALS: [string, RegExp, Keys, ((host: Host) => Undo | Promise<Undo>)?][] = [
  ['larger queue files', /set mappedFileSizeConsumeQueue=200\b/, { mappedFileSizeConsumeQueue: '6000000' }],
  ['smaller queue files', /set mappedFileSizeConsumeQueue=200\b/, { mappedFileSizeConsumeQueue: '100' }],
  ['larger log files', /set mappedFileSizeCommitLog=16384\b/, { mappedFileSizeCommitLog: '65536' }],
  ['a gap in the log', /STORE_CORRUPT.*has a gap/, {}, replacing(undefined, '/store/commitlog/00000000000000016384')],
  ['a stray queue file', /STORE_CORRUPT.*not a multiple/, {}, replacing('x', '/store/consumequeue/Orders/0/7')],
  ['an unreadable table', /METADATA_UNREADABLE/, {}, tearing('subscriptionGroup.json')],
  ['unreadable users', /METADATA_UNREADABLE/, {}, tearing('authUsers.json')],
  ['a client port that is taken', /ADDRESS_IN_USE/, {}, holding(PORT)],
  ['a replication port that is taken', /ADDRESS_IN_USE/, {}, holding(10912)],
  ['missing accounts', /BAD_CONFIG.*plain_acl.yml/, { aclEnable: 'true' }],
  ['invalid accounts', /BAD_ACL_FILE/, { aclEnable: 'true' }, replacing('accounts: 1', '/home/conf/plain_acl.yml')],
];

describe.each(['BatonMQ', 'RocketMQ', 'a killed RocketMQ'])('a refused start on a store of %s', (user) => {
  const refusals =
    user === 'BatonMQ' ? [] : [['unreadable delays', /METADATA_UNREADABLE/, {}, tearing('delayOffset.json')]];

  it.each([...REFUSALS, ...(refusals as typeof REFUSALS)].map(([name, ...rest]) => ({ name, rest })))(
    'changes no file and leaves nothing locked: $name',
    async ({ name, rest: [error, keys, obstruct] }) => {
      const host = world.machine(`${user} ${name}`).boot();
      await fillStore(host);
      if (user !== 'BatonMQ') disguiseAsJavas(host.files);
      if (user === 'a killed RocketMQ') host.files.replace('/store/abort', '4711');
      // What a crash leaves of a file that was being created is removed only by a start that succeeds.
      host.files.replace('/store/consumequeue/Audit/0/00000000000000000200', '');
      const undo = await obstruct?.(host);
      const before = contentsOf(host.files);

      expect(await outcomeOf(make(host, keys).start())).toMatch(error);
      expect(contentsOf(host.files)).toEqual(before);

      await outcomeOf(undo?.());
      const next = make(host);
      expect(await outcomeOf(next.start())).toBe('done');
      expect(next.store.maxOffsetInQueue('Orders', 0)).toBe(25);
      expect(await outcomeOf(next.stop())).toBe('done');
    },
  );
});

it('starts if a crash has shortened every file of a kind, because it knows its own sizes', async () => {
  const host = world.machine('shortened').boot();
  await fillStore(host);
  host.files.removeTree('/store/consumequeue/Orders');
  const path = '/store/consumequeue/Audit/0/00000000000000000000';
  host.files.replace(path, host.files.readAll(path)?.subarray(0, 20) as Buffer);
  host.files.replace('/store/abort', '4711');

  const broker = make(host);

  expect(await outcomeOf(broker.start())).toBe('done');
  expect(await outcomeOf(broker.stop())).toBe('done');
});
