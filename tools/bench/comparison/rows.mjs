// What is measured. A configuration is one cluster per side, which serves all its rows in this order.
// A row has an `id`, a `title`, and `open(cluster, topic, javaClients)`, which resolves to a load (see loads.mjs).
//   paths        the code that it needs compiled; see COLD_SECONDS
//   isPaced      the rate is fixed, so only latency and cost are compared
//   isLarge      it writes too much for a long warm-up
//   hasCeiling   bare-server.mjs is measured too
import { javaClientLoad, nodeClientLoad } from './client-loads.mjs';
import { popLoad, pullLoad, sendLoad } from './loads.mjs';

/** The least warm-up of a JVM for each code path, when a cluster first uses it. */
export const COLD_SECONDS = { send: 45, pull: 12, pop: 18, client: 12, push: 12, grpcSend: 36, grpcReceive: 24 };

const SIZES = { '128 B': 128, '1 KB': 1024, '64 KB': 64 << 10, '1 MB': 1 << 20 };

const send = (size, connections, inFlight) => ({
  id: `send-${size.replace(' ', '').toLowerCase()}-${connections}x${inFlight}`,
  title: `send ${size}, ${connections} × ${inFlight}`,
  paths: ['send'],
  isLarge: SIZES[size] > 1024,
  open: (cluster, topic) => sendLoad(cluster, topic, { bytes: SIZES[size], connections, inFlight }),
});
const SENDS = [send('1 KB', 4, 16), send('1 KB', 1, 1), send('128 B', 16, 1), send('64 KB', 4, 4), send('1 MB', 4, 1)];
const withCeiling = (row) => ({ ...row, hasCeiling: true });

const configuration = (id, title, options, rows) => ({
  title,
  ...options,
  rows: rows.map((row) => ({ ...row, id: `${id}/${row.id}` })),
});

export const CONFIGURATIONS = [
  configuration('three', 'three replicas', { replicas: 3 }, [
    ...SENDS,
    { id: 'pull', title: 'pull', paths: ['pull'], open: pullLoad },
    {
      id: 'java-send',
      title: 'Java client: send',
      paths: ['send', 'client'],
      open: javaClientLoad('remoting', 'send'),
    },
    {
      id: 'java-latency',
      title: 'Java client: end to end at 1,000/s',
      paths: ['send', 'client', 'push'],
      isPaced: true,
      open: javaClientLoad('remoting', 'paced', 1000),
    },
    // Last, because its checkpoints delay retention.
    { id: 'pop', title: 'pop and acknowledge', paths: ['pop'], open: popLoad },
  ]),
  configuration('one', 'one replica with a proxy', { replicas: 1, proxy: true }, [
    ...SENDS.map(withCeiling),
    { id: 'grpc-send', title: 'gRPC, Java client: send', paths: ['grpcSend'], open: javaClientLoad('grpc', 'send') },
    { id: 'grpc-node-send', title: 'gRPC, Node.js client: send', paths: ['grpcSend', 'client'], open: nodeClientLoad },
    {
      id: 'grpc-consume',
      title: 'gRPC, Java client: send and consume',
      paths: ['grpcSend', 'grpcReceive'],
      open: javaClientLoad('grpc', 'consume'),
    },
    {
      id: 'grpc-latency',
      title: 'gRPC, Java client: end to end at 300/s',
      paths: ['grpcSend', 'grpcReceive'],
      isPaced: true,
      open: javaClientLoad('grpc', 'paced', 300),
    },
  ]),
  configuration('sync', 'one replica, SYNC_FLUSH', { replicas: 1, syncFlush: true }, [withCeiling(SENDS[0])]),
];
