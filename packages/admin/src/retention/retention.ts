import { ClientError } from '@batonmq/cluster-client';
import { textOf } from '@batonmq/host';
import { RESERVE_TIME, Requests, reserveHoursOf, type Retention } from '@batonmq/protocol';
import type { AdminRpc } from '../admin-rpc';
import { BrokerAdmin } from '../brokers';
import { changeEach } from '../change-each';
import { mastersOf, type BrokerLocation, type BrokerSelector } from '../cluster';
import { mapLimited } from '../concurrency';
import { isUnsupported, unlessUnsupported } from '../errors';
import { TopicAdmin } from '../topics';
import { previewExpiry, type ExpiryPreview } from './expiry-preview';
import { checkReplicas, replicasOf } from './replica-check';
import { limitAfter } from './reserve-time';

const REPORT_TIMEOUT_MS = 30_000;
const CHANGE_TIMEOUT_MS = 10_000;

/** The retention at one broker of a replica group, usually its master. */
export interface GroupRetention extends BrokerLocation {
  /** Undefined if it is unknown. */
  readonly retention: Retention | undefined;
  /** Why it is unknown. */
  readonly problem?: string;
}

/** What one replica of a master's group keeps. */
export interface ReplicaRetention extends GroupRetention {
  /** Absent if replicas may exist whose addresses are unknown. */
  readonly replicaAddress?: string;
}

/** A checked start of keeping files, which can be shown for confirmation. Nothing changes until `apply`. */
export interface KeepFilesPlan {
  /** The masters of the replica groups that it changes. Those can no longer return to an earlier release. */
  readonly masters: readonly BrokerLocation[];
  /** The masters of the groups that keep files already. */
  readonly unchanged: readonly BrokerLocation[];
  /** The groups without controllers. A slave of theirs that is down has not been checked. */
  readonly withoutInventory: readonly string[];
  /** What the `reserve.time` that topics have already would delete. It omits those that would delete nothing. */
  readonly deletions: readonly ExpiryPreview[];
  /** @throws BatonError PARTLY_DONE if only some groups were changed */
  apply(): Promise<void>;
}

const unsupportedText = (address: string): string =>
  `${address} is RocketMQ or an earlier release, and has neither a retention per topic nor kept files`;

/** The retention of topics, and the kept files that it needs. Only BatonMQ brokers have them. */
export class RetentionAdmin {
  private readonly topics: TopicAdmin;

  constructor(private readonly rpc: AdminRpc) {
    this.topics = new TopicAdmin(rpc);
  }

  /**
   * For how long one broker keeps its topics, and what fills its disk.
   * @param topic default: the largest topics, and all that have a `reserve.time`
   * @returns undefined for RocketMQ and for earlier releases
   */
  at(address: string, topic?: string): Promise<Retention | undefined> {
    const options = { timeoutMs: REPORT_TIMEOUT_MS };
    return unlessUnsupported(this.rpc.json(address, 'the retention', Requests.GetRetention, { topic }, options));
  }

  /**
   * Like `at`, for the selected masters; with a topic, for those that have it. It fails only if all of them do.
   * @throws ClientError NOT_FOUND, NO_ROUTE
   */
  async list(selector: BrokerSelector = {}, topic?: string): Promise<GroupRetention[]> {
    const errors: unknown[] = [];
    const rows = await mapLimited(await this.mastersWith(selector, topic), async (master) => {
      try {
        const retention = await this.at(master.address, topic);
        return { ...master, retention, ...(retention === undefined && { problem: unsupportedText(master.address) }) };
      } catch (error) {
        errors.push(error);
        return { ...master, retention: undefined, problem: textOf(error) };
      }
    });
    if (errors.length === rows.length) throw errors[0];
    return rows;
  }

  /**
   * Tells what a change of a topic's `reserve.time` would delete in one replica group. Changes nothing.
   * @param hours undefined for the broker's retention
   * @returns undefined if it is known to delete nothing
   * @throws ClientError REQUEST_FAILED, RemotingError if the topic's settings cannot be read
   */
  async preview(master: BrokerLocation, topic: string, hours: number | undefined): Promise<ExpiryPreview | undefined> {
    const config = await this.topics.findConfig(master.address, topic);
    const beforeHours = reserveHoursOf(config?.attributes);
    if (config === undefined || limitAfter(beforeHours, hours, undefined) === undefined) return undefined;

    // A user who may change a topic needs no rights on the cluster.
    const broker = await this.at(master.address, topic).catch(() => undefined);
    const limit = limitAfter(beforeHours, hours, broker);
    const preview = limit && (await previewExpiry(this.rpc, master, topic, limit));
    return preview?.messages === 0 ? undefined : preview;
  }

