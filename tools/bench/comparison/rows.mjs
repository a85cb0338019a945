// What is measured, the most important first. A configuration is one cluster per side, which serves all its rows in
// this order. A row has an `id`, a `title`, and:
//   open        for each role of a side that takes part, (cluster, topic, javaClients) => a load;
//               see loads/closed-loop.mjs
//   paths       the code that it needs compiled; see COLD_SECONDS
//   warmedBy    a row that runs first on a cold cluster, because this one is unfit for a long warm-up
//   attributes  those of its topic, in addition to its message type
//   maxRounds   for long rounds
//   roundMs     the counted time of a round
//   isHeadline  it has long rounds, and the report says whether they varied by 10 % or more
//   live        the shape of producers and consumers at once, which have their own tables; see loads/live.mjs
//   isSweep     it has a result for each of several offered rates, and a plot instead of a place in the tables
//   isPaced     the rate is fixed, so only latency and cost are compared
//   isFailover  it is measured in trials of one round, each on new clusters; only their longest latency is compared
import { CLIENT, javaClientLoad, ownProducerLoad } from './loads/clients.mjs';
import { QUEUES } from './loads/closed-loop.mjs';
import { timerLoad, transactionLoad } from './loads/deferred.mjs';
import { liteLoad } from './loads/lite-topics.mjs';
import { liveLoad, pacedLiveLoad } from './loads/live.mjs';
import { sweepLoad } from './loads/open-loop.mjs';
import { peerReadLoad, peerSendLoad } from './loads/peers.mjs';
import { popLoad, pullLoad, sendLoad, sqlPullLoad } from './loads/remoting.mjs';
import * as scenarios from './loads/scenarios.mjs';

/** The least warm-up of a JVM for each code path, when a cluster first uses it. */
export const COLD_SECONDS = {
  send: 45,
  batch: 6,
  innerBatch: 6,
  pull: 12,
  sql: 6,
  longPoll: 18,
  pop: 15,
  timer: 9,
  level: 6,
  transaction: 12,
  proxy: 27,
  client: 12,
  push: 12,
  grpcSend: 36,
  grpcReceive: 24,
  lite: 12,
};

const KB = 1024;
const CONCURRENT = { bytes: KB, connections: 4, inFlight: 64 };
const SINGLE = { bytes: KB, connections: 1, inFlight: 1 };
const BATCHES = { ...CONCURRENT, inFlight: 512, batch: 32 };
const LARGE = { bytes: KB * KB, connections: 4, inFlight: 4 };

const SCATTERED = { queues: 32, connections: 4, messages: 128_000, isApart: true };

const withShape = (load, shape) => (cluster, topic) => load(cluster, topic, shape);
const peerSends = (shape) => (cluster) => peerSendLoad(cluster, shape);

const both = (open) => ({ ours: open, reference: open });
const allFour = (shape) => ({ ...both(withShape(sendLoad, shape)), peer: peerSends(shape) });
const withCeiling = (open) => ({ ...both(open), ceiling: open });

const row = (id, title, paths, open, options = {}) => ({
  id,
  title,
  paths,
  open,
  queues: QUEUES,
  roundMs: 1000,
  ...options,
});

const headline = (one) => ({ ...one, isHeadline: true, roundMs: 6000 });

const sends = withShape(sendLoad, CONCURRENT);
const pulls = (shape) => both(withShape(pullLoad, shape));
const securedSends = withShape(scenarios.securedLoad, CONCURRENT);
const send = (open) => row('send', 'send', ['send'], open);
const PLAIN_SENDS = send(allFour(CONCURRENT));
const afterSends = (id, title, open, options = {}) => row(id, title, [], open, { warmedBy: PLAIN_SENDS, ...options });

const SINGLE_SENDS = afterSends('single', 'send one at a time', both(withShape(sendLoad, SINGLE)), { roundMs: 3000 });

const FEATURES = [
  afterSends('timer', 'send timer messages', both(withShape(timerLoad, CONCURRENT)), {
    paths: ['timer'],
    roundMs: 2000,
  }),
  afterSends('transaction', 'send and commit transactions', both(withShape(transactionLoad, CONCURRENT)), {
    paths: ['transaction'],
    roundMs: 2000,
  }),
  // Last, because its checkpoints delay retention.
  row('pop', 'pop and acknowledge', ['pop'], both(popLoad), { roundMs: 2000 }),
];

