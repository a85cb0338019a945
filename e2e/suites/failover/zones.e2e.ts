import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../../harness/deadline';
import { compiledPrograms, javaFlags } from '../../harness/java-programs';
import { LineProgram } from '../../harness/line-program';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { tableOf, writeReport, type Incident } from './support/zones/report';
import { Stream, type StreamEvent } from './support/zones/stream';
import { BALANCER, ZONES, ZonedCluster, machinesOf, zoneOf } from './support/zones/zoned-cluster';
import { interopSuite } from '../../harness/jest/interop-suite';

const LIMIT_MS = 15_000;
/** The repair comes only when messages that were sent this long after the cut have been delivered. */
const CUT_MS = 15_000;
const KINDS = { ordinary: 'NORMAL', ordered: 'FIFO', transactional: 'TRANSACTION' };
const CLIENTS = [
  { name: 'remoting', artifacts: 'client-5.5.1', program: 'RemotingStreams' },
  { name: 'gRPC', artifacts: 'grpc-client-5.2.2', program: 'GrpcStreams' },
] as const;

interopSuite('three zones behind HAProxy', ['namespaces', 'python', 'haproxy', 'jdk', 'maven'], () => {
  const streams = CLIENTS.flatMap(({ name }) => Object.keys(KINDS).map((kind) => new Stream(name, kind)));
  const programs: LineProgram[] = [];
  const incidents: Incident[] = [];
  let directory: string;
  let cluster: ZonedCluster;

  /** Appends to events.jsonl, which explains a result when the directory is kept. */
  const record = (event: object): void => appendFileSync(join(directory, 'events.jsonl'), `${JSON.stringify(event)}\n`);

  async function startClient({ name, artifacts, program }: (typeof CLIENTS)[number]): Promise<void> {
    const commands = Object.entries(KINDS).flatMap(([kind, type]) => [
      `updateTopic -c DefaultCluster -t ${name}-${kind} -r 3 -w 3 -a +message.type=${type}`,
      `updateSubGroup -c DefaultCluster -g ${name}-${kind} -o ${kind === 'ordered'}`,
    ]);
    await Promise.all(commands.map((command) => cluster.mqadmin(command)));
    const flags = [...javaFlags(join(directory, name)), '-cp', await compiledPrograms(artifacts)];
    const command = ['java', ...flags, `batonmq.e2e.${program}`, `address=${BALANCER}:8080`, `prefix=${name}`];
    const onEvent = (event: object): void => {
      const { body = '' } = event as Partial<StreamEvent>;
      record({ name, ...event });
      streams.find(({ client, kind }) => client === name && body.startsWith(kind))?.add(event as StreamEvent);
    };
    const client = new LineProgram({ name, command: 'nsenter', args: cluster.on(BALANCER, command), onEvent });
    programs.push(client);
    await client.first('ready', LIMIT_MS);
  }

  const untilAll = (what: string, condition: (stream: Stream) => boolean): Promise<true> =>
    eventually(
      LIMIT_MS,
      what,
      () => {
        const waiting = streams.filter((stream) => !condition(stream));
        if (waiting.length > 0) throw new Error(waiting.map(({ client, kind }) => `${client} ${kind}`).join(', '));
        return true;
      },
      500,
    );

  /** Waits until traffic has flowed for 3 s, and everything that was sent before now has been delivered. */
  async function untilSteady(): Promise<void> {
    const nowMs = Date.now();
    await untilAll(
      'steady traffic',
      (stream) => stream.flowsSince(nowMs + 3000) && stream.undelivered(nowMs).length === 0,
    );
  }

  async function cutOff(name: string, machines: readonly string[]): Promise<void> {
    await untilSteady();
    const cutMs = Date.now();
    record({ cut: name, machines, atMs: cutMs });
    await cluster.cut(machines);
    await untilAll(`traffic without ${name}`, (stream) => stream.flowsSince(cutMs + CUT_MS));
    const healedMs = Date.now();
    record({ healed: name, atMs: healedMs });
    await cluster.cut([]);
    await cluster.untilInSync();
    await untilSteady();
    incidents.push({ name, cutMs, healedMs, endMs: Date.now() });
  }

  async function cutOffZone(name: string, zone: number, masterCount: number): Promise<void> {
    const others = ZONES.filter((other) => other !== zone);
    await cluster.mqadmin('switchMasters --spread');
    const countMasters = async () => (await cluster.untilInSync()).filter((one) => zoneOf(one) === zone).length;
    if (masterCount === 0) await cluster.mqadmin(`switchMasters --drainZone zone-${zone}`);
    // The two masters are in the other zones, and the emptiest place for one of them is this zone.
    else if ((await countMasters()) === 0) await cluster.mqadmin(`switchMasters --drainZone zone-${others[0]}`);
    expect(await countMasters()).toBe(masterCount);
    expect(await cluster.connectionsTo(zone)).toBeGreaterThan(0);
    await cutOff(name, machinesOf(zone));
  }

  beforeAll(async () => {
    for (const { artifacts } of CLIENTS) await compiledPrograms(artifacts);
    directory = await temporaryDirectory('zones');
    cluster = new ZonedCluster(directory);
    await cluster.start();
  });
  afterAll(async () => {
    for (const program of programs) program.kill();
    await cluster.stop();
    await removeTemporaryDirectory(directory);
  });

  it('lose no acknowledged message and keep the order when a machine and each zone are cut off', async () => {
    expect(await cluster.mqadmin('doctor')).toMatchObject([{ what: 'proxies', isNotChecked: true }]);
    await cluster.mqadmin('switchMasters --spread');
    // One after the other, so that the balancer gives each proxy some connections of both.
    for (const client of CLIENTS) await startClient(client);

    await cutOff("a master's machine", (await cluster.untilInSync()).slice(0, 1));
    const first = await cluster.leaderZone();
    await cutOffZone('a zone with a master and the controller leader', first, 1);
    const leader = await cluster.leaderZone();
    const [second = 0, third = 0] = ZONES.filter((zone) => zone !== first).sort((a) => (a === leader ? 1 : -1));
    await cutOffZone('a zone with a master', second, 1);
    const withLeader = (await cluster.leaderZone()) === third;
    await cutOffZone(`a zone with slaves${withLeader ? ' and the controller leader' : ' only'}`, third, 0);

    for (const program of programs) await program.invoke('', 'quiet', LIMIT_MS);
    // A loss fails the test below, after it has been reported.
    await untilAll('the last deliveries', (stream) => stream.undelivered().length === 0).catch(() => {});
    process.stderr.write(
      `${tableOf(incidents, streams)
        .map((row) => row.join('\t'))
        .join('\n')}\n`,
    );
    if (process.env['BATONMQ_E2E_WRITE'] === '1') writeReport(incidents, streams);
    expect(streams.flatMap((stream) => [...stream.undelivered(), ...stream.violations()])).toEqual([]);
  });
});
