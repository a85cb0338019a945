import type { ReplicaGroup } from '@batonmq/broker-ha';
import type { MessageStore } from '@batonmq/broker-store';
import { errorFields, type Host } from '@batonmq/host';
import { SharedTask } from '@batonmq/host/internals';
import { decodeMessages } from '@batonmq/message';
import { Requests, StaticTopicHeader } from '@batonmq/protocol';
import {
  RequestRejected,
  ResponseCode,
  type OutgoingRequest,
  type RemotingCommand,
  type RemotingClient,
} from '@batonmq/remoting';
import type { BrokerSettings } from '../settings';
import type { BrokerRole } from '../role/role';
import type { TopicTable } from '../topics/topic-table';
import type { SubscriptionGroups } from '../groups/subscription-groups';
import type { MetadataSync } from '../sync/metadata-sync';
import type { Checkpointer } from '../storage/checkpointer';
import type { JsonFile } from '../metadata/json-file';
import { resetKey, type StartOffset, type ConsumerOffsets } from './consumer-offsets';
import { RecentOffsets } from './recent-offsets';

/** Further queues resume from the master's offsets, which repeats messages but loses none. */
const MAX_QUEUES = 100_000;
const TIMEOUT_MS = 3000;
/** There is one attempt per second. */
const MAX_REJECTIONS = 60;
/** BatonMQ, and RocketMQ by default, save offsets every 5 s. */
const MAX_UNSAVED_MS = 7000;
/** The master would reject these again. */
const LASTING_CODES: readonly number[] = [
  ResponseCode.TOPIC_NOT_EXIST,
  ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
  ResponseCode.INVALID_PARAMETER,
  ResponseCode.QUERY_NOT_FOUND,
  ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
];

interface SlaveCommit extends StartOffset {
  /** The master had saved at least this offset. A lower one there is the result of a reset. */
  readonly savedAtMaster: number;
  /** Identifies the message before `offset`; undefined if there is none, or it has expired. */
  readonly last: { readonly physicalOffset: number; readonly storeTimestamp: number } | undefined;
}

interface SlaveCommitsDeps {
  readonly host: Host;
  readonly config: BrokerSettings;
  readonly store: MessageStore;
  readonly role: BrokerRole;
  readonly group: ReplicaGroup;
  readonly remoting: RemotingClient;
  readonly topics: TopicTable;
  readonly groups: SubscriptionGroups;
  readonly offsets: ConsumerOffsets;
  readonly metadataSync: MetadataSync;
  readonly checkpointer: Checkpointer;
}

/**
 * The offsets that consumers commit at a classic slave while its master is unreachable. The slave commits them at the
 * master when it returns, with standard requests, so that a Java master adopts them too.
 */
export class SlaveCommits {
  private readonly commits = new Map<string, SlaveCommit>();
  private readonly rejections = new WeakMap<SlaveCommit, number>();
  private readonly recent = new RecentOffsets(MAX_UNSAVED_MS, MAX_QUEUES);
  private readonly isClassicSlave: boolean;
  private isSaved = true;
  private isSending = false;

  constructor(
    private readonly deps: SlaveCommitsDeps,
    private readonly file: JsonFile,
  ) {
    const { host, config, topics, groups, offsets, metadataSync, checkpointer } = deps;
    this.isClassicSlave = !config.enableControllerMode && config.brokerRole === 'SLAVE';
    if (this.isClassicSlave) offsets.onOverwritten((key, offset) => this.recent.add(key, offset));
    metadataSync.onOffsetsCopied(() => this.recent.expire(host.clock.monotonicMs()));
    offsets.onReset(({ topic, group, queueId }) => this.drop(resetKey(topic, group, queueId)));
    topics.onDeleted((topic) => this.dropAll((commit) => commit.topic === topic));
    groups.onDeleted((group) => this.dropAll((commit) => commit.group === group));
    // After a complete copy, this slave has applied the master's resets and deletions.
    metadataSync.onOffsetsCopied(() => void this.sendAll());
    const saving = new SharedTask(() => this.save());
    checkpointer.add(() => saving.run());
  }

  /** Whether this is a classic slave that is not connected to its master. */
  get isWithoutMaster(): boolean {
    return this.isClassicSlave && !this.deps.group.state().transferring;
  }

  /** @throws BrokerError METADATA_UNREADABLE */
  load(): void {
    const saved = (this.file.read()?.['commits'] ?? []) as readonly SlaveCommit[];
    for (const commit of saved) this.commits.set(resetKey(commit.topic, commit.group, commit.queueId), commit);
    if (!this.isClassicSlave) this.dropAll(() => true);
  }

