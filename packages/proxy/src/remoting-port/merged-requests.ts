import { Requests, type RequestDeclaration } from '@batonmq/protocol';
import { ResponseCode, type RemotingCommand, type Response } from '@batonmq/remoting';
import { MAX_FRAME_BYTES } from '@batonmq/remoting/internals';

/** How to answer a request from all groups. Clients send these once per address of a route, without a broker name. */
export interface MergeRule {
  /** @param responses successful, and at least one */
  merge(responses: readonly RemotingCommand[]): Response;
  /** Whether a result is returned although some group failed, as a direct client would. */
  readonly acceptsPartial?: true;
  /** False for a request that is meant for one group only. */
  appliesTo?(request: RemotingCommand): boolean;
}

/** Leaves room for the header in a frame of 16 MiB. */
const MAX_BODY_BYTES = 15 * 1024 * 1024;

/** Responses of a group that has nothing to contribute. */
const NOTHING_THERE = new Set<number>([
  ResponseCode.QUERY_NOT_FOUND,
  ResponseCode.TOPIC_NOT_EXIST,
  ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
]);

function mergingBodies<H, B, RH, RB, BIn, RBIn>(
  { code, response }: RequestDeclaration<H, B, RH, RB, BIn, RBIn>,
  merge: (bodies: RB[]) => NoInfer<RBIn>,
  more?: Omit<MergeRule, 'merge'>,
): [number, MergeRule] {
  const bodyOf = (all: readonly RemotingCommand[]) =>
    response.body.encode(merge(all.map((one) => response.body.of(one))), MAX_FRAME_BYTES);
  return [code, { ...more, merge: (all) => ({ code: ResponseCode.SUCCESS, body: bodyOf(all) ?? [] }) }];
}

const offsetsOf = <K, V>(bodies: readonly { offsetTable: ReadonlyMap<K, V> }[]): Map<K, V> =>
  new Map(bodies.flatMap(({ offsetTable }) => [...offsetTable]));

/** For rates: tools ask once per group and add up the responses. */
const mean = (rates: readonly number[]): number => rates.reduce((sum, rate) => sum + rate, 0) / rates.length;

function mergeMessages(responses: readonly RemotingCommand[]): Response {
  const { header } = Requests.QueryMessage.response;
  const indexedMs = (one: RemotingCommand): number => header.of(one).indexLastUpdateTimestamp;
  const newest = responses.reduce((a, b) => (indexedMs(b) > indexedMs(a) ? b : a));
  let bytes = 0;
  const fitting = responses.flatMap(({ body }) => {
    bytes += body?.length ?? 0;
    return body && bytes <= MAX_BODY_BYTES ? [body] : [];
  });
  return {
    code: ResponseCode.SUCCESS,
    header: header.encode(header.of(newest)),
    body: fitting.length > 0 ? fitting : (newest.body ?? []),
  };
}

const RULES = new Map<number, MergeRule>([
  [Requests.QueryMessage.code, { merge: mergeMessages, acceptsPartial: true }],
  mergingBodies(Requests.GetTopicStatsInfo, (all) => ({
    offsetTable: offsetsOf(all),
    topicPutTps: mean(all.map((one) => one.topicPutTps)),
  })),
  mergingBodies(Requests.GetConsumeStats, (all) => ({
    offsetTable: offsetsOf(all),
    consumeTps: mean(all.map((one) => one.consumeTps)),
  })),
  mergingBodies(Requests.QueryConsumeTimeSpan, (all) => ({
    consumeTimeSpanSet: all.flatMap((one) => one.consumeTimeSpanSet),
  })),
  mergingBodies(Requests.QueryTopicConsumeByWho, (all) => ({
    groupList: [...new Set(all.flatMap((one) => one.groupList))],
  })),
  mergingBodies(Requests.QueryTopicsByConsumer, (all) => ({
    topicList: [...new Set(all.flatMap((one) => one.topicList))],
  })),
  mergingBodies(Requests.InvokeBrokerToResetOffset, (all) => ({ offsetTable: offsetsOf(all) }), {
    // A queue id or an offset has a different meaning in each group.
    appliesTo(request) {
      const { queueId, offset = -1 } = Requests.InvokeBrokerToResetOffset.header.of(request);
      return queueId < 0 && offset === -1;
    },
  }),
]);

/** Undefined if the request cannot be answered from all groups. @throws RemotingError if it is malformed */
export function mergeRuleOf(request: RemotingCommand): MergeRule | undefined {
  const rule = RULES.get(request.code);
  return rule?.appliesTo?.(request) === false ? undefined : rule;
}

/** Merges the responses of all groups. A failure is never reported as an empty or complete result. */
export function mergeResponses(rule: MergeRule, responses: readonly RemotingCommand[]): Response {
  const successes = responses.filter(({ code }) => code === ResponseCode.SUCCESS);
  const failure = responses.find(({ code }) => code !== ResponseCode.SUCCESS && !NOTHING_THERE.has(code));
  if (successes.length > 0 && (failure === undefined || rule.acceptsPartial)) return rule.merge(successes);
  const { code = ResponseCode.SYSTEM_ERROR, remark = 'no broker responds' } = failure ?? responses[0] ?? {};
  return { code, remark };
}
