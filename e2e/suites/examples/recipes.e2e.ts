import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { Producer } from '@batonmq/client';
import { freePorts } from '@batonmq/host';
import { main as mqadmin } from '@batonmq/mqadmin';
import { startCluster } from '@batonmq/testing';
import { eventually } from '../../harness/deadline';
import { E2E_ROOT } from '../../harness/paths';
import { startReports, startWebhooks } from './recipes';

const LIMIT_MS = 60_000;
const GUIDE = readFileSync(join(E2E_ROOT, '../docs/applications/send-and-consume.md'), 'utf8');

let mq: Awaited<ReturnType<typeof startCluster>>;
let producer: Producer;

beforeAll(async () => {
  mq = await startCluster({ brokers: 1 });
  producer = new Producer({ nameServers: mq.nameServers });
});

afterAll(async () => {
  await producer.stop();
  await mq.stop();
});

it('a report stays with its worker when another starts, and moves without losing an attempt at a stop', async () => {
  const events: string[] = [];
  await producer.send({ topic: 'reports', value: { id: 'annual' } });
  await using first = await startReports(mq.nameServers, {
    async render({ id }, signal) {
      events.push(`first begins ${id}`);
      await once(signal, 'abort');
      events.push(`first gives up: ${signal.reason.code}`);
    },
  });
  first.on('error', () => {});
  await eventually(LIMIT_MS, 'the first worker', () => events.length === 1);

  await using second = await startReports(mq.nameServers, {
    render: async ({ id }) => void events.push(`second renders ${id}`),
  });
  // It waits for 10 s, which is as long as the job's first lease.
  await first.stop();
  await eventually(LIMIT_MS, 'the second worker', () => events.length === 3);
  await second.stop();
  expect(events).toEqual(['first begins annual', 'first gives up: STOPPED', 'second renders annual']);
  expect((await mq.messages('%RETRY%renderer_reports', 1)).map(({ attempt }) => attempt)).toEqual([1]);
});

it('each tenant gets its webhooks in order and after its Retry-After, and one that waits holds up no other', async () => {
  const commands = [...GUIDE.matchAll(/`mqadmin (update[^`]*webhooks[^`]*)`/g)].map(([, line]) => line!.split(' '));
  expect(commands).toHaveLength(2);
  for (const argv of commands) {
    const own = argv.map((word) => (word === '127.0.0.1:9876' ? mq.nameServers : word));
    expect(await mqadmin(own, { out: () => {}, error: () => {} })).toBe(0);
  }

  const retryAfter: Record<string, () => string> = {
    seconds: () => '2',
    date: () => new Date(Date.now() + 3000).toUTCString(),
    blocked: () => '31536000',
    broken: () => 'soon',
  };
  const calls: { tenant: string; body: string; atMs: number }[] = [];
  const callsOf = (tenant: string) => calls.filter((call) => call.tenant === tenant);
  const [port] = (await freePorts(1)) as [number];
  await using endpoint = createServer((request, response) => {
    const tenant = request.url!.slice(1);
    void text(request).then((body) => {
      calls.push({ tenant, body, atMs: Date.now() });
      const header = callsOf(tenant).length === 1 ? retryAfter[tenant]?.() : undefined;
      response.writeHead(header === undefined ? 204 : 429, header === undefined ? {} : { 'retry-after': header }).end();
    });
  }).listen(port, '127.0.0.1');
  await once(endpoint, 'listening');

  const webhookUrlOf = (tenant: string) => `http://127.0.0.1:${port}/${tenant}`;
  const { notify, dispatcher } = await startWebhooks(mq.nameServers, producer, { webhookUrlOf });
  await using _ = dispatcher.on('error', () => {});
  const tenants = ['blocked', 'seconds', 'date', 'broken', 'healthy'];
  for (const step of [1, 2]) for (const tenant of tenants) await notify(tenant, [step]);

  await eventually(LIMIT_MS, 'the webhooks', () => calls.length === 12);
  const retried = ['[1]', '[1]', '[2]'];
  const bodies = tenants.map((tenant) => callsOf(tenant).map(({ body }) => body));
  expect(bodies).toEqual([['[1]'], retried, retried, retried, ['[1]', '[2]']]);
  for (const [rejected, accepted] of ['seconds', 'date'].map(callsOf)) {
    expect(accepted!.atMs - rejected!.atMs).toBeGreaterThan(1900);
  }
});
