import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { join } from 'node:path';
import { Consumer, Producer, json } from '@batonmq/client';
import { freePorts } from '@batonmq/host';
import { main as mqadmin } from '@batonmq/mqadmin';
import { startCluster } from '@batonmq/testing';
import * as telemetry from '@opentelemetry/api';
import { W3CTraceContextPropagator } from '@opentelemetry/core';
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from '@opentelemetry/sdk-trace';
import { javaProgram } from '../../harness/client-programs';
import { masterOf, type Cluster } from '../../harness/cluster';
import { eventually } from '../../harness/deadline';
import { openCluster } from '../../harness/open-cluster';
import { E2E_ROOT, removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { interopSuite } from '../../harness/jest/interop-suite';
import { RecordingBackend } from './recording-backend';
import { startService } from './service';
import { startShop, type Order } from './shop';

const LIMIT_MS = 30_000;
const DELAY_MS = 3000;
const BROKER = { transactionTimeOut: '1000', transactionCheckInterval: '1000', messageDelayLevel: '1s 1s 1s 1s 1s 1s' };

type Command = 'place' | 'ship' | 'remind' | 'checkOut' | 'beginCheckOut' | 'payments';

/** The shop of docs/applications/send-and-consume.md in either language. */
interface RunningShop {
  /** @param number the price in cents, the step of a shipment, or a delay in ms */
  run(command: Command, id: string, number?: number): Promise<unknown>;
  stop(): Promise<void>;
}

type Start = (nameServers: string, record: (effect: string) => void, directory: string) => Promise<RunningShop>;

const inTypeScript: Start = async (nameServers, record) => {
  const backend = new RecordingBackend(record);
  const shop = await startShop(nameServers, backend);
  let begun: Promise<void> | undefined;
  const commands: Record<Command, (id: string, number: number) => unknown> = {
    place: (id, cents) => shop.place({ id, cents }),
    ship: (orderId, step) => shop.ship({ orderId, step }),
    remind: (id, delayMs) => shop.remind({ id, cents: 0 }, delayMs),
    checkOut: (id, cents) => shop.checkOut({ id, cents }),
    beginCheckOut: (id, cents) => {
      begun = shop.checkOut({ id, cents });
    },
    payments: (state) => {
      backend.isPaymentServiceDown = state === 'down';
    },
  };
  return {
    run: async (command, id, number = 0) => commands[command](id, number),
    async stop() {
      backend.release();
      await Promise.allSettled([begun, shop.stop()]);
    },
  };
};

const inJava: Start = async (namesrv, record, directory) => {
  const start = await javaProgram('spring-boot-starter-2.3.6', directory);
  const settings = join(E2E_ROOT, 'programs/java/spring-boot-starter-2.3.6/shop.properties');
  const program = start('ShopDriver', { namesrv, settings }, ({ event, text }) => {
    if (event === 'effect') record(String(text));
  });
  await program.first('ready', LIMIT_MS);
  return {
    async run(command, id, number = 0) {
      const { error } = await program.invoke(`${command} ${id} ${number}`, 'done', LIMIT_MS);
      if (error !== undefined) throw new Error(String(error));
    },
    stop: () => program.stop(),
  };
};

describe('the examples of the application guide in TypeScript', () => examples(inTypeScript));
interopSuite('the examples of the application guide in Java', ['jdk', 'maven'], () => examples(inJava));

it('the production example is ready, finishes its handler after SIGTERM, and continues the trace', async () => {
  const exporter = new InMemorySpanExporter();
  telemetry.trace.setGlobalTracerProvider(
    new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }),
  );
  telemetry.propagation.setGlobalPropagator(new W3CTraceContextPropagator());
  const mq = await startCluster({ brokers: 1 });
  const [printerPort, probePort] = (await freePorts(2)) as [number, number];
  const printer = createServer().listen(printerPort, '127.0.0.1');
  const requested = once(printer, 'request');
  const producer = new Producer({ nameServers: mq.nameServers, telemetry });
  const probeStatus = async () => (await fetch(`http://127.0.0.1:${probePort}`)).status;
  try {
    await producer.send({ topic: 'orders', body: 'a book' });
    const probe = await startService(mq.nameServers, `http://127.0.0.1:${printerPort}`, probePort);
    const [, response] = (await requested) as [unknown, ServerResponse];
    await eventually(LIMIT_MS, 'readiness', async () => (await probeStatus()) === 200);
    process.emit('SIGTERM');
    expect(await probeStatus()).toBe(503);
    response.end('an invoice');
    await once(probe, 'close');
    expect((await mq.messages('invoices', 1)).map(({ body }) => String(body))).toEqual(['an invoice']);
    expect(await mq.admin.lag.of('invoices')).toMatchObject({ lag: 0 });
    const spans = exporter.getFinishedSpans();
    expect(spans.map(({ name }) => name)).toEqual(['send orders', 'send invoices', 'process orders']);
    expect(spans[2]?.parentSpanContext?.spanId).toBe(spans[0]?.spanContext().spanId);
  } finally {
    printer.close();
    await producer.stop();
    await mq.stop();
  }
});