/** How long after their due time messages reach a Java consumer, at a low and a high rate. */
const latenessRows = (kind, title) =>
  [100, 2000].map((perSecond) => {
    const load = javaClientLoad(kind, 'paced', { perSecond });
    const options = { paths: ['client', 'push', kind], isPaced: true, roundMs: 3000 };
    const rate = perSecond.toLocaleString('en');
    return afterSends(`late-${kind}-${perSecond}`, `lateness of ${title} at ${rate}/s`, both(load), options);
  });

const catchUp = (id, title, haFlowControlEnable) =>
  afterSends(id, title, both(withShape(scenarios.catchUpLoad, { haFlowControlEnable })), { maxRounds: 1 });

/** Ten groups get a lower fixed rate, because each message then wakes ten pulls. */
const LIVE_SHAPES = [
  { title: '16 queues, 1 group', queues: 16, groups: 1, perSecond: 1000 },
  { title: '100 queues, 1 group', queues: 100, groups: 1, perSecond: 1000 },
  { title: '16 queues, 10 groups', queues: 16, groups: 10, perSecond: 500 },
  { title: '100 queues, 10 groups', queues: 100, groups: 10, perSecond: 500 },
];

/** The highest rate, and then the latency at a fixed rate. */
function liveRows(live) {
  const { queues, groups, perSecond } = live;
  const id = `live-${groups}x${queues}`;
  const title = `send and consume, ${live.title}`;
  const options = { live, queues, paths: ['longPoll'], roundMs: 3000 };
  const fastest = afterSends(`${id}-rate`, title, both(withShape(liveLoad, live)), options);
  const pacedTitle = `${title}, at ${perSecond.toLocaleString('en')}/s`;
  const pacedOptions = { ...options, isPaced: true, warmedBy: fastest };
  return [fastest, afterSends(`${id}-latency`, pacedTitle, both(withShape(pacedLiveLoad, live)), pacedOptions)];
}

function failover(id, title) {
  const [java, peer] = [
    javaClientLoad('defaults', 'retry'),
    peerSends({ bytes: KB, inFlight: 1, isFailover: true }),
  ].map((open) => scenarios.failoverLoad(open, scenarios.FAULTS[id]));
  return row(id, title, [], { ...both(java), peer }, { queues: 1, maxRounds: 1, isFailover: true });
}

const withWorkers = scenarios.throughProxy(javaClientLoad('grpc', 'send', { connections: 2 }), { proxyWorkers: 2 });

const configuration = (id, title, options, rows) => ({
  title,
  ...options,
  rows: rows.map((row) => ({ ...row, id: `${id}/${row.id}` })),
});

/** With a lower minimum, a slow replica could drop out, and sends would be measured with two. */
const THREE = { replicas: 3, minInSync: 3 };

const SYNCED = { flushDiskType: 'SYNC_FLUSH' };

/** RocketMQ needs these for lite topics. They slow down its other sends, so no other row has them. */
const LITE_PROPERTIES = {
  enableLmq: true,
  enableMultiDispatch: true,
  maxLmqConsumeQueueNum: 1_000_000,
  rocksdbCQDoubleWriteEnable: true,
  combineCQUseRocksdbForLmq: true,
};

