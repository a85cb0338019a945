// Runs the programs of docs/applications/outbox.md as separate processes, with a real PostgreSQL.
import { randomBytes, randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Admin } from '@batonmq/admin';
import { Producer } from '@batonmq/client';
import { propagation } from '@opentelemetry/api';
import type { Client } from 'pg';
import { masterOf, type Cluster } from '../../harness/cluster';
import { eventually } from '../../harness/deadline';
import { reportMeasurements } from '../../harness/measurements';
import { openCluster } from '../../harness/open-cluster';
import { E2E_ROOT, removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { TestProcess } from '../../harness/test-process';
import { interopSuite } from '../../harness/jest/interop-suite';
import { PostgresServer } from './postgres-server';

const EXAMPLE = join(E2E_ROOT, '../examples/outbox');
const LOAD = join(__dirname, 'outbox-load.mjs');

// The example is outside this TypeScript project, so it cannot be imported.
const { enqueue } = jest.requireActual<{
  enqueue: (transaction: Client, topic: string, orderKey: string, value: unknown, fields?: object) => Promise<void>;
}>('../../../examples/outbox/enqueue');

const LIMIT_MS = 30_000;

interface Order {
  readonly customer: string;
  readonly item: string;
}

const read = (file: string): string => readFileSync(join(E2E_ROOT, '..', file), 'utf8');

/** The guide's statement that begins with these words. */
function statementOfGuide(start: string): string {
  const statement = new RegExp(`^${start}[^;]*;`, 'm').exec(read('docs/applications/outbox.md'));
  if (statement === null) throw new Error(`the guide has no statement ${start}`);
  return statement[0];
}

function itemsByCustomer(orders: readonly Order[]): Record<string, string[]> {
  const items: Record<string, string[]> = {};
  for (const { customer, item } of orders) {
    items[customer] ??= [];
    items[customer].push(item);
  }
  return items;
}

interopSuite('the outbox', ['postgres', 'pgbouncer'], () => {
  const running: TestProcess[] = [];
  const clients: Client[] = [];
  let directory: string;
  let postgres: PostgresServer;
  let cluster: Cluster;
  let admin: Admin;
  let billing: TestProcess;
  /** For the programs that a test starts. */
  let variables: Record<string, string> = {};

  /** @param name of a program of the example, or `LOAD` */
  function start(name: string, ...args: string[]): TestProcess {
    const program = name === LOAD ? LOAD : join(EXAMPLE, `${name}.ts`);
    const env = { ...process.env, ...postgres.variables, ...variables };
    return new TestProcess([process.execPath, program, ...args], { env });
  }

  /** Starts a program that is killed after the test. */
  function run(name: string, ...args: string[]): TestProcess {
    const program = start(name, ...args);
    running.push(program);
    return program;
  }

  const startRelay = (): TestProcess => run('relay', cluster.namesrvAddress);

  beforeAll(async () => {
    postgres = await PostgresServer.create();
    await postgres.start();
    await postgres.query(read('examples/outbox/schema.sql'));
    directory = await temporaryDirectory('outbox');
    const brokerProperties = { autoCreateTopicEnable: 'false' };
    cluster = await openCluster({ directory, nameServers: 1, brokerProperties }, 'batonmq');
    await cluster.createTopic('orders', 4);
    admin = new Admin({ nameServers: cluster.namesrvAddress });
    billing = start('billing', cluster.namesrvAddress);
  });
  afterEach(async () => {
    variables = {};
    propagation.disable();
    await Promise.all(running.splice(0).map((one) => one.kill()));
    await Promise.all(clients.splice(0).map((one) => one.end()));
  });
  afterAll(async () => {
    await billing?.kill();
    await admin?.stop();
    await cluster?.stop();
    await postgres?.remove();
    if (directory) await removeTemporaryDirectory(directory);
  });

  async function begin(): Promise<Client> {
    const client = await postgres.connect();
    clients.push(client);
    await client.query('BEGIN');
    return client;
  }

  const add = (transaction: Client, customer: string, item: string, topic = 'orders') =>
    enqueue(transaction, topic, customer, { customer, item });

  async function commit(customer: string, ...items: string[]): Promise<void> {
    const transaction = await begin();
    for (const item of items) await add(transaction, customer, item);
    await transaction.query('COMMIT');
  }

  const count = async (rows: string): Promise<number> => (await postgres.query(`SELECT FROM ${rows}`)).length;
  const until = (what: string, probe: () => Promise<boolean>) => eventually(LIMIT_MS, what, probe, 100);
  const untilBlocked = () =>
    until('a statement waits for a lock', async () => (await count('pg_locks WHERE NOT granted')) > 0);
  const expireClaims = () => postgres.query('UPDATE outbox SET claimed_until = now()');

  const invoices = async () =>
    itemsByCustomer(await postgres.query<Order>('SELECT customer, item FROM invoices ORDER BY number'));

  async function expectInvoices(customer: string, items: string[]): Promise<void> {
    await until(`invoices of ${customer}`, async () => ((await invoices())[customer]?.length ?? 0) >= items.length);
    expect((await invoices())[customer]).toEqual(items);
  }

  /** Every stored copy of the matching customers' events, in the order of their queues. */
  async function published(prefix: string) {
    const messages = await admin.messages.all('orders');
    return messages
      .sort((one, other) => one.queueOffset - other.queueOffset)
      .map(({ body, properties }) => ({
        ...(JSON.parse(String(body)) as Order),
        sequence: Number(properties.get('sequence')),
      }))
      .filter(({ customer }) => customer.startsWith(prefix));
  }

  it("bills the guide's orders in sequence, and its relay stops on a signal", async () => {
    const relay = startRelay();
    for (const item of ['a book', 'a pen']) expect(await run('place-order', 'customer-7', item).exited).toBe(0);
    await expectInvoices('customer-7', ['a book', 'a pen']);
    expect([await relay.kill('SIGTERM'), relay.output]).toEqual([0, '']);
    expect(await count('outbox')).toBe(0);
  });

  it('works through PgBouncer, also with keys that need quoting', async () => {
    const { pooler, port } = await postgres.startPooler();
    running.push(pooler);
    variables = { PGPORT: String(port) };
    const customer = "pooled \\'; -- $1";
    startRelay();
    expect(await run('place-order', customer, 'a book').exited).toBe(0);
    await expectInvoices(customer, ['a book']);
    await until('the outbox is empty', async () => (await count('outbox')) === 0);
  });

  it('has the server end the statements of the application and the relay that wait for a lock', async () => {
    const migration = await begin();
    await migration.query('LOCK TABLE outbox');
    const relay = startRelay();
    const application = run('place-order', 'locked out', 'a book');
    const hasTimedOut = ({ output }: TestProcess): boolean =>
      output.includes('canceling statement due to statement timeout');
    await eventually(2 * LIMIT_MS, 'both time out', async () => [relay, application].every(hasTimedOut));
  });

  it('carries keys, tags, properties, bytes, a delay, a lite topic and the trace context', async () => {
    const [master] = await admin.brokers.masters();
    const topic = { readQueueNums: 1, writeQueueNums: 1, perm: 6 };
    await admin.topics.save(master!.address, { ...topic, topicName: 'hooks', attributes: '+message.type=LITE' });
    await cluster.createTopic('timeouts', 1);
    propagation.setGlobalPropagator({
      inject: (_context, carrier, setter) => setter.set(carrier, 'traceparent', 'of the request'),
      extract: (context) => context,
      fields: () => ['traceparent'],
    });
    const transaction = await begin();
    const dueMs = Date.now() + 3000;
    await enqueue(transaction, 'timeouts', 'k', 7, {
      keys: 'order-7',
      tags: 'cancel',
      properties: { a: 'b' },
      delayMs: 3000,
    });
    await enqueue(transaction, 'hooks', 'acme', Buffer.from([0, 255]), { liteTopic: 'acme' });
    await transaction.query('COMMIT');

    startRelay();
    const first = (name: string) => eventually(LIMIT_MS, name, async () => (await admin.messages.all(name))[0]);
    const timeout = await first('timeouts');
    expect(timeout).toMatchObject({ keys: [expect.any(String), 'order-7'], tags: 'cancel' });
    expect(Object.fromEntries(timeout.properties)).toMatchObject({ a: 'b', traceparent: 'of the request' });
    expect(Number(timeout.properties.get('TIMER_DELIVER_MS'))).toBeGreaterThanOrEqual(dueMs);
    const hook = await first('hooks');
    expect([hook.properties.get('__LITE_TOPIC'), [...hook.body]]).toEqual(['acme', [0, 255]]);
    await until('the outbox is empty', async () => (await count('outbox')) === 0);
  });

  it.each([
    [{ keys: 'two words' }, 'keys_have_no_spaces'],
    [{ liteTopic: 'a.b' }, 'lite_topic_name'],
    [{ liteTopic: 'a', delayMs: 1 }, 'lite_topic_is_not_delayed'],
  ])('fails the transaction for %j, which no producer accepts', async (fields, constraint) => {
    await expect(enqueue(await begin(), 'orders', 'refused', {}, fields)).rejects.toThrow(constraint);
  });

  it("holds a topic's events in a new relay while one of its replica groups is missing", async () => {
    expect(await count("outbox_groups WHERE topic = 'orders'")).toBe(1);
    await postgres.query("INSERT INTO outbox_groups VALUES ('orders', 'broker-b')");
    await commit('held', 'one');
    startRelay();
    await until('the reason', async () => (await count("outbox WHERE last_error LIKE '%waits for broker-b%'")) === 1);
    expect(await published('held')).toEqual([]);

    await postgres.query(statementOfGuide('DELETE FROM outbox_groups'));
    await expectInvoices('held', ['one']);
    await until('the outbox is empty', async () => (await count('outbox')) === 0);
  });

  it('follows the order of the commits, and numbers no event that was rolled back', async () => {
    startRelay();
    const beganFirst = await begin();
    await beganFirst.query('SELECT pg_current_xact_id()');
    const slow = await begin();
    await add(slow, 'overlap', 'enqueued first');
    await commit('bystander', 'overtakes');
    await expectInvoices('bystander', ['overtakes']);

    const waiting = add(beganFirst, 'overlap', 'began first').then(() => beganFirst.query('COMMIT'));
    await untilBlocked();
    await slow.query('COMMIT');
    await waiting;

    const failing = await begin();
    await add(failing, 'overlap', 'rolled back');
    await failing.query('ROLLBACK');
    await commit('overlap', 'last');
    await expectInvoices('overlap', ['enqueued first', 'began first', 'last']);
    expect((await published('overlap')).map(({ sequence }) => sequence)).toEqual([1, 2, 3]);
  });

  it('gets only a repeat from a relay that continues after another one has taken over', async () => {
    await until('the outbox is empty', async () => (await count('outbox')) === 0);
    await commit('frozen', 'one', 'two', 'three');
    // The lock holds the relay's claim until the relay is frozen, so it wakes up with an event that it has yet to send.
    const gate = await begin();
    await gate.query('LOCK TABLE outbox IN SHARE MODE');
    const frozen = startRelay();
    await untilBlocked();
    frozen.signal('SIGSTOP');
    await gate.query('COMMIT');
    await until('the claim', async () => (await count("outbox WHERE claimed_until > '-infinity'")) === 1);

    await expireClaims();
    startRelay();
    await expectInvoices('frozen', ['one', 'two', 'three']);
    frozen.signal('SIGCONT');
    await until('the late copy', async () => (await published('frozen')).at(-1)?.item === 'one');
    await commit('frozen', 'four');
    await expectInvoices('frozen', ['one', 'two', 'three', 'four']);
  });

  it('handles an event that is late, and no repeat', async () => {
    const producer = new Producer({ nameServers: cluster.namesrvAddress });
    const ids = [randomUUID(), randomUUID(), randomUUID()];
    for (const sequence of [2, 1, 2, 3]) {
      const value = { customer: 'late', item: `number ${sequence}` };
      const properties = { sequence: String(sequence) };
      await producer.send({ topic: 'orders', orderKey: 'late', keys: ids[sequence - 1] as string, properties, value });
    }
    await producer.stop();
    await expectInvoices('late', ['number 2', 'number 1', 'number 3']);
  });

  it('fails the transaction for a topic name that no broker accepts', async () => {
    await expect(add(await begin(), 'dotted', 'one', 'orders.created')).rejects.toThrow('outbox_topic_check');
  });

  it('reports no commit for a transaction that has caught the error of a statement', async () => {
    const program = `import { inTransaction } from './database.ts';
      await inTransaction((transaction) => transaction.query('SELECT 1 / 0').catch(() => {}));`;
    const env = { ...process.env, ...postgres.variables };
    const application = new TestProcess([process.execPath, '--input-type=module', '-e', program], {
      env,
      cwd: EXAMPLE,
    });
    expect(await application.closed).toBe(1);
    expect(application.output).toContain('the transaction was rolled back');
  });

  it('keeps a rejected event with its reason, and holds up only its key until it is deleted', async () => {
    await commit('customer-8', randomBytes(5 * 1024 * 1024).toString('base64'), 'behind it');
    const transaction = await begin();
    // More keys than the relay takes at once, all of them before the healthy one.
    for (let key = 0; key < 150; key += 1) await add(transaction, `blocked-${key}`, 'one');
    await transaction.query("UPDATE outbox SET claimed_until = 'infinity' WHERE order_key LIKE 'blocked-%'");
    await add(transaction, 'early', 'one', 'missing');
    await transaction.query('COMMIT');
    await commit('healthy', 'one', 'two');

    startRelay();
    await expectInvoices('healthy', ['one', 'two']);
    await until('both failures', async () => (await count('outbox WHERE last_error IS NOT NULL')) === 2);
    await postgres.query("DELETE FROM outbox WHERE order_key LIKE 'blocked-%'");
    const failures = await postgres.query<{ id: string }>(statementOfGuide('SELECT id, topic'));
    expect(failures).toMatchObject([
      { order_key: 'customer-8', last_error: expect.stringMatching(/limit|large/) },
      { order_key: 'early', last_error: expect.stringContaining('missing') },
    ]);
    expect(await published('customer-8')).toEqual([]);

    await postgres.query(statementOfGuide('DELETE FROM outbox WHERE').replace('EVENT-ID', String(failures[0]?.id)));
    await expectInvoices('customer-8', ['behind it']);
    await cluster.createTopic('missing', 1);
    await expireClaims();
    await until('the outbox is empty', async () => (await count('outbox')) === 0);
    expect((await admin.messages.all('missing')).length).toBeGreaterThan(0);
  });

  it('delivers every committed order in sequence, and no other, while each part is killed under load', async () => {
    let application = run(LOAD);
    const relays = [startRelay(), startRelay()];
    async function progress(): Promise<void> {
      const before = await count('invoices');
      await until('more invoices', async () => (await count('invoices')) >= before + 100);
    }

    await progress();
    await application.kill();
    application = run(LOAD);
    await progress();

    await relays.shift()?.kill();
    relays.push(startRelay());
    await progress();

    await postgres.crash();
    await postgres.start();
    await progress();

    const master = await masterOf(cluster);
    await cluster.kill(master.name);
    await progress();
    await cluster.restart(master.name);

    relays[0]?.signal('SIGSTOP');
    await expireClaims();
    await progress();
    relays[0]?.signal('SIGCONT');
    await progress();

    await application.kill();
    // The lock waits for a commit that the application has sent just before its end.
    await postgres.query('BEGIN; LOCK TABLE orders; COMMIT');
    await until('the outbox is empty', async () => (await count('outbox')) === 0);
    // PostgreSQL's own record of the commits, which owes nothing to the outbox's numbers.
    const committed = await postgres.query<Order>(
      "SELECT customer, item FROM orders WHERE customer LIKE 'load-%' ORDER BY pg_xact_commit_timestamp(xmin)",
    );
    const copies = await published('load-');
    const firstCopies = [...new Map(copies.map((copy) => [copy.item, copy])).values()];
    const expected = itemsByCustomer(committed);
    expect(itemsByCustomer(firstCopies)).toEqual(expected);
    for (const { customer, item, sequence } of copies) expect(expected[customer]?.[sequence - 1]).toBe(item);
    for (const [customer, items] of Object.entries(expected)) await expectInvoices(customer, items);
    expect([...relays, billing].map((one) => one.running)).toEqual([true, true, true]);
    reportMeasurements('outbox', { orders: committed.length, repeats: copies.length - firstCopies.length });
  });
});
