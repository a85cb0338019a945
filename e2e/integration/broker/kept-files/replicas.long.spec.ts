import type { Files } from '@batonmq/host';
import { KEPT_FILES } from '@batonmq/protocol';
import { allowErrorLogs } from '../../support/error-logs';
import { KEPT, keepingDisk, type KeepingDisk } from './keeping-disk';

const flip =
  (positionIn: (bytes: number) => number) =>
  (files: Files): void => {
    const path = `${KEPT}/${files.list(KEPT)[0]}`;
    const content = files.readAll(path)!;
    const at = positionIn(content.length);
    content[at] = content[at]! ^ 1;
    files.replace(path, content);
  };

const DAMAGES: Record<string, (files: Files) => void> = {
  'a damaged message': flip(() => 100),
  'a damaged summary': flip((bytes) => bytes - 20),
  'a missing file': (files) => files.remove(`${KEPT}/${files.list(KEPT)[0]}`),
  'a missing directory and manifest': (files) => [KEPT, '/store/kept.json'].forEach((path) => files.removeTree(path)),
};

async function withKept(options: Parameters<typeof keepingDisk>[0] = {}) {
  const at = await keepingDisk(options);
  const bodies = await at.record(3);
  await at.squeeze();
  bodies.push(...(await at.record(1)));
  return { ...at, bodies };
}

const isWhole = (at: KeepingDisk): boolean => at.cluster.isComplete() && at.states().every((one) => one === 'complete');

beforeEach(() => allowErrorLogs(/kept file/));

it('a new replica joins only with the kept messages', async () => {
  const at = await withKept();
  const slave = at.slave();
  await at.restart(slave, (files) => files.removeTree('/store'));
  const isMember = () => at.cluster.groupState()!.syncStateSet.includes(slave.service!.core.role.replicaId);
  await at.until(() => slave.service!.store.log.minOffset() > 0 && isMember());
  expect(at.keptNames(slave)).toHaveLength(1);

  await at.failOver();
  expect(await at.readAudit()).toEqual(at.bodies);
});

it.each([{ minInSyncReplicas: '2' }, { allAckInSyncStateSet: 'false', inSyncReplicas: '2' }])(
  'a new replica joins a master that can confirm nothing without it: %j',
  async (brokerProperties) => {
    const at = await withKept({ brokerProperties });
    const slave = at.slave();
    slave.kill();
    await at.until(() => at.cluster.groupState()!.syncStateSet.length === 1);
    await at.restart(slave, (files) => files.removeTree('/store'));
    await at.until(() => isWhole(at));

    await at.failOver();
    expect(await at.readAudit()).toEqual(at.bodies);
  },
);

it('a replica that has been away for longer than the log reaches gets them again', async () => {
  const at = await withKept();
  const slave = at.slave();
  slave.kill();
  await at.pass(20_000);
  at.bodies.push(...(await at.record(2)));
  await at.squeeze();
  slave.start();
  await at.until(() => isWhole(at));

  await at.failOver();
  expect(await at.readAudit()).toEqual(at.bodies);
});

describe.each(Object.entries(DAMAGES))('%s', (_name, damage) => {
  it('makes readers wait until the other replica has supplied its copy', async () => {
    const at = await withKept();
    const master = at.cluster.master!;
    const slave = at.slave();
    slave.kill();
    await at.until(() => at.cluster.groupState()?.syncStateSet.length === 1);
    await at.restart(master, damage);
    await at.until(() => at.cluster.master === master);
    expect(await at.readAudit()).toEqual([]);

    slave.start();
    await at.until(() => isWhole(at));
    expect(await at.readAudit()).toEqual(at.bodies);
  });

  it('is found and repaired on a slave although nobody reads', async () => {
    const at = await withKept();
    const slave = at.slave();
    await at.restart(slave, damage);
    await at.pass(90_000);
    await at.until(() => isWhole(at));
    at.cluster.master!.kill();
    await at.until(() => at.cluster.master === slave);
    expect(await at.readAudit()).toEqual(at.bodies);
  });

  it('is given up by an operator if there is no other copy', async () => {
    const at = await withKept({ brokers: 1 });
    await at.restart(at.cluster.master!, damage);
    await at.until(() => at.cluster.master !== undefined);
    expect(await at.readAudit()).toEqual([]);
    const { queues } = await at.run(at.admin.brokers.damage(at.address));
    expect(queues).toMatchObject([{ topic: KEPT_FILES }]);

    await at.run(at.admin.brokers.giveUpDamage(at.address, queues[0]!));
    expect(await at.readAudit()).toEqual(at.bodies.slice(3));
    expect(at.states()).toEqual(['complete']);
  });
});

