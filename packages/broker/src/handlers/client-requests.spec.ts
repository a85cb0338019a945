import { silentLimits } from '@batonmq/host/internals';
import { RequestCode, RequestRouter, writeJson, type Peer, type RemotingCommand } from '@batonmq/remoting';
import { Budgets } from '../core/limits/budgets';
import type { SubscriptionGroups } from '../core/groups/subscription-groups';
import { MessageFilters } from '../core/filters/message-filters';
import { Tenants } from '../core/limits/tenants';
import { BrokerRole } from '../core/role/role';
import type { TopicConfig } from '../core/topics/topic-config';
import type { TopicTable } from '../core/topics/topic-table';
import { ClientRegistry } from '../core/clients/client-registry';
import { routeClientRequests } from './client-requests';

describe('a heartbeat of a consumer', () => {
  const body = writeJson({ clientID: 'c', consumerDataSet: [{ groupName: 'billing', subscriptionDataSet: [] }] });

  it.each([
    ['a master that has the group', 'master', true, true, ['%RETRY%billing']],
    ['a master where the group may not be made', 'master', false, false, []],
    ['a slave, whose table may be behind', 'slave', false, true, []],
    ['a broker without a role, which may be master soon', 'none', false, true, []],
  ] as const)('to %s', async (_what, current, known, registered, made) => {
    const role = new BrokerRole();
    role.current = current;
    const clients = new ClientRegistry({ monotonicMs: () => 0, wallMs: () => 0 }, () => undefined);
    const topics: string[] = [];
    const router = new RequestRouter();
    routeClientRequests(
      router,
      {
        tenants: new Tenants(),
        budgets: new Budgets(
          { limits: silentLimits(), clock: { monotonicMs: () => 0, wallMs: () => 0 } },
          new Tenants(),
        ),
        host: {} as never,
        config: {} as never,
        popSubscriptions: {} as never,
        symptoms: {} as never,
        limits: { of: () => ({ topics: () => {} }) } as never,
        clients,
        role,
        groups: { find: () => (known ? { retryQueueNums: 1 } : undefined) } as unknown as SubscriptionGroups,
        topics: {
          get: () => undefined,
          put: (topic: TopicConfig) => topics.push(topic.topicName),
        } as unknown as TopicTable,

        filters: new MessageFilters(),
      },
      {} as never,
    );
    const responded = new Promise<number>((resolve, reject) => {
      const peer = {
        id: 1,
        respond: (_to: unknown, { code }: { code: number }) => resolve(code),
        fail: (_to: unknown, error: unknown) => reject(error),
      } as unknown as Peer;
      const request = { code: RequestCode.HEART_BEAT, flag: 0, extFields: {}, body } as unknown as RemotingCommand;
      router.dispatch(request, peer);
    });
    expect(await responded).toBe(0);
    expect(clients.consumerGroup('billing') !== undefined).toBe(registered);
    expect(topics).toEqual(made);
  });
});
