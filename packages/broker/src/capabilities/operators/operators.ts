import { brokerConfig, part } from '@batonmq/config';
import { Requests } from '@batonmq/protocol';
import { standardCapability } from '../../capability';
import type { BrokerCore } from '../../core/core';
import { brokerConsumeStats } from './broker-consume-stats';
import { clientCalls } from './client-calls';
import { cleaning } from './cleaning';
import { OffsetResets } from './offset-resets';
import { overviews } from './overviews';

const declaration = {
  keys: part(brokerConfig, 'operators', []),
  requests: [
    Requests.InvokeBrokerToResetOffset,
    Requests.GetConsumerRunningInfo,
    Requests.ConsumeMessageDirectly,
    Requests.InvokeBrokerToGetConsumerStatus,
    Requests.GetAllProducerInfo,
    Requests.GetBrokerConsumeStats,
    Requests.QueryConsumeQueue,
    Requests.ResetMasterFlushOffset,
    Requests.CloneGroupOffset,
    Requests.DeleteExpiredCommitLog,
    Requests.CleanExpiredConsumeQueue,
    Requests.CleanUnusedTopic,
  ],
};

type Core = Pick<
  BrokerCore,
  | 'host'
  | 'config'
  | 'store'
  | 'role'
  | 'topics'
  | 'groups'
  | 'offsets'
  | 'offsetChanges'
  | 'clients'
  | 'popSubscriptions'
  | 'traffic'
  | 'rates'
  | 'requests'
  | 'queues'
  | 'loadWaits'
  | 'limits'
  | 'lag'
  | 'budgets'
>;

/**
 * Adds admin requests: offset resets, consumer diagnostics, producer and lag reports, and disk cleanup (broker.md 7.6,
 * 10, 11).
 */
export const operators = standardCapability(declaration, (core: Core) => {
  const resets = new OffsetResets(core);
  core.requests.handleMatching(resets.find);
  core.requests.handle(Requests.InvokeBrokerToResetOffset, resets.reset);
  clientCalls(core.requests, core);
  overviews(core.requests, core);
  brokerConsumeStats(core.requests, core);
  cleaning(core.requests, core);
});
