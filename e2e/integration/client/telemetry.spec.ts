import { BatchConsumer, Producer, Worker } from '@batonmq/client';
import * as telemetry from '@opentelemetry/api';
import { W3CTraceContextPropagator } from '@opentelemetry/core';
import {
  InMemorySpanExporter,
  SimpleSpanProcessor,
  StackContextManager,
  TracerProvider,
} from '@opentelemetry/sdk-trace';
import { clientFixture, never } from '../support/client-fixture';

const exporter = new InMemorySpanExporter();
telemetry.trace.setGlobalTracerProvider(
  new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }),
);
telemetry.propagation.setGlobalPropagator(new W3CTraceContextPropagator());
telemetry.context.setGlobalContextManager(new StackContextManager().enable());
const tracer = telemetry.trace.getTracer('application');
const spansOf = (name: string) => exporter.getFinishedSpans().filter((span) => span.name === name);
const order = { topic: 'orders', body: 'a book', tags: 'new', keys: 'k' };

beforeEach(() => exporter.reset());

it('one trace leads from the caller through the send and the handler to the calls of the handler', async () => {
  const { client, run, consume, until } = await clientFixture();
  const producer = new Producer({ ...client, telemetry });
  const sent = tracer.startActiveSpan('request', (span) => producer.send(order).finally(() => span.end()));
  const { messageId } = await run(sent);
  await consume({ telemetry }, () => tracer.startSpan('query').end());
  await until(() => spansOf('process orders').length === 1);
  const chain = ['request', 'send orders', 'process orders', 'query'].flatMap(spansOf);
  const ids = chain.map((span) => span.spanContext().spanId);
  expect(chain.map((span) => span.parentSpanContext?.spanId)).toEqual([undefined, ...ids.slice(0, 3)]);
  const attributesOf = (operation: string) => ({
    'messaging.system': 'rocketmq',
    'messaging.operation.name': operation,
    'messaging.operation.type': operation,
    'messaging.client.id': expect.any(String),
    'messaging.destination.name': 'orders',
    'messaging.destination.partition.id': 'broker-a@0',
    'messaging.message.id': messageId,
    'messaging.rocketmq.message.tag': 'new',
    'messaging.rocketmq.message.keys': ['k'],
  });
  expect(chain.slice(1, 3).map(({ kind, attributes }) => [kind, attributes])).toEqual([
    [telemetry.SpanKind.PRODUCER, attributesOf('send')],
    [telemetry.SpanKind.CONSUMER, { ...attributesOf('process'), 'messaging.consumer.group.name': 'billing' }],
  ]);
});

it("each attempt of a job continues the sender's trace", async () => {
  const { client, member, run, until } = await clientFixture();
  await run(new Producer({ ...client, telemetry }).send(order));
  const worker = new Worker({ ...member, telemetry, retryDelayMs: 0 }, ({ attempt }) => {
    if (attempt === 1) throw new Error('not yet');
  });
  await run(worker.on('error', () => {}).start());
  await until(() => spansOf('process orders').length === 2);
  const { spanId } = spansOf('send orders')[0]!.spanContext();
  expect(
    spansOf('process orders').map(({ parentSpanContext, status }) => [parentSpanContext?.spanId, status.code]),
  ).toEqual([
    [spanId, telemetry.SpanStatusCode.ERROR],
    [spanId, telemetry.SpanStatusCode.UNSET],
  ]);
});

it('the span of a batch handler links to every kind of send', async () => {
  const { client, member, run, until, sleep } = await clientFixture();
  const options = { ...client, telemetry, autoBatch: true, group: 'shop' };
  const producer = new Producer({ ...options, checkTransaction: async () => 'commit' });
  await run(Promise.all([producer.send(order), producer.send(order), producer.sendBatch([order, order])]));
  await run(producer.sendInTransaction(order, async () => 'commit').then(() => sleep(1000)));
  await run(new BatchConsumer({ ...member, telemetry }, () => {}).start());
  await until(() => spansOf('process orders').length === 1);
  const { links, attributes } = spansOf('process orders')[0]!;
  const sends = spansOf('send orders').map((span) => span.spanContext().spanId);
  expect([sends.length, attributes['messaging.batch.message_count']]).toEqual([4, 5]);
  expect(new Set(links.map(({ context }) => context.spanId))).toEqual(new Set(sends));
});

it('a failed send and a handler that times out end their spans with an error', async () => {
  const { client, send, run, consume, until } = await clientFixture();
  const producer = new Producer({ ...client, telemetry, sendTimeoutMs: 100 });
  await expect(run(producer.send({ ...order, brokerName: 'missing' }))).rejects.toThrow();
  await send('1');
  await consume({ telemetry, handlerTimeoutMs: 1000 }, never);
  await until(() => spansOf('process orders').length === 1);
  expect(exporter.getFinishedSpans().map(({ status, attributes }) => [status.code, attributes['error.type']])).toEqual([
    [telemetry.SpanStatusCode.ERROR, 'SEND_FAILED'],
    [telemetry.SpanStatusCode.ERROR, 'HANDLER_TIMEOUT'],
  ]);
});
