import { brokerConfig, part } from '@batonmq/config';
import { declareLimit } from '@batonmq/host';
import { Requests, pullRequests, variantOf } from '@batonmq/protocol';
import { RequestRejected, ResponseCode, type RequestInterceptor } from '@batonmq/remoting';
import { entryBytes } from '@batonmq/remoting/internals';
import { standardCapability } from '../../capability';
import type { BrokerCore } from '../../core/core';
import { ColdReadLimiter } from './cold-read-limiter';

const COLD_READS_LIMIT = declareLimit('coldDataFlowControl');

const keys = part(brokerConfig, 'cold reads', [
  'coldDataFlowControlEnable',
  'coldCtrStrategyEnable',
  'usePIDColdCtrStrategy',
  'cgColdReadThreshold',
  'globalColdReadThreshold',
  'dataReadAheadEnable',
]);

const ROUND_MS = 5000;
const MAX_QUEUES = 100_000;
/** READ_AHEAD_MODE uses the madvise constants. */
const NORMAL = '0';
const RANDOM = '1';

const declaration = {
  keys,
  requests: [
    Requests.UpdateColdDataFlowCtrConfig,
    Requests.RemoveColdDataFlowCtrConfig,
    Requests.GetColdDataFlowCtrInfo,
    Requests.SetCommitLogReadMode,
  ],
};

type Core = Pick<BrokerCore, 'host' | 'store' | 'requests' | 'queues' | 'tenants' | 'budgets'>;

/**
 * Throttles reads of old messages from disk, so that they do not slow down other clients. With
 * `coldDataFlowControlEnable`, each group has a byte quota per five seconds, and further pulls wait for the next round.
 * Reads of recent messages are not throttled.
 * @source ColdDataCgCtrService, ColdDataPullRequestHoldService
 */
export const coldReads = standardCapability(declaration, (core: Core, settings) => {
  const { host, requests, queues, store } = core;
  const meter = new ColdReadLimiter(() => settings);
  /** The group and queue pairs whose last read was cold. */
  const cold = new Set<string>();
  const held: (() => void)[] = [];
  const release = (): void => {
    for (const goOn of held.splice(0)) goOn();
  };
  const nameOf = (group = '', topic = '', queueId: string | number = ''): string => `${group}@${topic}@${queueId}`;

  queues.onRead((group, topic, queueId, { bytes, suggestPullingFromSlave: isOld }) => {
    if (!settings.coldDataFlowControlEnable || bytes === 0) return;
    const name = nameOf(group, topic, queueId);
    if (!isOld) return void (cold.size > 0 && cold.delete(name));
    meter.add(group, bytes, host.clock.wallMs());
    if (cold.size < MAX_QUEUES) cold.add(name);
  });

  const interceptor: RequestInterceptor = (request) => {
    if (cold.size === 0 || !variantOf(pullRequests, request.code)) return undefined;
    const { consumerGroup, topic, queueId } = Requests.PullMessage.header.of(request);
    if (!cold.has(nameOf(consumerGroup, topic, queueId)) || consumerGroup.startsWith('CID_RMQ_SYS_')) return undefined;
    const user = core.tenants.userOf(request);
    if (!settings.coldDataFlowControlEnable || !meter.isThrottled(consumerGroup, user)) return undefined;
    const reservation = core.budgets.payerOf(request).reserve(entryBytes(request));
    host.limits.reached(COLD_READS_LIMIT, user, `delaying the cold reads of the group ${consumerGroup}`);
    return new Promise<undefined>((resolve) => held.push(() => resolve(undefined))).finally(() =>
      reservation.release(),
    );
  };
  requests.intercept(interceptor);

  requests.handle(Requests.UpdateColdDataFlowCtrConfig, ({ body }) => {
    for (const line of body.split('\n')) {
      const at = line.indexOf('=');
      const group = line.slice(0, at).trim();
      const bound = Number(line.slice(at + 1));
      if (at < 1) continue;
      if (!Number.isSafeInteger(bound) || bound < 0) {
        throw new RequestRejected(ResponseCode.INVALID_PARAMETER, `${line}: group=bytes is expected`);
      }
      meter.setBound(group, bound);
    }
    return { code: ResponseCode.SUCCESS };
  });
  requests.handle(Requests.RemoveColdDataFlowCtrConfig, ({ body }) => {
    meter.removeBound(body.trim());
    return { code: ResponseCode.SUCCESS };
  });
  requests.handle(Requests.GetColdDataFlowCtrInfo, ({ reply }) => reply({}, meter.toJson()));
  requests.handle(Requests.SetCommitLogReadMode, ({ header: { mode } }) => {
    if (mode !== NORMAL && mode !== RANDOM) {
      throw new RequestRejected(ResponseCode.INVALID_PARAMETER, 'set commitlog readahead mode param value error');
    }
    store.readAhead(mode === NORMAL);
    return { code: ResponseCode.SUCCESS, remark: `set commitlog readahead mode success, mode: ${mode}` };
  });

  let stop = (): void => {};
  return {
    start: () => {
      store.readAhead(settings.dataReadAheadEnable);
      stop = host.timers.every(ROUND_MS, () => {
        meter.next(host.clock.wallMs());
        release();
      });
    },
    follow: release,
    stop: () => {
      stop();
      release();
    },
  };
});
