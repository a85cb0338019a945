// Loads on Kafka and NATS JetStream; see tools/bench/go.
import { BACKLOG, allowanceOf } from './closed-loop.mjs';

const FILL_LIMIT_MS = 600_000;
const TRIAL_MS = 2000;
const CONNECT_MS = 300;

/** All sends share one client, so that it can batch them. `inFlight` counts messages. */
export async function peerSendLoad(cluster, { bytes, inFlight, batch = 1, isFailover = false }) {
  // NATS is fastest through its leader, and recovers soonest through a server that does not fail.
  const server = (cluster.master.index + Number(isFailover)) % cluster.replicas;
  const connect = (lingerMs) => cluster.invoke('connect', { server, isFailover, lingerMs });
  const shape = { bytes, lanes: inFlight / batch, count: batch, isFailover };
  const run = (ms, maxOperations = allowanceOf(cluster, batch * bytes, ms)) =>
    cluster.invoke('send', { ...shape, ms: Math.ceil(ms), maxOperations });

  /** Keeps the linger time with the highest rate. */
  async function tune(scale) {
    const { lingersMs } = cluster.side;
    if (lingersMs === undefined || inFlight === 1) return;
    const rates = [];
    for (const lingerMs of lingersMs) {
      await connect(lingerMs);
      // Not counted: the new client opens its connections.
      await run(CONNECT_MS * scale);
      const { messages, seconds } = await run(TRIAL_MS * scale);
      rates.push(messages / seconds);
    }
    await connect(lingersMs[rates.indexOf(Math.max(...rates))]);
  }

  await connect(0);
  return { run, tune, close() {} };
}

/** Reads a backlog again and again. The clients prefetch, so there is no latency of a request. */
export async function peerReadLoad(cluster) {
  const writer = await peerSendLoad(cluster, BACKLOG);
  await writer.run(FILL_LIMIT_MS, BACKLOG.messages);
  const read = (ms) => cluster.invoke('read', { lanes: 1, count: BACKLOG.messages, ms: Math.ceil(ms) });
  return { run: async (ms) => ({ ...(await read(ms)), latencies: [] }), close() {} };
}
