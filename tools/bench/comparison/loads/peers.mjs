// Loads on Kafka and NATS JetStream; see tools/bench/go.
import { BACKLOG, allowanceOf } from './closed-loop.mjs';

const FILL_LIMIT_MS = 600_000;

/** All sends share one client, so that it can batch them. `inFlight` counts messages. */
export async function peerSendLoad(cluster, { bytes, inFlight, batch = 1, isFailover = false }) {
  // NATS is fastest through its leader, and recovers soonest through a server that does not fail.
  await cluster.invoke('connect', {
    server: (cluster.master.index + Number(isFailover)) % cluster.replicas,
    isFailover,
  });
  const shape = { bytes, lanes: inFlight / batch, count: batch, isFailover };
  return {
    run: (ms, maxOperations = allowanceOf(cluster, batch * bytes, ms)) =>
      cluster.invoke('send', { ...shape, ms: Math.ceil(ms), maxOperations }),
    close() {},
  };
}

/** Reads a backlog again and again. The clients prefetch, so there is no latency of a request. */
export async function peerReadLoad(cluster) {
  const writer = await peerSendLoad(cluster, BACKLOG);
  await writer.run(FILL_LIMIT_MS, BACKLOG.messages);
  const read = (ms) => cluster.invoke('read', { lanes: 1, count: BACKLOG.messages, ms: Math.ceil(ms) });
  return { run: async (ms) => ({ ...(await read(ms)), latencies: [] }), close() {} };
}
