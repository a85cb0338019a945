import { splitTopicGroup } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import type { Count } from '../../core/traffic/count';
import type { SpanName } from '../../core/traffic/rates';
import type { Traffic } from '../../core/traffic/traffic';

interface Statistic {
  readonly of: (traffic: Traffic, key: string) => Count | undefined;
  readonly what: 'messages' | 'bytes';
}

const ofTopic = ({ produced }: Traffic, topic: string): Count | undefined => produced.get(topic);
const ofPair =
  (pairs: 'given' | 'sentBack') =>
  (traffic: Traffic, key: string): Count | undefined => {
    const { topic, group } = splitTopicGroup(key);
    return traffic[pairs].get(topic, group);
  };

/**
 * The statistics that RocketMQ's tools request.
 * @source BrokerStatsManager
 */
const STATISTICS: Readonly<Record<string, Statistic>> = {
  TOPIC_PUT_NUMS: { of: ofTopic, what: 'messages' },
  TOPIC_PUT_SIZE: { of: ofTopic, what: 'bytes' },
  GROUP_GET_NUMS: { of: ofPair('given'), what: 'messages' },
  GROUP_GET_SIZE: { of: ofPair('given'), what: 'bytes' },
  SNDBCK_PUT_NUMS: { of: ofPair('sentBack'), what: 'messages' },
  BROKER_PUT_NUMS: { of: ({ allProduced }) => allProduced, what: 'messages' },
  BROKER_GET_NUMS: { of: ({ allConsumed }) => allConsumed, what: 'messages' },
};

/**
 * VIEW_BROKER_STATS_DATA (315): traffic over the last minute, hour and day (broker.md 11).
 * @source AdminBrokerProcessor
 */
export function routeRateRequests({ requests, traffic, rates }: BrokerCore): void {
  requests.handle(Requests.ViewBrokerStatsData, ({ header: { statsName, statsKey }, reply }) => {
    const statistic = Object.hasOwn(STATISTICS, statsName) ? STATISTICS[statsName] : undefined;
    const count = statistic?.of(traffic, statsKey);
    const over = (span: SpanName) => {
      const change = count === undefined ? undefined : rates.change(count, span);
      if (statistic === undefined || change === undefined) {
        throw new RequestRejected(ResponseCode.SYSTEM_ERROR, `The stats <${statsName}> <${statsKey}> not exist`);
      }
      const sum = change[statistic.what];
      return { sum, tps: sum / change.seconds, avgpt: change.requests === 0 ? 0 : sum / change.requests };
    };
    return reply({}, { statsMinute: over('minute'), statsHour: over('hour'), statsDay: over('day') });
  });
}
