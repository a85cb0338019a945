import { yieldToEventLoop } from '@batonmq/host/internals';
import { liteQueueName, liteTopicProblem } from '@batonmq/message';
import type { Requests } from '@batonmq/protocol';
import type { Incoming, Reply, RequestHeader, Response } from '@batonmq/remoting';
import type { Payer } from '@batonmq/remoting/internals';
import { nowOf } from '../../../state/state-machine';
import { blockedMs, committedOf, movedTo, resume } from '../cursors/cursor';
import type { MasterState } from '../delivery/master-state';
import { lagOf } from '../lag';
import type { LiteService } from '../lite-service';
import { busy } from '../system-record';
import { invalid, type BoundGroup } from '../topics/catalog';

const NAMES_PER_TICK = 256;

type Header = RequestHeader<typeof Requests.ResetLiteTopics>;
type Totals = Reply<typeof Requests.ResetLiteTopics>['body'];

interface Reset {
  readonly state: MasterState;
  readonly group: BoundGroup;
  readonly header: Header;
  readonly payer: Payer;
  readonly totals: { -readonly [Key in keyof Totals]: Totals[Key] };
}

/** RESET_LITE_TOPICS. The change survives a failover once it is confirmed. */
export class ResetRequests {
  constructor(private readonly service: LiteService) {}

  readonly reset = ({ header, request, reply }: Incoming<typeof Requests.ResetLiteTopics>): Promise<Response> => {
    const { core, catalog } = this.service;
    const { liteTopic, timestamp, offset } = header;
    const { state } = this.service.requireMaster();
    const group = catalog.requireGroup(header.group, header.topic);
    const problem = liteTopic === undefined ? undefined : liteTopicProblem(liteTopic);
    if (problem !== undefined) throw invalid(problem);
    if (offset !== undefined && (liteTopic === undefined || timestamp !== undefined)) {
      throw invalid('an offset needs a lite topic, and excludes a time');
    }

    const totals = {
      liteTopicCount: 0,
      brokerOffset: 0,
      consumerOffset: 0,
      resetOffset: 0,
      replayed: 0,
      skipped: 0,
      blockedMs: 0,
    };
    const reset = { state, group, header, payer: core.budgets.payerOf(request), totals };
    return core.budgets.holding(request, async () => {
      let count = 0;
      for (const name of liteTopic === undefined ? this.namesOf(group) : [liteTopic]) {
        const atTime = await this.search(reset, name);
        await core.store.reads.complete(() => this.move(reset, name, atTime));
        if (++count % NAMES_PER_TICK === 0) await yieldToEventLoop(core.host.timers);
      }
      if (!header.isPreview) {
        this.service.leadership?.lag.forget(group.name);
        await state.confirmed();
      }
      return reply({}, totals);
    });
  };

  private *namesOf({ parent }: BoundGroup): Iterable<string> {
    const prefix = liteQueueName(parent, '');
    for (const { name } of this.service.core.store.lmqs.list(prefix)) yield name.slice(prefix.length);
  }

  /** The offset of the request's time, which may lie in a kept file; undefined if it has none. */
  private async search({ group, header: { timestamp }, payer }: Reset, liteTopic: string): Promise<number | undefined> {
    if (timestamp === undefined) return undefined;
    if (timestamp <= 0) return timestamp < 0 ? Infinity : 0;
    const queue = liteQueueName(group.parent, liteTopic);
    return this.service.core.queues.offsetByTime(queue, 0, timestamp, 'LOWER', payer.user);
  }

  /** @throws NotCached before any effect; RequestRejected */
  private move({ state, group, header, payer, totals }: Reset, liteTopic: string, atTime: number | undefined): void {
    if (state.isClosed) throw busy('the master has changed');
    const { first, end, cursor } = state.cursors.get(group, liteTopic);
    // A cursor would make the group a reader of a lite topic that is meant for others.
    if (end === 0 || (header.liteTopic === undefined && lagOf(state, group, liteTopic) === undefined)) return;
    const { offset } = header;
    if (offset !== undefined && (offset < first || offset > end)) {
      throw invalid(`${liteTopic} has the offsets ${first} to ${end}, not ${offset}`);
    }

    const now = nowOf(this.service.core.host.clock);
    const target = offset ?? atTime;
    const changed =
      target === undefined ? resume(cursor, now) : movedTo(cursor, Math.max(first, Math.min(target, end)));
    const from = committedOf(cursor);
    const to = committedOf(changed);
    if (!header.isPreview && (to !== from || cursor.leases.length > 0)) {
      // First, so that no master has the cursor without the position from which a wildcard group finds it.
      state.reopen(group, liteTopic, payer);
      state.cursors.set(group, liteTopic, changed, payer);
    }

    totals.liteTopicCount += 1;
    totals.brokerOffset += end;
    totals.consumerOffset += from;
    totals.resetOffset += to;
    totals.replayed += Math.max(0, from - to);
    totals.skipped += Math.max(0, to - from);
    totals.blockedMs = Math.max(totals.blockedMs, blockedMs(changed, now));
  }
}
