// Compares what the console says with what clients experience, through a series of faults.
import { Consumer, Producer } from '@batonmq/client';
import { silentLog } from '@batonmq/host';
import { javaClient } from '../../harness/client-programs';
import { eventually } from '../../harness/deadline';
import { startMqconsole } from '../../harness/console-process';
import { brokerPortOf, masterOf, startAll } from '../../harness/deployment';
import { nodeProgram } from '../../harness/grpc-clients';
import { interopSuite } from '../../harness/jest/interop-suite';
import { startProxy } from '../../harness/proxied-cluster';
import { useScene } from './support/scene';
import { Tab } from './support/tab';
import { TwoGroups } from './support/two-groups';

const LIMIT_MS = 60_000;
const BANNER = /^(No working master in|The master of) broker-a/;

const until = (what: string, assert: () => unknown) =>
  eventually(LIMIT_MS, what, async () => {
    await assert();
    return true;
  });

interopSuite('the console tells the truth', ['chromium', 'jdk', 'maven'], () => {
  const scene = useScene((directory) => new TwoGroups(directory));
  const clientOptions = () => ({ nameServers: scene.cluster.namesrvAddress, log: silentLog });
  const newProducer = (options = {}) => {
    const producer = new Producer({ ...clientOptions(), ...options });
    scene.defer(() => producer.stop());
    return producer;
  };

  /** Sends one message after the other. Each outcome is the port of the broker that stored it, or `failed`. */
  function steadySends(topic: string, options = {}) {
    const producer = newProducer(options);
    const outcomes: (number | 'failed')[] = [];
    let sending: Promise<unknown> | undefined;
    const timer = setInterval(() => {
      sending ??= producer
        .send({ topic, body: 'tick' })
        .then(brokerPortOf, () => 'failed' as const)
        .then((outcome) => outcomes.push(outcome))
        .finally(() => {
          sending = undefined;
        });
    }, 50);
    const stop = async () => {
      clearInterval(timer);
      await sending;
    };
    scene.defer(stop);
    /** The outcomes of sends that begin from now on. */
    const next = async (count: number) => {
      const from = outcomes.length + 1;
      await eventually(LIMIT_MS, `${count} more sends`, () => outcomes.length >= from + count);
      return outcomes.slice(from, from + count);
    };
    return { outcomes, next, stop };
  }

  describe('under faults', () => {
    let sends: ReturnType<typeof steadySends>;
    const replicas = () => scene.tab.card('broker-a').getByRole('listitem').allInnerTexts();
    const idsByAddress = async () =>
      Object.fromEntries(
        (await replicas()).map((text) => [/\S+:\d+/.exec(text)?.[0], /Replica (\d+)/.exec(text)?.[1]]),
      );
    const banner = () => scene.tab.page.getByText(BANNER).allInnerTexts();
    const roles = async () => {
      const { admin, replicasOfA } = scene.cluster;
      const master = await masterOf(admin, replicasOfA);
      return { master, slaves: replicasOfA.filter((one) => one !== master) };
    };

    /** Sends succeed at the broker that the page calls master, and there is no banner. */
    const showsServing = () =>
      until('the page agrees with the sends', async () => {
        const ports = new Set(await sends.next(3));
        const masters = (await replicas()).filter((text) => /\nMaster\b/.test(text));
        expect(masters.map((text) => Number(/:(\d+)/.exec(text)?.[1]))).toEqual([...ports]);
        expect(await banner()).toEqual([]);
      });
    const showsOutage = (text: string) =>
      until('the page agrees with the failing sends', async () => {
        expect(await sends.next(1)).toEqual(['failed']);
        expect(await banner()).toEqual([text]);
      });

    beforeAll(async () => {
      await scene.cluster.admin.createTopic((await roles()).master.address, 'ticks', 2);
      sends = steadySends('ticks', { sendTimeoutMs: 2000 });
      await scene.tab.page.goto('/topology');
    });
    // Lists fail while their servers are down.
    afterEach(() => expect(scene.tab.takeErrors().filter((error) => !/status of (404|502)/.test(error))).toEqual([]));

    it('follows the master through a crash, and withdraws a choice for a switch', async () => {
      const { tab, cluster } = scene;
      await showsServing();
      const { master, slaves } = await roles();
      const id = (await idsByAddress())[slaves[0]!.address];
      await tab.click('Switch master', tab.card('broker-a'));
      await tab.fill({ [`Replica ${id}`]: true }, tab.dialog);
      await tab.sees(`→ replica ${id}`);
      await master.kill();
      await tab.sees('Down', tab.dialog);
      await until('the choice is withdrawn', async () =>
        expect(await tab.dialog.locator('button.primary').isDisabled()).toBe(true),
      );
      await tab.click('Cancel');
      await showsServing();
      await master.start();
      await cluster.recovered();
    });

    it('shows the banner while a live master has too few replicas, and no clean bill of health', async () => {
      const { tab, cluster } = scene;
      const { slaves } = await roles();
      await tab.click('Overview');
      const isClean = () =>
        tab
          .card('Health')
          .getByText(/^(No problems|Only warnings) found/)
          .isVisible();
      await eventually(LIMIT_MS, 'a clean report', isClean);
      await Promise.all(slaves.map((one) => one.kill()));
      await showsOutage('The master of broker-a rejects sends');
      await until('the report is withdrawn', async () => expect(await isClean()).toBe(false));
      await tab.click('Topology');
      await tab.check('rejecting');
      await startAll(slaves);
      await cluster.recovered();
      await showsServing();
    });

    it('shows the banner while the master is read-only', async () => {
      const { admin } = scene.cluster;
      const { address } = (await roles()).master;
      await admin.brokers.updateConfig(address, 'brokerPermission', '4');
      await showsOutage('The master of broker-a rejects sends');
      await admin.brokers.updateConfig(address, 'brokerPermission', '6');
      await showsServing();
    });

    it('keeps the ids without the controller, and the master without the name server too', async () => {
      const { tab, cluster } = scene;
      const ids = await idsByAddress();
      await cluster.controller.kill();
      await tab.sees('The controllers did not report the replica groups');
      await tab.sees('No controller responds');
      await showsServing();
      expect(await idsByAddress()).toEqual(ids);

      await cluster.nameServer.kill();
      await tab.sees('No name server responds');
      await showsServing();
      expect(await idsByAddress()).toEqual(ids);
      await tab.sees(/^no name server responds/, tab.card('Health'));
      expect(await tab.card('Health').innerText()).not.toMatch(/start the brokers|be serving/);
      await tab.check('no-name-server');
      await startAll([cluster.controller, cluster.nameServer]);
      await cluster.recovered();
    });

    it('marks a finding as outdated on every page, once a node has changed its state', async () => {
      const { tab, cluster } = scene;
      const read = async (name: string) => (await tab.page.request.get(`/api/${name}`)).json();
      const isCurrent = ({ report }: { report: { isOutdated: boolean; findings: { kind: string }[] } }) =>
        !report.isOutdated && report.findings.some(({ kind }) => kind === 'name-servers-down');
      await cluster.nameServer.kill();
      const { report } = await eventually(LIMIT_MS, 'the finding', async () => {
        const health = await read('health');
        return health.report !== undefined && isCurrent(health) && health;
      });
      await cluster.nameServer.start();
      await until('the console has noticed', async () =>
        expect((await read('topology')).nameServers[0].state).toBe('up'),
      );
      expect(isCurrent(await read('health'))).toBe(false);
      await cluster.recovered();

      // The next check would replace that answer at any moment.
      await tab.page.route('**/api/health*', (route) =>
        route.fulfill({ json: { report: { ...report, isOutdated: true } } }),
      );
      for (const path of ['/', `/topology/broker?address=${cluster.b.address}`, '/topology']) {
        await tab.page.goto(path);
        await tab.sees(/^no name server responds/, tab.card('Health'));
        await tab.sees(/^The result of .* may be outdated/, tab.card('Health'));
      }
      await tab.check('outdated');
      await tab.page.unroute('**/api/health*');
    });

    it('says what it cannot read if it starts during an outage, also in Chinese', async () => {
      const { browser, cluster } = scene;
      await cluster.nameServer.kill();
      const late = await startMqconsole(cluster.namesrvAddress);
      try {
        const tab = await Tab.open(browser, late.url);
        await tab.page.goto('/failovers');
        await tab.sees('The election history cannot be read');
        await tab.click('Overview');
        await tab.sees(/^could not check the controllers/);
        await tab.check('late-start');
        await tab.click('中文');
        await tab.sees(/^无法检查 Controller：“.+”$/);
        await tab.sees(/^所有 NameServer 均无响应.*：“.+”$/);
        await tab.page.close();
      } finally {
        await late.stop();
        await cluster.nameServer.start();
      }
      await cluster.recovered();
    });

    it('does not invent the start of an outage that no controller saw', async () => {
      const { tab, cluster } = scene;
      await showsServing();
      await cluster.controller.kill();
      await Promise.all(cluster.replicasOfA.map((one) => one.kill()));
      await showsOutage('No working master in broker-a');
      await startAll([cluster.controller, ...cluster.replicasOfA]);
      await cluster.recovered();
      await showsServing();
      await tab.page.goto('/failovers?broker=broker-a');
      expect(await tab.page.locator('.timeline > li').first().innerText()).toMatch(
        /Began before[^]*No master for an unknown time/,
      );
      await tab.check('unknown-start');
    });

    it('shows the lag that a consumer then finds, and none for a group that broadcasts', async () => {
      const { tab, cluster } = scene;
      await sends.stop();
      const { address } = (await roles()).master;
      await cluster.admin.groups.save(address, { groupName: 'clock' });
      for (const queueId of [0, 1]) {
        await cluster.admin.groups.commit(address, 'clock', { topic: 'ticks', brokerName: 'broker-a', queueId }, 0);
      }
      await tab.page.goto('/groups/clock');
      const lag = Number((await tab.value('Lag')).replace(',', ''));
      expect(lag).toBeGreaterThanOrEqual(sends.outcomes.filter((one) => one !== 'failed').length);

      let received = 0;
      const consumers = [
        new Consumer({ ...clientOptions(), group: 'clock', topic: 'ticks' }, () => void received++),
        new Consumer({ ...clientOptions(), group: 'screens', topic: 'ticks', broadcast: true }, () => {}),
      ];
      scene.defer(() => Promise.all(consumers.map((one) => one.stop())));
      await Promise.all(consumers.map((one) => one.start()));
      await until('the lag is gone', async () => expect(await tab.value('Lag')).toBe('0'));
      expect(received).toBe(lag);
      await tab.page.goto('/groups/screens');
      await tab.sees('The members broadcast');
      expect([await tab.value('Lag'), await tab.value('Lag in time')]).toEqual(['–', '–']);
    });

    it('marks everything as old while the console hangs', async () => {
      const { tab, mqconsole } = scene;
      await tab.page.goto('/topology');
      await tab.card('Latest failovers').getByRole('listitem').first().waitFor();
      mqconsole.signal('SIGSTOP');
      try {
        await tab.sees('The console does not respond');
        await tab.sees(/^Old data, from \d/);
        await tab.check('old');
      } finally {
        mqconsole.signal('SIGCONT');
      }
      await tab.page
        .getByText(/^Old data/)
        .first()
        .waitFor({ state: 'hidden' });
    });
  });

  describe('with two replica groups', () => {
    const configs = async () =>
      (await scene.cluster.admin.topics.configsOf('orders', {})).map(({ config }) => [
        config.writeQueueNums,
        config.readQueueNums,
        config.perm,
      ]);
    const refusals = (count: number) =>
      expect(scene.tab.takeErrors()).toEqual(Array(count).fill(expect.stringMatching(/status of 40[09]/)));

    it('saves only the changed field, and keeps the differences between the groups', async () => {
      const { tab, cluster } = scene;
      await tab.page.goto('/topics');
      expect(await tab.perform('Create topic', { Name: 'orders' })).toBe('Created orders');
      await tab.click('orders');
      expect(await tab.perform('Edit')).toMatch(/nothing was changed/);
      refusals(1);

      await tab.begin('Edit', { Permission: 'Read only' });
      const changed = { topicName: 'orders', readQueueNums: 9, writeQueueNums: 9, perm: 7 };
      await cluster.admin.topics.save(cluster.b.address, changed);
      expect(await tab.confirm()).toBe('Saved orders');
      expect(await configs()).toEqual([
        [8, 8, 4],
        [9, 9, 5],
      ]);
      await until('the route has it', async () =>
        expect((await cluster.admin.topics.route('orders')).queues.map(({ perm }) => perm & 2)).toEqual([0, 0]),
      );
      expect(await tab.perform('Send message', { Body: 'x' })).toMatch(/has no write permission/);
      refusals(1);
      expect(await tab.perform('Edit', { Permission: 'Read and write' })).toBe('Saved orders');
    });

    it('removes queues under a producer, and no send fails or is hidden', async () => {
      const { tab } = scene;
      const sends = steadySends('orders');
      await sends.next(20);
      await tab.begin('Edit', { 'Read queues': '2' });
      await tab.dialog.locator('button.primary').click();
      await tab.sees('The change would hide messages');
      await tab.check('hides-messages');
      await tab.click('Cancel');
      refusals(1);

      expect(await tab.perform('Edit', { 'Write queues': '2', 'Read queues': '2' })).toBe('Saved orders');
      await sends.next(40);
      await sends.stop();
      expect(sends.outcomes).not.toContain('failed');
      await until('no message is hidden', async () =>
        expect(await tab.value('Messages')).toBe(String(sends.outcomes.length)),
      );
    });

    it('sends once for a double click, and finds the message by a pasted id', async () => {
      const { tab, cluster } = scene;
      const posts: string[] = [];
      tab.page.on('request', (request) => request.method() === 'POST' && posts.push(request.url()));
      await tab.page.goto('/messages?topic=orders&by=scan&body=once');
      await tab.begin('Send message', { Body: 'once', Keys: 'once' });
      await tab.page.evaluate(
        '{ const form = document.querySelector("dialog form"); form.requestSubmit(); form.requestSubmit(); }',
      );
      await tab.sees(/^Sent message/);
      expect(posts).toHaveLength(1);
      await tab.click('Search');
      await until('the search has no end', async () => expect(await tab.rows('Messages')).toHaveLength(1));

      const [message] = await cluster.admin.messages.byKey('orders', 'once');
      await tab.fill({ 'Find by': 'Message ID' });
      await tab.fill({ 'Message ID': ` ${message!.messageId.toLowerCase()} ` });
      await tab.click('Search');
      await tab.page.waitForURL(/by=id/);
      await until('the result', async () => expect(await tab.rows('Messages')).toHaveLength(1));
    });

    it.each(['java', 'grpc'])('redrives and resets for a %s consumer', async (group) => {
      const { tab, cluster } = scene;
      const { admin, directory, namesrvAddress: namesrv } = cluster;
      const topic = `${group}-jobs`;
      const COUNT = 8;
      for (const { address } of await admin.brokers.masters()) {
        await admin.createTopic(address, topic, 2);
        await admin.groups.save(address, { groupName: group });
      }
      const producer = newProducer();
      const brokerNames = new Set<string>();
      for (let n = 0; n < COUNT; n++) brokerNames.add((await producer.send({ topic, body: `job ${n}` })).brokerName);
      expect(brokerNames.size).toBe(2);
      const failing = new Consumer({ ...clientOptions(), group, topic, from: 'first', maxRetries: 0 }, () => {
        throw new Error('not deployed yet');
      });
      await failing.start();
      await eventually(LIMIT_MS, 'the letters', async () => (await admin.deadLetters.count(group)) === COUNT);
      await failing.stop();

      let received = 0;
      const onEvent = ({ event }: { event: string }) => void (event === 'consumed' && received++);
      const proxy = group === 'grpc' ? await startProxy(namesrv) : undefined;
      const consumer = proxy
        ? nodeProgram('grpc-reader', directory, { endpoint: `127.0.0.1:${proxy.port}`, group, topic }, onEvent)
        : (await javaClient('client-5.4.0', directory)).consumer({ namesrv, group, topic }, onEvent);
      try {
        await consumer.first('ready', LIMIT_MS);
        for (const { address } of await admin.brokers.masters()) {
          await eventually(LIMIT_MS, 'it is online', () => admin.groups.connectionAt(address, group));
          // A redrive waits for this proof that a push consumer reads its retries.
          const readsRetries = async () =>
            (await admin.groups.progressAt(address, group)).queues.some((one) => one.topic === `%RETRY%${group}`);
          if (proxy === undefined) await eventually(LIMIT_MS, 'it has committed', readsRetries);
        }
        await tab.page.goto(`/dead-letters/${group}`);
        await tab.sees(`1–${COUNT} of ${COUNT}`);
        expect(await tab.perform('Redrive')).toBe(`Messages redriven: ${COUNT}`);
        await until('the letters arrive', () => expect(received).toBe(COUNT));

        await tab.page.goto(`/groups/${group}`);
        await until('it has caught up', async () => expect(await tab.value('Lag')).toBe('0'));
        await tab.begin('Reset offsets', { 'Reset to': 'The oldest message' });
        await tab.sees(`Messages delivered again: up to ${COUNT}. Messages skipped: 0.`);
        expect(await tab.confirm()).toMatch(/were reset$/);
        await until('the messages arrive again', () => expect(received).toBe(2 * COUNT));
      } finally {
        consumer.kill();
        await proxy?.stop();
      }
    });

    it('marks counts as partial while a replica group is down, and changes nothing without the controller', async () => {
      const { tab, cluster } = scene;
      await cluster.b.kill();
      await tab.page.goto('/topics/orders');
      await tab.sees('No complete result from broker-b');
      expect(await tab.value('Messages')).toMatch(/^≥ \d/);
      await tab.check('partial');
      await cluster.b.start();
      await cluster.recovered();

      await cluster.controller.kill();
      await tab.page.goto('/groups/java');
      await until('the console has noticed', async () => {
        const { controllerProblem } = await (await tab.page.request.get('/api/topology')).json();
        expect(controllerProblem).toBeDefined();
      });
      expect(await tab.perform('Edit', { Retries: '1' })).toMatch(/the controllers cannot tell/);
      await tab.page.goto('about:blank');
      await cluster.controller.start();
      await cluster.recovered();
      expect(tab.takeErrors().filter((error) => !/status of (404|502)/.test(error))).toEqual([]);
    });

    it.each([
      ['/dead-letters/nosuch', 'there is no consumer group nosuch'],
      ['/failovers?broker=nosuch', 'there is no replica group nosuch'],
    ])('does not show %s as an empty list', async (path, text) => {
      const { tab } = scene;
      await tab.page.goto(path);
      await tab.sees(text);
      await tab.page.goto('about:blank');
      expect(tab.takeErrors().filter((error) => !error.includes('status of 404'))).toEqual([]);
    });
  });
});
