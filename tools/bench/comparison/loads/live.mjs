// Producers and consumers at once. A shape has the number of `queues` and of consumer `groups`.
import { promisify } from 'node:util';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { closedLoop, laneOf } from './closed-loop.mjs';
import { Connection } from './connection.mjs';
import { Deliveries } from './deliveries.mjs';
import { openLoop } from './open-loop.mjs';
import { PULL_BATCH, jsonOf, sendLanes } from './remoting.mjs';

const SENDS = { bytes: 1024, connections: 4, isNumbered: true };
const SENDS_IN_FLIGHT = 64;
/** Senders wait while this many messages have not reached all groups. */
const MAX_UNDELIVERED = 1024;
/**
 * A schedule continues for this long after its last counted message. If a message arrives while RocketMQ suspends a
 * pull, that pull wakes only at the queue's next message, or after up to 5 s.
 */
const TAIL_MS = 300;
/** Pull flags: commit an offset, wait for messages, and the subscription comes with the request. */
const PULL_FLAGS = 1 | 2 | 4;
/** As the Java push consumer. */
const LONG_POLL_MS = 15_000;
const NO_MESSAGES = [ResponseCode.PULL_NOT_FOUND, ResponseCode.PULL_RETRY_IMMEDIATELY];

/** A group has one connection, and always one pull in flight per queue. Each pull commits what the group has got. */
class ConsumerGroup {
  #socket;

  constructor(topic, index, queues, deliveries) {
    this.topic = topic;
    this.index = index;
    this.name = `${topic}-${index}`;
    this.queueIds = Array.from({ length: queues }, (_, queueId) => queueId);
    this.deliveries = deliveries;
  }

  async start({ master, queries }) {
    await queries.createGroup(master.address, this.name);
    this.#socket = await Connection.open(master.address, { keepsBodies: true });
    for (const queueId of this.queueIds) this.#consume(queueId);
  }

  /** @throws Error unless the broker has, for each queue, the offset that the group has reached */
  async checkCommits() {
    for (const queueId of this.queueIds) {
      const expected = this.deliveries.nextOffset(this.index, queueId);
      const found = await this.#committedOffset(queueId);
      if (found !== expected) throw new Error(`expected commit ${expected} in queue ${queueId}, found ${found}`);
    }
  }

  close() {
    this.#socket.close();
  }

  #consume(queueId) {
    const { deliveries, index } = this;
    const fixedFields = jsonOf({
      consumerGroup: this.name,
      topic: this.topic,
      queueId,
      maxMsgNums: PULL_BATCH,
      sysFlag: PULL_FLAGS,
      suspendTimeoutMillis: LONG_POLL_MS,
      subVersion: 0,
      subscription: '*',
      expressionType: 'TAG',
    }).slice(1);
    const pull = () => {
      const offset = deliveries.nextOffset(index, queueId);
      const fields = `{"queueOffset":"${offset}","commitOffset":"${offset}",${fixedFields}`;
      this.#socket.request(RequestCode.PULL_MESSAGE, fields, onResponse);
    };
    const onResponse = (code, head, records) => {
      try {
        if (code === ResponseCode.SUCCESS) deliveries.receive(index, queueId, records);
        else if (!NO_MESSAGES.includes(code)) throw new Error(`a pull failed: ${head}`);
        pull();
      } catch (error) {
        deliveries.fail(error);
      }
    };
    pull();
  }

  #committedOffset(queueId) {
    const fields = jsonOf({ consumerGroup: this.name, topic: this.topic, queueId });
    return new Promise((resolve, reject) => {
      this.#socket.request(RequestCode.QUERY_CONSUMER_OFFSET, fields, (code, head) => {
        if (code === ResponseCode.SUCCESS) resolve(Number(JSON.parse(head).extFields.offset));
        else reject(new Error(`no committed offset: ${head}`));
      });
    });
  }
}

/**
 * Starts the groups. Each of the `senders` sends one message per call, and returns the promises `acknowledged` and
 * `delivered`. `close` fails unless every group has received and committed every message.
 */
async function startTraffic(cluster, topic, { queues, groups }, inFlight) {
  const deliveries = new Deliveries(groups, queues);
  const consumers = Array.from({ length: groups }, (_, index) => new ConsumerGroup(topic, index, queues, deliveries));
  for (const consumer of consumers) await consumer.start(cluster);
  const producer = await sendLanes(cluster, topic, { ...SENDS, queues, inFlight });
  let sent = 0;
  const senderOf = (send) => () => {
    const delivered = deliveries.expect(sent++);
    return { acknowledged: send(), delivered };
  };
  async function isConsumed() {
    deliveries.check();
    if (!deliveries.isComplete) throw new Error(`all groups have only ${deliveries.completed}`);
    await Promise.all(consumers.map((consumer) => consumer.checkCommits()));
    return true;
  }
  async function close() {
    await cluster.processes.until(`each group has received and committed ${sent} messages`, isConsumed);
    producer.close();
    for (const consumer of consumers) consumer.close();
  }
  return { senders: producer.lanes.map((lane) => senderOf(promisify(lane))), deliveries, close };
}

/** Sends as fast as the consumers keep up, and counts a message when all groups have it. Latency is that of sends. */
export async function liveLoad(cluster, topic, shape) {
  const { senders, deliveries, close } = await startTraffic(cluster, topic, shape, SENDS_IN_FLIGHT);
  const lanes = senders.map((send) => {
    const recent = [];
    return laneOf(async () => {
      if (recent.length === MAX_UNDELIVERED / SENDS_IN_FLIGHT) await recent.shift();
      const { acknowledged, delivered } = send();
      recent.push(delivered);
      return acknowledged;
    });
  });
  async function run(ms) {
    const before = deliveries.completed;
    const result = await closedLoop(lanes, ms);
    deliveries.check();
    return { ...result, messages: deliveries.completed - before };
  }
  return { run, close };
}

/**
 * Sends `shape.perSecond` messages per second. Latency is from the scheduled time of a send until it is acknowledged
 * and the last group has the message.
 */
export async function pacedLiveLoad(cluster, topic, shape) {
  const { senders, deliveries, close } = await startTraffic(cluster, topic, shape, MAX_UNDELIVERED);
  async function run(ms) {
    const counted = Math.ceil((shape.perSecond * ms) / 1000);
    let started = 0;
    const lanes = senders.map((send) =>
      laneOf(async () => {
        const isCounted = started++ < counted;
        const { acknowledged, delivered } = send();
        await acknowledged;
        if (isCounted) await delivered;
        return 1;
      }),
    );
    const result = await openLoop(lanes, shape.perSecond, ms + TAIL_MS);
    deliveries.check();
    return { ...result, latencies: result.latencies.slice(0, counted) };
  }
  return { run, close };
}
