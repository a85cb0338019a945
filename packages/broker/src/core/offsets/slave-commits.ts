import { textOf } from '@batonmq/host';
import { Requests, StaticTopicHeader } from '@batonmq/protocol';
import { ResponseCode, type OutgoingRequest, type RemotingCommand } from '@batonmq/remoting';
import type { BrokerCore } from '../core';
import type { JsonFile } from '../metadata/json-file';
import { resetKey, type StartOffset } from './consumer-offsets';

/** Further queues resume from the master's offsets, which repeats messages but loses none. */
const MAX_QUEUES = 100_000;
const TIMEOUT_MS = 3000;
/** The master would reject these again. */
const LASTING_CODES: readonly number[] = [
  ResponseCode.TOPIC_NOT_EXIST,
  ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
  ResponseCode.INVALID_PARAMETER,
  ResponseCode.QUERY_NOT_FOUND,
];

type SlaveCommitsDeps = Pick<
  BrokerCore,
  'host' | 'config' | 'role' | 'group' | 'remoting' | 'topics' | 'groups' | 'offsets' | 'metadataSync' | 'checkpointer'
>;

/**
 * The offsets that consumers commit at a classic slave while its master is unreachable. The slave commits them at the master when
 * it returns, with standard requests, so that a Java master adopts them too.
 */
export class SlaveCommits {
  private readonly commits = new Map<string, StartOffset>();
  private readonly isClassicSlave: boolean;
  private isSaved = true;
  private isSending = false;

  constructor(
    private readonly deps: SlaveCommitsDeps,
    private readonly file: JsonFile,
  ) {
    const { config, topics, groups, offsets, metadataSync, checkpointer } = deps;
    this.isClassicSlave = !config.enableControllerMode && config.brokerRole === 'SLAVE';
    offsets.onReset(({ topic, group, queueId }) => this.drop(resetKey(topic, group, queueId)));
    topics.onDeleted((topic) => this.dropAll((commit) => commit.topic === topic));
    groups.onDeleted((group) => this.dropAll((commit) => commit.group === group));
    // After a complete copy, this slave has applied the master's resets and deletions.
    metadataSync.onOffsetsCopied(() => void this.sendAll());
    checkpointer.add(() => this.save());
  }

  /** Whether this is a classic slave that is not connected to its master. */
  get isWithoutMaster(): boolean {
    return this.isClassicSlave && !this.deps.group.state().transferring;
  }

  /** @throws BrokerError METADATA_UNREADABLE */
  load(): void {
    const saved = (this.file.read()?.['commits'] ?? []) as readonly StartOffset[];
    for (const commit of saved) this.commits.set(resetKey(commit.topic, commit.group, commit.queueId), commit);
    if (!this.isClassicSlave) this.dropAll(() => true);
  }

  /** Call after each commit of a consumer. Does nothing unless {@link isWithoutMaster}. */
  record(topic: string, group: string, queueId: number, offset: number): void {
    if (!this.isWithoutMaster) return;
    const key = resetKey(topic, group, queueId);
    const known = this.commits.get(key);
    if (known === undefined ? this.commits.size >= MAX_QUEUES : known.offset === offset) return;
    this.commits.set(key, { topic, group, queueId, offset });
    this.isSaved = false;
  }

  private async sendAll(): Promise<void> {
    if (this.commits.size === 0 || this.isSending) return;
    this.isSending = true;
    try {
      for (const [key, commit] of this.commits) {
        if (this.isWithoutMaster) return;
        await this.send(key, commit);
        if (this.commits.get(key) === commit) this.drop(key);
      }
    } catch (error) {
      this.deps.host.log.warn({ error: textOf(error) }, 'failed to commit consumer offsets at the master; retrying');
    } finally {
      this.isSending = false;
    }
  }

  /** Moves the master's offset only forward, since consumers may be back there, and only within its queue. */
  private async send(key: string, commit: StartOffset): Promise<void> {
    const { topic, group, queueId, offset } = commit;
    const queue = { topic, queueId, consumerGroup: group };
    const offsetAt = async (request: OutgoingRequest): Promise<number> => {
      const response = await this.ask(request);
      return response === undefined ? -1 : Requests.QueryConsumerOffset.response.header.of(response).offset;
    };
    // The lookup creates a group that first connected while the master was down.
    await this.ask(Requests.GetSubscriptionGroupConfig.request({ group }));
    const end = await offsetAt(Requests.GetMaxOffset.request(queue));
    const present = await offsetAt(Requests.QueryConsumerOffset.request({ ...queue, setZeroIfNotFound: false }));
    if (present < offset && offset <= end && this.commits.get(key) === commit)
      await this.ask(Requests.UpdateConsumerOffset.request({ ...queue, commitOffset: offset }));
  }

  /** @returns undefined after a lasting rejection @throws after any other failure */
  private async ask(request: OutgoingRequest): Promise<RemotingCommand | undefined> {
    // The offsets of a static topic are those of its physical queues.
    const header = { ...request.header, ...StaticTopicHeader.encode({ logical: false }) };
    const response = await this.deps.remoting.invoke(this.deps.role.masterAddress, { ...request, header }, TIMEOUT_MS);
    if (response.code === ResponseCode.SUCCESS) return response;
    if (LASTING_CODES.includes(response.code)) return undefined;
    throw new Error(`request ${request.code} failed with ${response.code}: ${response.remark ?? ''}`);
  }

  private drop(key: string): void {
    if (this.commits.delete(key)) this.isSaved = false;
  }

  private dropAll(matches: (commit: StartOffset) => boolean): void {
    for (const [key, commit] of this.commits) if (matches(commit)) this.drop(key);
  }

  private save(): void {
    if (this.isSaved) return;
    this.file.write({ commits: [...this.commits.values()] });
    this.isSaved = true;
  }
}