it('a replica that lacks kept messages is not preferred', async () => {
  const at = await withKept({ brokers: 3 });
  const master = at.cluster.master!;
  const [lacking, whole] = at.cluster.brokers.filter((node) => node !== master);
  // It would win the election otherwise, and its repairs fail.
  lacking!.machine.disk.failWrites('FILE_IO', (path) => path.startsWith(`${KEPT}/`));
  const { files } = lacking!.service!.core.kept;
  files.noteDamage(files.catalog.segments[0]!, 'is damaged');
  await at.pass(5000);

  await at.failOver();
  expect(at.cluster.master).toBe(whole);
});

it('a slave saves what its master has kept, although the master no longer has that log', async () => {
  const at = await keepingDisk();
  const bodies = await at.record(2);
  await at.sendFiles(4);
  await at.catchUp();
  for (const node of [at.cluster.master!, at.slave()]) {
    at.fillTo(87, [node]);
    await at.pass();
    at.fillTo(0);
  }
  expect(at.files()).toEqual([1, 1]);
  await at.failOver();
  expect(await at.readAudit()).toEqual(bodies);
});

it('a slave gets back what it has deleted, when a group is reset on the master', async () => {
  const at = await keepingDisk();
  const bodies = await at.record(2);
  await at.readAudit();
  await at.cluster.createTopic('forgotten', 1);
  await at.run(at.producer.send({ topic: 'forgotten', body: 'kept' }));
  await at.sendFiles(4);
  await at.catchUp();
  at.fillTo(87, [at.slave()]);
  await at.pass();
  at.fillTo(0);

  await at.run((await at.run(at.admin.offsets.planReset('auditors', 'audit', 0))).apply());
  await at.pass(10_000);
  await at.failOver();
  expect(await at.readAudit()).toEqual(bodies);
});

it('a topic that is deleted and created again while a replica is away shows no old message there', async () => {
  const at = await withKept();
  const slave = at.slave();
  slave.kill();
  await at.pass(20_000);
  await at.run(at.admin.topics.delete('audit', { cluster: 'DefaultCluster' }));
  await at.cluster.createTopic('audit', 1);
  const later = await at.record(2);
  await at.sendFiles(2);
  slave.start();
  await at.until(() => isWhole(at));
  await at.squeeze();

  await at.failOver();
  expect(await at.readAudit()).toEqual(later);
});

it('a power loss at any change of a file, while files are converted and merged, loses nothing', async () => {
  allowErrorLogs(/truncating the log/);
  const at = await keepingDisk({ brokers: 1 });
  const node = at.cluster.master!;
  const bodies = [];
  let crashes = 0;
  for (let step = 1; crashes >= step - 1; step++) {
    for (let file = 0; file < 2; file++) {
      bodies.push(...(await at.record(1)));
      await at.sendFiles(1);
    }
    await at.catchUp();
    let left = step;
    const { files } = node.service!.core.host;
    for (const method of ['open', 'rename', 'remove', 'syncDirs'] as const) {
      const original = files[method].bind(files) as (...args: unknown[]) => unknown;
      jest.spyOn(files, method).mockImplementation(((...args: unknown[]) => {
        const result = original(...args);
        const isChange = args[1] !== 'read' && (method === 'syncDirs' || /kept|commitlog/.test(String(args[0])));
        if (isChange && --left === 0) node.service?.core.host.timers.after(0, () => node.crash());
        return result;
      }) as never);
    }
    at.fillTo(87);
    await at.pass(20_000);
    at.fillTo(0);
    left = -1;
    if (node.machine.running) break;
    crashes++;
    node.start();
    await at.until(() => at.cluster.master === node);
    expect(at.states()[0]).not.toBe('incomplete');
  }
  expect(crashes).toBeGreaterThan(10);
  expect(await at.readAudit()).toEqual(bodies);
});
