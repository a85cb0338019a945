// Loads whose messages become visible only after their send: timer messages and transactions.
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { RequestCode } from '@batonmq/remoting';
import { sum } from '../../capacity/usage.mjs';
import { QUEUES } from './closed-loop.mjs';
import { BROKER_NAME, connect, jsonOf, sendLoad } from './remoting.mjs';

const DELAY_MS = 1000;
const POLL_MS = 20;
/** Values of the system flag. */
const PREPARED = 4;
const COMMIT = 8;
/** Long enough for a broker to show a message that it does not hold back. */
const DISPATCH_MS = 300;

/** Sends, and lets each run end only when consumers can see all its messages. `drainMs` is how long that took. */
async function deliveredLoad(cluster, topic, shape) {
  const load = await sendLoad(cluster, topic, shape);
  const [socket] = await connect(cluster, 1);
  const maxOffset = promisify((queueId, done) =>
    socket.request(RequestCode.GET_MAX_OFFSET, jsonOf({ topic, queueId }), (code, head) =>
      code === 0 ? done(null, Number(JSON.parse(head).extFields.offset)) : done(new Error(`no offset: ${head}`), 0),
    ),
  );
  const visible = async () => sum(await Promise.all(Array.from({ length: QUEUES }, (_, id) => maxOffset(id))));
  let sent = 0;
  return {
    visible,
    async run(ms) {
      const result = await load.run(ms);
      const ended = performance.now();
      sent += result.messages;
      await cluster.processes.until(`${sent} messages are visible`, async () => (await visible()) >= sent, POLL_MS);
      return { ...result, drainMs: performance.now() - ended };
    },
    close() {
      load.close();
      socket.close();
    },
  };
}

/**
 * Each message is due a second after its send. `lateMs` is from the time at which the last one was due until all were
 * delivered.
 */
export async function timerLoad(cluster, topic, shape) {
  const load = await deliveredLoad(cluster, topic, { ...shape, properties: { TIMER_DELAY_MS: DELAY_MS } });
  async function run(ms) {
    const { drainMs, ...result } = await load.run(ms);
    // The delay starts before the response, so it can end that much sooner.
    const earliestMs = DELAY_MS - Math.max(...result.latencies.slice(-shape.inFlight)) - POLL_MS;
    if (drainMs < earliestMs) throw new Error(`expected a delay of ${DELAY_MS} ms, found ${Math.round(drainMs)} ms`);
    return { ...result, lateMs: Math.max(0, drainMs - DELAY_MS) };
  }
  return { run, close: load.close };
}

/** Sends a half message and commits it. Unlike a client library, it waits for the response to the commit. */
export async function transactionLoad(cluster, topic, shape) {
  const half = { ...shape, sysFlag: PREPARED, properties: { TRAN_MSG: true, PGROUP: 'bench' } };
  let beforeCommit;
  function commit(socket, head, done) {
    const { msgId, queueOffset, transactionId } = JSON.parse(head).extFields;
    const header = {
      producerGroup: 'bench',
      topic,
      bname: BROKER_NAME,
      msgId: transactionId,
      transactionId,
      // The id of a stored message ends with its offset in the commit log.
      tranStateTableOffset: queueOffset,
      commitLogOffset: parseInt(msgId.slice(-16), 16),
      commitOrRollback: COMMIT,
      fromTransactionCheck: false,
    };
    const onResponse = (code, response) => done(code === 0 ? undefined : new Error(`a commit failed: ${response}`), 1);
    const send = () => socket.request(RequestCode.END_TRANSACTION, jsonOf(header), onResponse);
    if (beforeCommit) beforeCommit.then(send, done);
    else send();
  }
  const load = await deliveredLoad(cluster, topic, { ...half, complete: commit });
  // The first transactions show that half messages are held back.
  beforeCommit = sleep(DISPATCH_MS).then(async () => {
    if ((await load.visible()) > 0) throw new Error('expected no message to be visible before its commit');
  });
  await Promise.all([beforeCommit, load.run(1)]);
  beforeCommit = undefined;
  return load;
}
