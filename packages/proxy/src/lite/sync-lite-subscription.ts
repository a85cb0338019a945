import { declareLimit, type Host } from '@batonmq/host';
import type { LiteOffsetOption } from '@batonmq/protocol';
import { userOf, type Call } from '../call';
import type { MetadataCache } from '../cluster/metadata-cache';
import type { Routes } from '../cluster/routes';
import { OK, StatusError } from '../errors';
import { groupName, liteTopicName, topicName } from '../names';
import {
  LiteSubscriptionAction as Action,
  type Int64,
  type OffsetOption,
  type SyncLiteSubscriptionRequest,
} from '../proto/messaging.gen';
import type { ProxySettings } from '../settings';
import type { LiteConsumer, LiteConsumers } from './lite-consumers';
import { requireLiteGroup } from './lite-groups';

const RATE_LIMIT = declareLimit('maxSyncLiteSubscriptionRate');

/** @source LiteSubscriptionService: a full list may exceed a quota that was just lowered */
const QUOTA_MARGIN = 300;
/** Clients update their list only after a change has succeeded, so a full list may lack the changes of this period. */
const RACE_MS = 5000;

interface Deps {
  readonly host: Pick<Host, 'limits' | 'clock'>;
  readonly config: ProxySettings;
  readonly routes: Pick<Routes, 'of'>;
  readonly metadataCache: Pick<MetadataCache, 'group' | 'currentGroup'>;
  readonly liteConsumers: LiteConsumers;
}

/** Handles SyncLiteSubscription (news-5.5.md 4.3). */
export class SyncLiteSubscription {
  private window = { second: 0, adds: 0 };

  constructor(private readonly deps: Deps) {}

  readonly respond = (request: SyncLiteSubscriptionRequest, call: Call): Promise<object> =>
    this.sync(request, call).finally(() => this.deps.liteConsumers.charge(call, request.group?.name ?? ''));

  private async sync(request: SyncLiteSubscriptionRequest, call: Call): Promise<object> {
    const { config, routes, metadataCache, liteConsumers, host } = this.deps;
    const topic = topicName(request.topic);
    const group = groupName(request.group);
    // Deleting and setting one key of a large Map many times takes quadratic time.
    const names = [...new Set(request.liteTopicSet.map((name) => liteTopicName(name, config)))];

    // Not in parallel: if one lookup failed, the other would outlive the admission of this call.
    const { lite } = await requireLiteGroup(metadataCache, group, topic);
    const route = await routes.of(topic);
    const consumer = liteConsumers.touch(call.clientId, group, topic, call);
    const { subscriptions, changedMs } = consumer;
    const invoke = liteConsumers.invoker(call, subscriptions);

    const nowMs = host.clock.monotonicMs();
    for (const [name, ms] of changedMs) {
      if (nowMs - ms <= RACE_MS) break;
      changedMs.delete(name);
    }

    const checkQuota = (count: number, max: number): void => {
      if (count <= max) return;
      throw new StatusError(
        'LITE_SUBSCRIPTION_QUOTA_EXCEEDED',
        `the group ${group} allows ${lite.quota} lite topics per consumer`,
        {
          hint: 'unsubscribe, or raise its attribute lite.sub.client.quota',
        },
      );
    };

    switch (request.action) {
      case Action.PARTIAL_ADD:
        this.checkRate(nowMs, userOf(call));
        checkQuota(
          subscriptions.names.size + names.filter((name) => !subscriptions.names.has(name)).length,
          lite.quota,
        );
        await this.change(
          consumer,
          names,
          subscriptions.add(route, names, offsetOptionOf(request.offsetOption), invoke),
        );
        break;
      case Action.PARTIAL_REMOVE:
        checkQuota(names.length, Math.max(lite.quota + QUOTA_MARGIN, subscriptions.names.size));
        await this.change(consumer, names, subscriptions.remove(route, names, invoke));
        break;
      case Action.COMPLETE_ADD:
        checkQuota(names.length, lite.quota + QUOTA_MARGIN);
        replaceNames(consumer, new Set(names));
        await subscriptions.register(route, invoke);
        break;
      case Action.COMPLETE_REMOVE:
        await liteConsumers.remove({ clientId: call.clientId, group });
        break;
      default:
        throw new StatusError('BAD_REQUEST', `unknown action ${request.action}`);
    }

    return { status: OK };
  }

  private async change(
    { changedMs, subscriptions }: LiteConsumer,
    names: readonly string[],
    work: Promise<void>,
  ): Promise<void> {
    await work;
    if (subscriptions.isClosed) return;
    for (const name of names) {
      changedMs.delete(name);
      changedMs.set(name, this.deps.host.clock.monotonicMs());
    }
  }

  private checkRate(nowMs: number, user: string | undefined): void {
    const second = Math.floor(nowMs / 1000);
    if (this.window.second !== second) this.window = { second, adds: 0 };
    const max = this.deps.config.maxSyncLiteSubscriptionRate;
    if (this.window.adds >= max) {
      throw new StatusError(
        'TOO_MANY_REQUESTS',
        this.deps.host.limits.reached(RATE_LIMIT, user, `a proxy allows ${max} subscriptions per second`),
      );
    }
    this.window.adds += 1;
  }
}

function replaceNames(consumer: LiteConsumer, listed: ReadonlySet<string>): void {
  const {
    subscriptions: { names },
    changedMs,
  } = consumer;
  for (const name of names) if (!listed.has(name) && !changedMs.has(name)) names.delete(name);
  for (const name of listed) if (!changedMs.has(name)) names.add(name);
  consumer.isComplete = true;
}

function offsetOptionOf(option: OffsetOption | null | undefined): LiteOffsetOption | undefined {
  const types = { policy: 'POLICY', offset: 'OFFSET', tailN: 'TAIL_N', timestamp: 'TIMESTAMP' } as const;
  for (const [field, type] of Object.entries(types)) {
    const value: Int64 | null | undefined =
      option && Object.hasOwn(option, field) ? option[field as keyof OffsetOption] : undefined;
    if (value !== undefined && value !== null) {
      return { type, value: typeof value === 'number' ? value : value.toNumber() };
    }
  }
  return undefined;
}
