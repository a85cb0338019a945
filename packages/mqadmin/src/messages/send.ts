import { Producer } from '@batonmq/client';
import { brokerWait } from '../cli/broker-wait';
import { clusterQuery } from '../cli/cluster-query';
import { requiredText, text, integer, integerOr, trueOrFalse } from '../cli/flags';
import { subcommand, type Context } from '../cli/subcommand';
import { alignedLines, table, type View } from '../output/view';

interface Attempt {
  readonly brokerName: string;
  readonly queueId: number | undefined;
  readonly isOk: boolean;
  readonly ms: number;
  readonly problem?: string;
}

/** Sends `count` messages one after the other. */
async function attempts(
  { nameServers, access }: Context,
  count: number,
  bytes: number,
  topicOf: (index: number) => string,
): Promise<Attempt[]> {
  await using producer = new Producer({ ...access, nameServers, group: 'TOOLS_PRODUCER', sendTimeoutMs: 5000 });
  const results: Attempt[] = [];
  for (let index = 0; index < count; index += 1) {
    const begunMs = performance.now();
    const took = (): number => Math.round((performance.now() - begunMs) * 100) / 100;
    try {
      const receipt = await producer.send({ topic: topicOf(index), body: 'a'.repeat(bytes) });
      results.push({ brokerName: receipt.brokerName, queueId: receipt.queueId, isOk: true, ms: took() });
    } catch (error) {
      const problem = (error as Error).message;
      results.push({ brokerName: '', queueId: undefined, isOk: false, ms: took(), problem });
    }
  }
  return results;
}

const averageMs = (results: readonly Attempt[]): number =>
  results.reduce((sum, { ms }) => sum + ms, 0) / Math.max(1, results.length);

const timesView = (results: readonly Attempt[]): View => {
  const { lines } = table(results, {
    '#Broker Name': ({ brokerName }) => brokerName || 'Unknown',
    '#QID': ({ queueId }) => queueId,
    '#Send Result': ({ isOk, problem }) => (isOk ? 'true' : `false: ${problem ?? ''}`),
    '#RT': ({ ms }) => ms.toFixed(2),
  });
  return {
    json: results,
    lines: [...lines, `Avg RT: ${averageMs(results).toFixed(2)}`],
    failed: results.some(({ isOk }) => !isOk),
  };
};

export const sendMessage = subcommand({
  flags: {
    topic: requiredText('-t, --topic <name>', 'topic'),
    body: requiredText('-p, --body <text>', 'its body, as UTF-8'),
    keys: text('-k, --key <keys>', 'keys, separated by spaces'),
    tags: text('-c, --tags <tag>', 'tag'),
    broker: text('-b, --broker <name>', 'to this broker name'),
    queueId: integer('-i, --qid <id>', 'to this queue'),
    trace: trueOrFalse('-m, --msgTraceEnable <true|false>', 'also write a trace, for queryMsgTraceById'),
  },
  async run(context, { topic, body, keys, tags, broker, queueId, trace = false }) {
    const { nameServers, access } = context;
    await brokerWait(context).forRegistration({ brokerName: broker, topic });
    await using producer = new Producer({ ...access, nameServers, group: 'TOOLS_PRODUCER', trace });
    const receipt = await producer.send({
      topic,
      body,
      ...(keys === undefined ? {} : { keys: keys.split(' ') }),
      ...(tags === undefined ? {} : { tags }),
      ...(queueId === undefined ? {} : { queueId }),
      ...(broker === undefined ? {} : { brokerName: broker }),
    });
    const row = [receipt.brokerName, receipt.queueId, 'SEND_OK', receipt.messageId];
    return { json: receipt, lines: alignedLines(['#Broker Name', '#QID', '#Send Result', '#MsgId'], [row]) };
  },
});

export const checkMsgSendRT = subcommand({
  flags: {
    topic: requiredText('-t, --topic <name>', 'topic'),
    amount: integerOr(100, '-a, --amount <count>', 'messages'),
    size: integerOr(128, '-s, --size <bytes>', 'size of each'),
  },
  run: async (context, { topic, amount, size }) => timesView(await attempts(context, amount, size, () => topic)),
});

export const sendMsgStatus = subcommand({
  flags: {
    brokerName: requiredText('-b, --brokerName <name>', 'broker name; each broker has a topic of this name'),
    size: integerOr(128, '-s, --messageSize <bytes>', 'size of each message'),
    count: integerOr(50, '-c, --count <count>', 'messages'),
  },
  run: async (context, { brokerName, size, count }) =>
    timesView(await attempts(context, count, size, () => brokerName)),
});

export const clusterRT = clusterQuery({
  flags: {
    amount: integerOr(100, '-a, --amount <count>', 'messages to each broker'),
    size: integerOr(128, '-s, --size <bytes>', 'size of each'),
    cluster: text('-c, --cluster <name>', 'one cluster (default: all)'),
    printLog: trueOrFalse('-p, --printLog <true|false>', 'ignored (RocketMQ compatibility): see --json'),
    room: text('-m, --machineRoom <name>', 'ignored (RocketMQ compatibility)'),
    interval: integer('-i, --interval <seconds>', 'repeat at this interval (default: once)'),
  },
  async run(context, { amount, size, cluster }) {
    const rows = [];
    for (const { cluster: name, brokerName } of await context.admin.brokers.masters({ cluster })) {
      const results = await attempts(context, amount, size, () => brokerName);
      const successCount = results.filter(({ isOk }) => isOk).length;
      const problem = results.find(({ isOk }) => !isOk)?.problem;
      if (problem !== undefined) context.printNote(`mqadmin: ${brokerName}: ${problem}`);
      rows.push({ cluster: name, brokerName, ms: averageMs(results), successCount, failCount: amount - successCount });
    }
    const { json, lines } = table(rows, {
      '#Cluster Name': (row) => row.cluster,
      '#Broker Name': (row) => row.brokerName,
      '#RT': ({ ms }) => ms.toFixed(2),
      '#successCount': ({ successCount }) => successCount,
      '#failCount': ({ failCount }) => failCount,
    });
    return { json, lines, failed: rows.some(({ failCount }) => failCount > 0) };
  },
});