  /** Call before each commit of a consumer. Does nothing unless {@link isWithoutMaster}. */
  record(topic: string, group: string, queueId: number, committed: number): void {
    if (!this.isWithoutMaster) return;
    const { store, offsets } = this.deps;
    // The master may have lost the messages that this slave lacks.
    const offset = Math.min(committed, store.maxOffsetInQueue(topic, queueId));
    const key = resetKey(topic, group, queueId);
    const known = this.commits.get(key);
    if (known === undefined ? this.commits.size >= MAX_QUEUES : known.offset === offset) return;
    const savedAtMaster =
      known?.savedAtMaster ?? Math.min(offsets.query(topic, group, queueId) ?? 0, this.recent.lowest(key));
    const [record] = offset > 0 ? store.getMessages(topic, queueId, offset - 1, 1, 1).chunks : [];
    const message = record && decodeMessages(record)[0];
    const last = message && { physicalOffset: message.physicalOffset, storeTimestamp: message.storeTimestamp };
    this.commits.set(key, { topic, group, queueId, offset, savedAtMaster, last });
    this.isSaved = false;
  }

  private async sendAll(): Promise<void> {
    if (this.commits.size === 0 || this.isSending) return;
    this.isSending = true;
    let failure: unknown;
    for (const [key, commit] of [...this.commits]) {
      if (this.isWithoutMaster) break;
      try {
        await this.send(key, commit);
        if (this.commits.get(key) === commit) this.drop(key);
      } catch (error) {
        failure = error;
        this.postpone(key, commit, error instanceof RequestRejected);
        // Without a response, the other commits would each wait for their timeout.
        if (!(error instanceof RequestRejected)) break;
      }
    }
    this.isSending = false;
    if (failure === undefined) return;
    const fields = { ...errorFields(failure), remaining: this.commits.size };
    this.deps.host.log.warn(fields, 'failed to commit consumer offsets at the master');
  }

  /** Moves a failed commit behind the others, or gives it up after {@link MAX_REJECTIONS}. */
  private postpone(key: string, commit: SlaveCommit, isRejected: boolean): void {
    if (this.commits.get(key) !== commit) return;
    const rejections = (this.rejections.get(commit) ?? 0) + Number(isRejected);
    this.rejections.set(commit, rejections);
    this.drop(key);
    if (rejections < MAX_REJECTIONS) this.commits.set(key, commit);
  }

  /**
   * Moves the master's offset only forward, since consumers may be back there, and only over messages that both logs
   * have.
   */
  private async send(key: string, commit: SlaveCommit): Promise<void> {
    const { topic, group, queueId, offset, savedAtMaster } = commit;
    const queue = { topic, queueId, consumerGroup: group };
    const offsetAt = async (request: OutgoingRequest): Promise<number> => {
      const response = await this.ask(request);
      return response === undefined ? -1 : Requests.QueryConsumerOffset.response.header.of(response).offset;
    };
    // The lookup creates a group that first connected while the master was down. RocketMQ 4 neither has nor needs it.
    await this.ask(Requests.GetSubscriptionGroupConfig.request({ group }));
    if (offset > (await offsetAt(Requests.GetMaxOffset.request(queue))) || !(await this.masterHasLast(commit))) {
      this.deps.host.log.warn(
        { ...queue, offset },
        'the master lacks messages that were consumed here; it keeps its offset',
      );
      return;
    }
    const present = await offsetAt(Requests.QueryConsumerOffset.request({ ...queue, setZeroIfNotFound: false }));
    const wasReset = present >= 0 && present < savedAtMaster;
    if (present < offset && !wasReset && this.commits.get(key) === commit) {
      await this.ask(Requests.UpdateConsumerOffset.request({ ...queue, commitOffset: offset }));
    }
  }

  /** A master that lost the end of its log gives the same offsets to new messages. */
  private async masterHasLast({ topic, last }: SlaveCommit): Promise<boolean> {
    if (last === undefined) return true;
    const request = Requests.ViewMessageById.request({ topic, offset: last.physicalOffset });
    // SYSTEM_ERROR: no message starts there.
    const body = (await this.ask(request, [...LASTING_CODES, ResponseCode.SYSTEM_ERROR]))?.body;
    return body !== undefined && decodeMessages(body)[0]?.storeTimestamp === last.storeTimestamp;
  }

  /** @returns undefined after a lasting rejection @throws RequestRejected after another one; RemotingError */
  private async ask(request: OutgoingRequest, lastingCodes = LASTING_CODES): Promise<RemotingCommand | undefined> {
    // The offsets of a static topic are those of its physical queues.
    const header = { ...request.header, ...StaticTopicHeader.encode({ logical: false }) };
    const response = await this.deps.remoting.invoke(this.deps.role.masterAddress, { ...request, header }, TIMEOUT_MS);
    if (response.code === ResponseCode.SUCCESS) return response;
    if (lastingCodes.includes(response.code)) return undefined;
    throw new RequestRejected(
      response.code,
      `request ${request.code} failed with ${response.code}: ${response.remark ?? ''}`,
    );
  }

  private drop(key: string): void {
    if (this.commits.delete(key)) this.isSaved = false;
  }

  private dropAll(matches: (commit: StartOffset) => boolean): void {
    for (const [key, commit] of this.commits) if (matches(commit)) this.drop(key);
  }

  private async save(): Promise<void> {
    if (this.isSaved) return;
    this.isSaved = true;
    try {
      await this.file.save({ commits: [...this.commits.values()] });
    } catch (error) {
      this.isSaved = false;
      throw error;
    }
  }
}