  /**
   * Sets a topic's `reserve.time` at one master. Older messages are deleted, read or not; `preview` counts them.
   * @param hours undefined for the broker's retention
   * @throws ClientError BAD_OPTION; REQUEST_FAILED, with the reason, if it would have no effect
   */
  async set(address: string, topic: string, hours: number | undefined): Promise<void> {
    if (hours !== undefined && !(Number.isSafeInteger(hours) && hours >= 1)) {
      throw new ClientError('BAD_OPTION', `expected a whole number of hours from 1 as the retention, found ${hours}`);
    }
    const config = await this.topics.config(address, topic);
    if (hours === undefined && config.attributes?.[RESERVE_TIME] === undefined) return;
    const attributes = hours === undefined ? `-${RESERVE_TIME}` : `+${RESERVE_TIME}=${hours}`;
    await this.topics.save(address, { ...config, attributes });
  }

  /**
   * Plans that the selected replica groups keep files.
   * @throws ClientError REQUEST_FAILED, naming each replica that is RocketMQ or an earlier release, has tiered storage,
   * or cannot be asked; NOT_FOUND
   */
  async planKeepFiles(selector: BrokerSelector): Promise<KeepFilesPlan> {
    const groups = await mapLimited(await this.groupMasters(selector), async (master) => ({
      master,
      retention: await this.at(master.address),
    }));
    const changing = groups.filter(({ retention }) => retention?.keepsFiles !== true);
    const masters = changing.map(({ master }) => master);

    const checks = await mapLimited(masters, (master) => checkReplicas(this.rpc, master));
    const obstacles = checks.flatMap((check) => check.obstacles);
    if (obstacles.length > 0) {
      throw new ClientError('REQUEST_FAILED', `nothing was changed, because ${obstacles.join('; ')}`, {
        hint: 'upgrade and start every replica, remove a retired one with cleanBrokerMetadata, or select other replica groups',
      });
    }

    const reserving = changing.flatMap(({ master, retention }) =>
      (retention?.topics ?? []).flatMap(({ topic, reserveHours: hours }) =>
        hours === undefined ? [] : [{ master, topic, hours }],
      ),
    );
    const previews = await mapLimited(reserving, ({ master, topic, hours }) =>
      previewExpiry(this.rpc, master, topic, { hours, sparesUnread: false }),
    );
    return {
      masters,
      unchanged: groups.map(({ master }) => master).filter((master) => !masters.includes(master)),
      withoutInventory: masters.filter((_, at) => checks[at]?.hasInventory !== true).map((one) => one.brokerName),
      deletions: previews.filter(({ messages }) => messages !== 0),
      apply: async () => void (await changeEach(masters, ({ address }) => this.setKeptFiles(address, true))),
    };
  }

  /**
   * Makes the selected replica groups write no further kept files. Those that exist stay while they are needed.
   * @returns what each replica still has, without those that cannot have kept files
   * @throws ClientError REQUEST_FAILED while a topic has a `reserve.time`; BatonError PARTLY_DONE
   */
  async stopKeepingFiles(selector: BrokerSelector): Promise<ReplicaRetention[]> {
    const masters = await this.groupMasters(selector);
    await changeEach(masters, ({ address }) => this.setKeptFiles(address, false));
    return (await mapLimited(masters, (master) => this.atReplicas(master))).flat();
  }

  /** Each replica converts its log at its own time, so a slave can have files although its master has none. */
  private async atReplicas(master: BrokerLocation): Promise<ReplicaRetention[]> {
    const { addresses, obstacles } = await replicasOf(this.rpc, master);
    const rows = await mapLimited(addresses, (replicaAddress) =>
      this.at(replicaAddress).then(
        (retention) => (retention === undefined ? [] : [{ ...master, replicaAddress, retention }]),
        (error: unknown) => [{ ...master, replicaAddress, retention: undefined, problem: textOf(error) }],
      ),
    );
    return [...rows.flat(), ...obstacles.map((problem) => ({ ...master, retention: undefined, problem }))];
  }

  /** Private, because only `planKeepFiles` checks the other replicas. */
  private async setKeptFiles(address: string, isOn: boolean): Promise<void> {
    const request = { ...Requests.SetKeptFiles.request({ isOn }), timeoutMs: CHANGE_TIMEOUT_MS };
    try {
      await this.rpc.invoke(address, `turning kept files ${isOn ? 'on' : 'off'}`, request);
    } catch (cause) {
      if (!isUnsupported(cause)) throw cause;
      throw new ClientError('REQUEST_FAILED', unsupportedText(address), {
        hint: 'make a replica with this release master, or select other replica groups',
        cause,
      });
    }
  }

  private async mastersWith(selector: BrokerSelector, topic: string | undefined): Promise<BrokerLocation[]> {
    if (topic === undefined || selector.address !== undefined) return mastersOf(this.rpc, selector, topic);
    const route = await this.topics.route(topic);
    const masters = (await mastersOf(this.rpc, selector, topic)).filter((one) => route.brokers.has(one.brokerName));
    if (masters.length > 0) return masters;
    throw new ClientError('NOT_FOUND', `none of these masters has the topic ${topic}`);
  }

  /** An address stands for its replica group. */
  private async groupMasters(selector: BrokerSelector): Promise<BrokerLocation[]> {
    if (selector.address === undefined) return mastersOf(this.rpc, selector);
    const config = await new BrokerAdmin(this.rpc).config(selector.address);
    return mastersOf(this.rpc, { brokerName: config.get('brokerName') ?? '' });
  }
}
