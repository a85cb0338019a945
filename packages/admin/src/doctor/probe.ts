import { sendRequest, type Session } from '@batonmq/client/internals';
import { ClientError, succeeded } from '@batonmq/cluster-client';
import { textOf } from '@batonmq/host';
import { decodeMessages, topicNameProblem } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { mapLimited } from '../concurrency';
import { isDenied } from '../errors';
import { WRITE, acceptsWrites } from './checks/write-permissions';
import { finding, type Finding } from './finding';
import type { BrokerSnapshot } from './snapshot';

/** Longer than a broker waits for its disk or its slaves, so that the response names the reason. */
const TIMEOUT_MS = 6000;
const READ_WAIT_MS = 3000;
const RETRY_MS = 100;
/** The pull may be suspended, and carries its own subscription. */
const PULL_FLAGS = 2 | 4;

/** Sends one message to each master and reads it back. @returns a finding for each group in which that failed */
export async function probeMasters(session: Session, masters: readonly BrokerSnapshot[]): Promise<Finding[]> {
  const outcomes = await mapLimited(masters, async (master) => {
    const { address, brokerName: name } = master;
    try {
      await sendAndRead(session, master);
      return [];
    } catch (error) {
      const problem = textOf(error);
      return isDenied(error) && acceptsWrites(master)
        ? [finding('unchecked', `probe of ${name}`, { subject: `a send to ${name}`, problem })]
        : [finding('probe-failed', `probe of ${name}`, { name, address, problem })];
    }
  });
  return outcomes.flat();
}

/** Each broker has a system topic of its own name, which RocketMQ's tools also test with, unless it is disabled. */
function topicOf({ brokerName, topics = [] }: BrokerSnapshot): string {
  const isWritable = topics.some(({ topicName, perm }) => topicName === brokerName && (perm & WRITE) !== 0);
  return isWritable && topicNameProblem(brokerName) === undefined ? brokerName : 'BenchmarkTest';
}

async function sendAndRead(session: Session, master: BrokerSnapshot): Promise<void> {
  const { clock, random } = session.host;
  const topic = topicOf(master);
  const body = Buffer.from(`mqadmin doctor ${random.bytes(8).toString('hex')}`);
  const message = { topic, body, sysFlag: 0, properties: '', bornTimestamp: Math.floor(clock.wallMs()) };
  const send = sendRequest('TOOLS_PRODUCER', message, { brokerName: master.brokerName, queueId: 0 });
  const sent = succeeded(await session.invoke(master.address, send, TIMEOUT_MS), `sending to ${topic}`);
  const { queueOffset } = Requests.SendMessageV2.response.header.of(sent);
  const pull = Requests.PullMessage.request({
    consumerGroup: 'TOOLS_CONSUMER',
    topic,
    queueId: 0,
    queueOffset,
    maxMsgNums: 1,
    sysFlag: PULL_FLAGS,
    commitOffset: 0,
    suspendTimeoutMillis: READ_WAIT_MS,
    subscription: '*',
    subVersion: 0,
    expressionType: 'TAG',
  });
  const deadlineMs = clock.monotonicMs() + READ_WAIT_MS;
  let pulled = await session.invoke(master.address, pull, TIMEOUT_MS);
  // While earlier messages are not readable yet, the offset lies beyond the queue, and the broker does not wait.
  while (pulled.code === ResponseCode.PULL_OFFSET_MOVED && clock.monotonicMs() < deadlineMs) {
    await session.pause(RETRY_MS);
    pulled = await session.invoke(master.address, pull, TIMEOUT_MS);
  }
  const [read] = decodeMessages(succeeded(pulled, `reading ${topic}`).body ?? Buffer.alloc(0));
  if (read?.body.equals(body) !== true) {
    throw new ClientError(
      'REQUEST_FAILED',
      `expected the probe at offset ${queueOffset} of ${topic}, found another message`,
    );
  }
}
