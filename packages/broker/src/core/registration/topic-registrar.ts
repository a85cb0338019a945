import { sameVersion, type DataVersion } from '@batonmq/message';
import { Requests, NO_TOPICS, TOPICS_UP_TO } from '@batonmq/protocol';
import { RequestCode, ResponseCode, writeJson, type ExtFields, type RemotingCommand } from '@batonmq/remoting';
import type { RegisteredTopics, TopicDelta } from './registered-topics';

/** Sends registration requests to one name server. */
export interface NameServerChannel {
  /**
   * @param header fields in addition to the standard ones
   * @throws Error if the registration fails
   */
  register(header: ExtFields, body: Buffer): Promise<RemotingCommand>;
  invoke(code: number, header: ExtFields, body: Buffer): Promise<RemotingCommand>;
}

export interface RegistrationResult {
  /** The last REGISTER_BROKER response; undefined if none was sent. */
  readonly response: RemotingCommand | undefined;
  /** Another registration must follow immediately. */
  readonly more: boolean;
}

/** After this many state conflicts with another broker of the group, wait for the next periodic registration. */
const MAX_MISSES = 3;

/**
 * Registers topics with one name server. A BatonMQ name server reports its state and receives deltas, also across a
 * failover. A Java name server receives changed topics individually and the full table periodically.
 */
export class TopicRegistrar {
  /** The name server's state token. Null for a Java name server; undefined before the first query. */
  private state: string | null | undefined;
  private applied: Pick<TopicDelta, 'upTo' | 'cursor'> | undefined;
  private misses = 0;
  /** The state last registered with a Java name server. */
  private whole: { readonly version: DataVersion; upTo: string } | undefined;

  constructor(
    private readonly topics: RegisteredTopics,
    private readonly channel: NameServerChannel,
  ) {}

  /** Resets the state, because the name server may have been restarted or replaced. */
  forget(): void {
    this.state = undefined;
    this.whole = undefined;
  }

  /**
   * @param onlyTopics true if only topics changed and no periodic registration is due
   * @throws Error
   */
  async register(onlyTopics: boolean): Promise<RegistrationResult> {
    if (this.state === undefined) {
      const version = writeJson(this.topics.dataVersion);
      const response = await this.channel.invoke(
        RequestCode.QUERY_DATA_VERSION,
        { [TOPICS_UP_TO]: NO_TOPICS },
        version,
      );
      this.state = Requests.QueryDataVersion.response.header.of(response).topicsUpTo ?? null;
    }
    return this.state === null ? this.registerAll(onlyTopics) : this.registerDelta(this.state);
  }

  private async registerDelta(state: string): Promise<RegistrationResult> {
    const { header, body, upTo, cursor, more } = this.topics.since(state, this.applied);
    const response = await this.channel.register(header, body);
    this.state = Requests.RegisterBroker.response.header.of(response).topicsUpTo;
    if (this.state === upTo) {
      this.applied = { upTo, cursor };
      this.misses = 0;
      return { response, more };
    }
    // A slave's delta is applied only while the group has no master.
    this.misses += 1;
    return { response, more: this.topics.isMaster && this.misses < MAX_MISSES };
  }

  private async registerAll(onlyTopics: boolean): Promise<RegistrationResult> {
    const { topics, channel, whole } = this;
    if (onlyTopics && whole !== undefined && (await this.registerIndividually(whole))) {
      return { response: undefined, more: false };
    }
    const { dataVersion, upTo } = topics;
    this.whole = undefined;
    let response: RemotingCommand | undefined;
    for await (const body of topics.all(whole === undefined || !sameVersion(whole.version, dataVersion))) {
      response = await channel.register({}, body);
    }
    this.whole = { version: dataVersion, upTo };
    return { response, more: false };
  }

  /** @returns false if a full registration is needed, as with 4.9 name servers, which lack this request */
  private async registerIndividually(whole: { upTo: string }): Promise<boolean> {
    const delta = this.topics.single(whole.upTo);
    if (delta === undefined) return false;
    for (const { topic, body } of delta.topics) {
      const { code } = await this.channel.invoke(RequestCode.REGISTER_TOPIC_IN_NAMESRV, { topic }, body);
      if (code !== ResponseCode.SUCCESS) return false;
    }
    whole.upTo = delta.upTo;
    return true;
  }
}