function examples(start: Start): void {
  const effects: string[] = [];
  let directory: string;
  let cluster: Cluster;
  let shop: RunningShop;
  let observer: Consumer<Order>;

  const countOf = (effect: string): number => effects.filter((one) => one === effect).length;
  const until = (effect: string): Promise<boolean> => eventually(LIMIT_MS, effect, () => countOf(effect) > 0);

  beforeAll(async () => {
    directory = await temporaryDirectory('client-guide');
    cluster = await openCluster({ directory: join(directory, 'cluster'), nameServers: 1, brokerProperties: BROKER });
    for (const topic of ['orders', 'shipments', 'reminders', 'checkouts']) await cluster.createTopic(topic, 4);
    const nameServers = cluster.namesrvAddress;
    shop = await start(nameServers, (effect) => effects.push(effect), directory);
    const topics = { reminders: '*', checkouts: '*' };
    observer = new Consumer({ nameServers, group: 'observer', topics, schema: json<Order>() }, ({ topic, value }) =>
      effects.push(`${topic} has ${value.id}`),
    );
    await observer.start();
  });

  afterAll(async () => {
    await Promise.allSettled([shop?.stop(), observer?.stop()]);
    await cluster?.stop();
    await removeTemporaryDirectory(directory);
  });

  it('delivers an ordinary message to every group', async () => {
    await shop.run('place', 'first', 100);
    for (const effect of ['confirmed first', 'charged first', 'booked 100']) await until(effect);
  });

  it('delivers a delayed message after its delay', async () => {
    const sentMs = Date.now();
    await shop.run('remind', 'unpaid', DELAY_MS);
    await until('reminders has unpaid');
    // The timer's precision is one second.
    expect(Date.now() - sentMs).toBeGreaterThanOrEqual(DELAY_MS - 1000);
  });

  it('delivers the messages of saved orders only, also if a check finds the transaction still running', async () => {
    await shop.run('checkOut', 'rejected');
    await shop.run('checkOut', 'saved');
    await shop.run('beginCheckOut', 'slow');
    await until('checkouts has saved');
    await until('checkouts has slow');
    expect(effects).not.toContain('checkouts has rejected');
  });

  it('retries three times, and delivers the dead letter again on request', async () => {
    await shop.run('payments', 'down');
    await shop.run('place', 'unlucky', 200);
    const admin = async (...argv: string[]): Promise<number> =>
      mqadmin([...argv, '-n', cluster.namesrvAddress], { out: () => {}, error: () => {} });
    await eventually(LIMIT_MS, 'a dead letter', async () => (await admin('topicStatus', '-t', '%DLQ%payments')) === 0);
    expect(countOf('failed to charge unlucky')).toBe(4);
    await shop.run('payments', 'up');
    // The topic of the dead letters can be visible just before the first one is.
    const redrive = async (): Promise<boolean> =>
      (await admin('redriveDeadLetters', '-g', 'payments')) === 0 && countOf('charged unlucky') > 0;
    await eventually(LIMIT_MS, 'the payment', redrive, 1000);
  });

  it('keeps the order of shipments through a failover, and books a repeated order once', async () => {
    const steps = [1, 2, 3, 4, 5, 6];
    await shop.run('place', 'repeated', 300);
    for (const step of steps) {
      if (step === 4) await cluster.kill((await masterOf(cluster)).name, 'SIGKILL');
      await shop.run('ship', 'parcel', step);
    }
    await shop.run('place', 'repeated', 300);
    await until('shipped parcel 6');
    await until('skipped repeated');
    const firstDeliveries = new Set(effects.filter((effect) => effect.startsWith('shipped')));
    expect([...firstDeliveries]).toEqual(steps.map((step) => `shipped parcel ${step}`));
    expect(countOf('booked 300')).toBe(1);
  });
}
