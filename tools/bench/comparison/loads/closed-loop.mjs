// A load is { run(ms), close() }. `run` works for about that long, and resolves to the number of `messages`, the
// `seconds` that they took, and `latencies` in ms. It rejects if any request fails. If the counted part of a round
// differs from the warm-up, the load also has `round(scale)`, which resolves to the same, and may have
// `beforeRound(scale)`. After the warm-up, `tune(scale)` may choose the client's settings.

export const QUEUES = 8;
/** What is written for a load that reads. */
export const BACKLOG = { bytes: 1024, connections: 4, inFlight: 256, messages: 64_000 };
const MAX_BYTES_PER_SECOND = 400 << 20;

/** Bounds disk use: a round ends early after this many requests of that size. */
export const allowanceOf = ({ replicas }, bytes, ms) =>
  Math.ceil(((ms / 1000) * MAX_BYTES_PER_SECOND) / replicas / bytes);

/**
 * Repeats each lane's operation, one at a time per lane, until `ms` have passed or `maxOperations` have begun.
 * @param lanes functions that start an operation, and call back with an error or the number of messages
 */
export function closedLoop(lanes, ms, maxOperations = Infinity) {
  const began = performance.now();
  const latencies = [];
  let messages = 0;
  let begun = 0;
  let running = lanes.length;
  return new Promise((resolve, reject) => {
    const next = (lane, since) => {
      if (since - began >= ms || begun++ >= maxOperations) {
        if (--running === 0) resolve({ messages, seconds: (since - began) / 1000, latencies });
        return;
      }
      lane((error, count) => {
        if (error) return reject(error);
        const now = performance.now();
        latencies.push(now - since);
        messages += count;
        next(lane, now);
      });
    };
    for (const lane of lanes) next(lane, began);
  });
}

/** A lane for an async function that resolves to the number of messages. */
export const laneOf = (operation) => (done) => operation().then((count) => done(undefined, count), done);
