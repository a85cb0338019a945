import type { Capability } from '@batonmq/broker';
import { Consumer, Producer } from '@batonmq/client';
import { Requests } from '@batonmq/protocol';
import { RequestCode } from '@batonmq/remoting';
import { TwoGroups } from '../static-topics/two-groups';

const TOPIC = 'Questions';
/** Longer than a consumer's first retry delay. */
const TIMEOUT_MS = 60_000;

/** The outcome of a request-reply workload with failovers. */
export interface RequestReplyRun {
  /** Received the matching reply. */
  readonly responded: readonly string[];
  /** Sending the request failed. */
  readonly rejected: readonly string[];
  /** The request was stored, but no reply arrived. */
  readonly silent: readonly string[];
  /** Received the reply to another request. */
  readonly mistaken: readonly string[];
}

/**
 * Runs two requesters and two responders on two replica groups. Requests go through broker-a, which fails over
 * repeatedly; replies go through either group.
 */
export async function runRequestReply(
  seed: number,
  end: 'kill' | 'crash',
  capabilities?: readonly Capability[],
): Promise<RequestReplyRun> {
  const flushDiskType = end === 'crash' ? 'SYNC_FLUSH' : 'ASYNC_FLUSH';
  const two = new TwoGroups(seed, { flushDiskType, allAckInSyncStateSet: 'true' }, capabilities);
  const { cluster } = two;
  const { world } = cluster;
  await two.start();
  const header = Requests.UpdateAndCreateTopic.header.encode({
    topic: TOPIC,
    defaultTopic: 'TBW102',
    readQueueNums: 4,
    writeQueueNums: 4,
    perm: 6,
    order: false,
    topicFilterType: 'SINGLE_TAG',
    topicSysFlag: 0,
    attributes: undefined,
  });
  await two.invoke('broker-a', RequestCode.UPDATE_AND_CREATE_TOPIC, header);

  const nameServers = cluster.namesrvAddress;
  for (const name of ['ann', 'bob']) {
    const replying = new Producer({ host: cluster.client(`${name}-replies`), nameServers });
    const options = { host: cluster.client(name), nameServers, group: 'experts', topic: TOPIC };
    void new Consumer(options, (request) => replying.reply(request, `re: ${String(request.body)}`)).start();
  }

  const run = { responded: [], rejected: [], silent: [], mistaken: [] } as Record<keyof RequestReplyRun, string[]>;
  let count = 0;
  let open = 0;
  let over = false;
  const requesters = ['carl', 'dora'].map((name) => new Producer({ host: cluster.client(name), nameServers }));
  const sendRequest = (caller: Producer): void => {
    if (over) return;
    const request = `q${count++}`;
    open++;
    void caller
      .request({ topic: TOPIC, body: request }, { timeoutMs: TIMEOUT_MS })
      .then(
        ({ body }) => run[String(body) === `re: ${request}` ? 'responded' : 'mistaken'].push(request),
        ({ code }: { code?: string }) => run[code === 'TIMEOUT' ? 'silent' : 'rejected'].push(request),
      )
      .finally(() => open--);
    world.after(20 + Math.floor(world.random.next() * 100), () => sendRequest(caller));
  };
  requesters.forEach(sendRequest);

  for (let round = 0; round < 2; round++) {
    await world.run(1000 + Math.floor(world.random.next() * 3000));
    const former = two.master('broker-a');
    former[end]();
    await cluster.until('another master', 60_000, () => two.hasMaster('broker-a') && two.master('broker-a') !== former);
    two.boot(former as ReturnType<TwoGroups['master']>, 'broker-a');
    await cluster.until('both follow again', 60_000, () => two.isWhole());
  }
  await world.run(1000);
  over = true;
  await cluster.until('no request is pending', TIMEOUT_MS * 2, () => open === 0);
  return run;
}