export const CONFIGURATIONS = [
  configuration('three', 'three replicas', THREE, [
    headline(PLAIN_SENDS),
    afterSends('offered', 'send at fixed rates', both(sweepLoad), { isPaced: true, isSweep: true }),
    afterSends('single', 'send one at a time', allFour(SINGLE)),
    afterSends(
      'library',
      'send with a client library',
      { ...both(javaClientLoad('remoting', 'send')), peer: peerSends(CLIENT) },
      { paths: ['client'] },
    ),
    afterSends('own-producer', 'send with `@batonmq/client`', { ours: ownProducerLoad }),
    headline(afterSends('batch', 'send batches of 32', allFour(BATCHES), { paths: ['batch'] })),
    afterSends('batch-queue', 'send batches of 32 to a `BatchCQ` topic', both(withShape(sendLoad, BATCHES)), {
      paths: ['innerBatch'],
      attributes: ['+queue.type=BatchCQ'],
      roundMs: 3000,
    }),
    afterSends('64kb', 'send 64 KB', allFour({ bytes: 64 * KB, connections: 4, inFlight: 16 })),
    headline(row('consume', 'consume a backlog', ['pull'], { ...pulls({}), peer: peerReadLoad })),
    row('consume-together', 'consume a backlog on one connection', ['pull'], pulls({ connections: 1 }), {
      roundMs: 3000,
    }),
    row('consume-apart', 'consume 32 queues at different positions', ['pull'], pulls(SCATTERED), {
      queues: SCATTERED.queues,
      roundMs: 3000,
    }),
    headline(afterSends('proxy', 'send through a proxy', both(scenarios.throughProxy(sends)), { paths: ['proxy'] })),
    afterSends('sustained', 'send for a minute', both(withShape(scenarios.sustainedLoad, CONCURRENT)), {
      maxRounds: 1,
    }),
    // A p99 needs at least a thousand requests.
    afterSends('1mb', 'send 1 MB', both(withShape(sendLoad, LARGE)), { roundMs: 3000 }),
    afterSends('cold-read', 'one at a time, beside reads from disk', both(scenarios.coldReadLoad), { paths: ['pull'] }),
    catchUp('catch-up', 'one at a time, beside a catch-up', false),
    catchUp('flow-control', 'one at a time, beside a catch-up with flow control', true),
    afterSends('end-to-end', 'end to end at 1,000/s', both(javaClientLoad('remoting', 'paced', { perSecond: 1000 })), {
      paths: ['client', 'push'],
      isPaced: true,
      roundMs: 3000,
    }),
    ...LIVE_SHAPES.flatMap(liveRows),
    ...FEATURES,
  ]),
  configuration(
    'recommended',
    'three replicas behind a proxy, TLS and access control',
    { ...THREE, proxy: 'standalone', isSecured: true },
    [headline(row('send', 'send', ['send', 'proxy'], both(securedSends)))],
  ),
  configuration('failover', 'failover', { replicas: 3, minInSync: 2, proxy: 'standalone', hasDefaultTimeouts: true }, [
    failover('hang', 'the master hangs'),
    failover('kill', 'the master is killed'),
  ]),
  configuration('one', 'one replica with an embedded proxy', { replicas: 1, proxy: 'embedded' }, [
    send(withCeiling(sends)),
    headline(row('grpc-send', 'gRPC: send', ['grpcSend'], withCeiling(javaClientLoad('grpc', 'send')))),
    headline(
      row(
        'grpc-consume',
        'gRPC: send and consume',
        ['grpcSend', 'grpcReceive'],
        both(javaClientLoad('grpc', 'consume')),
      ),
    ),
    row('grpc-workers', 'gRPC: send through two proxy workers instead', ['proxy'], { ours: withWorkers }),
    // Last, because the brokers keep flushing these queues.
    afterSends(
      'queues',
      'send to 10,000 queues',
      both(withShape(scenarios.manyQueuesLoad, { ...CONCURRENT, queues: 10_000 })),
      { queues: 10_000 },
    ),
  ]),
  configuration(
    'lite',
    'one replica behind a proxy',
    { replicas: 1, proxy: 'standalone', properties: LITE_PROPERTIES },
    [
      row('grpc', 'gRPC: send and consume 2,000 lite topics', ['grpcSend', 'grpcReceive', 'lite'], both(liteLoad), {
        roundMs: 3000,
      }),
    ],
  ),
  configuration('sql', 'one replica', { replicas: 1, properties: { enablePropertyFilter: true } }, [
    row('consume', 'scan a backlog with an SQL filter that matches 1 %', ['pull', 'sql'], both(sqlPullLoad), {
      roundMs: 3000,
    }),
  ]),
  configuration('sync', 'three replicas, `SYNC_FLUSH`', { ...THREE, properties: SYNCED }, [
    headline(send(both(sends))),
    SINGLE_SENDS,
    ...latenessRows('timer', 'timer messages'),
    ...latenessRows('level', 'a delay level'),
    ...FEATURES,
  ]),
  configuration('sync-alone', 'one replica, `SYNC_FLUSH`', { replicas: 1, properties: SYNCED }, [
    { ...send(both(sends)), roundMs: 3000 },
    SINGLE_SENDS,
  ]),
  configuration('distant', 'three replicas, 2 ms round trip', { ...THREE, delayMs: 1 }, [
    send(both(withShape(scenarios.distantLoad, CONCURRENT))),
  ]),
];
