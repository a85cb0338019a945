import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { LocalCluster } from 'batonmq';
import { javaProgram, type OnEvent } from '../../harness/client-programs';
import { eventually } from '../../harness/deadline';
import { freePorts } from '../../harness/free-ports';
import { nodeProgram } from '../../harness/grpc-clients';
import type { LineProgram, ProgramEvent } from '../../harness/line-program';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import type { Tool } from '../../harness/tools';
import { interopSuite } from '../../harness/jest/interop-suite';

const LIMIT_MS = 60_000;
const KEYS = { allAckInSyncStateSet: 'true', minLiteTTl: '1000', liteTtlCheckInterval: '1000' };

type Start = (directory: string, args: { endpoint: string }, onEvent: OnEvent) => Promise<LineProgram>;
const node: Start = async (directory, args, onEvent) => nodeProgram('grpc-lite', directory, args, onEvent);
const java: Start = async (directory, args, onEvent) =>
  (await javaProgram('grpc-client-5.2.2', directory))('GrpcLite', args, onEvent);

const numbers = (from: number, to: number): string[] =>
  Array.from({ length: to - from }, (_, index) => String(from + index));

/** @param isEmbedded the proxy is part of the only broker, so there are no failovers */
function liteTopicSuite(title: string, needs: Tool[], start: Start, isEmbedded: boolean): void {
  interopSuite(title, needs, () => {
    const received: ProgramEvent[] = [];
    let directory: string;
    let cluster: LocalCluster;
    let program: LineProgram;

    const master = async (): Promise<string> => (await cluster.masterNode()).address;
    const attempt = (line: string): Promise<ProgramEvent> => program.invoke(line, 'done', LIMIT_MS);
    const run = async (...lines: string[]): Promise<void> => {
      for (const line of lines) expect([line, (await attempt(line))['error']]).toEqual([line, undefined]);
    };
    const bodies = (consumer: string, liteTopic: string): unknown[] =>
      received.filter((one) => one['consumer'] === consumer && one['liteTopic'] === liteTopic).map(({ body }) => body);
    const gets = async (consumer: string, liteTopic: string, expected: readonly string[]): Promise<void> => {
      await program.whileRunning(
        eventually(
          LIMIT_MS,
          `${consumer} gets ${liteTopic}`,
          async () => bodies(consumer, liteTopic).length >= expected.length,
        ),
      );
      expect(bodies(consumer, liteTopic)).toEqual(expected);
    };
    const failover = async (): Promise<void> => {
      if (isEmbedded) return;
      await cluster.until(
        'both are in sync',
        LIMIT_MS,
        async () => (await cluster.groupState()).syncStateSet.length === 2,
      );
      const { name, address } = await cluster.masterNode();
      await cluster.kill(name);
      await cluster.until(
        'a new master',
        LIMIT_MS,
        async () => ((await cluster.groupState()).masterAddress ?? address) !== address,
      );
      await cluster.restart(name);
    };
    const endOf = async (liteTopic: string) =>
      (await cluster.admin.liteTopics.topic(await master(), 'tasks', liteTopic)).topicOffset?.maxOffset;

    beforeAll(async () => {
      directory = await temporaryDirectory('lite-topics');
      const port = await freePorts(1);
      const proxyConfigPath = join(directory, 'rmq-proxy.json');
      writeFileSync(proxyConfigPath, JSON.stringify({ grpcServerPort: port }));
      const embedded = { brokers: 1, brokerProperties: { ...KEYS, enableProxy: 'true', proxyConfigPath } };
      const standalone = { brokers: 2, brokerProperties: KEYS, proxy: true };
      cluster = new LocalCluster({
        directory: join(directory, 'cluster'),
        nameServers: 1,
        ...(isEmbedded ? embedded : standalone),
      });
      await cluster.start();
      const { topics, groups } = cluster.admin;
      for (const [topicName, minutes] of [
        ['replies', -1],
        ['tasks', 1],
      ] as const) {
        const attributes = `+message.type=LITE,+lite.topic.expiration=${minutes}`;
        await topics.save(await master(), { topicName, readQueueNums: 2, writeQueueNums: 2, perm: 6, attributes });
        await groups.save(await master(), {
          groupName: `${topicName}-group`,
          attributes: { '+lite.bind.topic': topicName, '+lite.sub.model': 'Exclusive' },
        });
      }
      const endpoint = cluster.grpcEndpoint ?? `127.0.0.1:${port}`;
      program = await start(directory, { endpoint }, (event) => event.event === 'received' && received.push(event));
      await eventually(
        LIMIT_MS,
        'the proxy',
        async () => (await attempt('send replies probe x'))['error'] === undefined,
      );
      await run(
        'open first replies-group replies',
        'open second replies-group replies',
        'open waiter tasks-group tasks',
      );
      await run('subscribe waiter task', 'send tasks task old');
    });

    afterAll(async () => {
      program?.kill();
      await cluster?.stop();
      await removeTemporaryDirectory(directory);
    });

    it('consumes its lite topics in order', async () => {
      const sendAll = (from: number, to: number) =>
        run(...numbers(from, to).flatMap((body) => [`send replies a ${body}`, `send replies b ${body}`]));
      await run('subscribe first a');
      await sendAll(0, 20);
      await run('subscribe first b');
      await Promise.all([sendAll(20, 100), failover()]);
      await sendAll(100, 110);
      for (const name of ['a', 'b']) await gets('first', name, numbers(0, 110));
    });

    it('gets nothing after unsubscribing, and continues when it subscribes again', async () => {
      await run('unsubscribe first b', 'send replies b 110');
      await failover();
      await run('send replies b 111', 'send replies a 110');
      await gets('first', 'a', numbers(0, 111));
      expect(bodies('first', 'b')).toHaveLength(110);
      await run('subscribe first b');
      await gets('first', 'b', numbers(0, 112));
    });

    it('loses a lite topic to the next subscriber', async () => {
      await run('subscribe second a');
      await eventually(LIMIT_MS, 'the notice', async () => (await attempt('evicted first a'))['result'] === 'true');
      await run('send replies a 111');
      await failover();
      await run('send replies a 112');
      await gets('second', 'a', ['111', '112']);
      expect(bodies('first', 'a')).toHaveLength(111);
    });

    it("gets RocketMQ's errors for an invalid name and an exceeded quota", async () => {
      expect((await attempt('subscribe first a/b'))['error']).toContain('40020');
      await cluster.admin.groups.save(await master(), {
        groupName: 'replies-group',
        attributes: { '+lite.sub.client.quota': '1' },
      });
      expect((await attempt('subscribe first c'))['error']).toMatch(/42902|quota exceeded/i);
    });

    it('sees a lite topic expire, and start again', async () => {
      await gets('waiter', 'task', ['old']);
      await eventually(LIMIT_MS, 'the expiry', async () => (await endOf('task')) === 0, 500);
      await failover();
      await run('send tasks task new');
      await gets('waiter', 'task', ['old', 'new']);
      expect(await endOf('task')).toBe(1);
    });
  });
}

liteTopicSuite('rocketmq-client-nodejs 1.0.8, with a failover in each step', [], node, false);
liteTopicSuite('rocketmq-client-java 5.2.2, with a failover in each step', ['jdk', 'maven'], java, false);
liteTopicSuite('rocketmq-client-nodejs 1.0.8 and a proxy in the broker', [], node, true);
