import type { Host } from '@batonmq/host';
import { yieldToEventLoop } from '@batonmq/host/internals';
import { clientKeyOf, userOf, type Call } from '../call';
import type { MetadataCache } from '../cluster/metadata-cache';
import { OK, StatusError, statusOf } from '../errors';
import { groupOfConsumer, isMismatch } from '../lite/lite-groups';
import { groupName, topicName } from '../names';
import type { ClientCommands } from '../operators/client-commands';
import { MessageType, type Settings, type TelemetryCommand } from '../proto/messaging.gen';
import type { ProxySettings } from '../settings';
import { checkClientProperties } from './client-properties';
import { consumerSettings, producerSettings } from './negotiation';
import { RESEND_SETTINGS_MS, exponential, isNodeClient } from './node-client';
import type { TelemetryChannel, Sessions } from './sessions';

/** Handles the long-lived telemetry stream, which carries client settings and server commands. */
export class Telemetry {
  private responses = 0;
  /** The index of the next topic to look up, by user (or client, without one) and client key. */
  private readonly lookups = new Map<string, Map<string, number>>();

  constructor(
    private readonly host: Pick<Host, 'timers'>,
    private readonly sessions: Sessions,
    private readonly metadataCache: Pick<MetadataCache, 'group' | 'currentGroup' | 'typesOf'>,
    private readonly transactions: { add(topic: string): unknown },
    private readonly clientCommands: Pick<ClientCommands, 'take'>,
    private readonly config: ProxySettings,
  ) {
    sessions.onLeave((session) => this.lookups.get(userOf(session) ?? session.key)?.delete(session.key));
  }

  /** @throws StatusError, which ends the stream */
  async take(command: TelemetryCommand, call: Call, channel: TelemetryChannel): Promise<void> {
    this.sessions.touch(call);
    if (!command.settings) return this.clientCommands.take(command, clientKeyOf(call));
    const response = { status: OK, settings: await this.register(command.settings, call, channel) };
    channel.send(response);
    const session = this.sessions.of(clientKeyOf(call));
    if (session === undefined || !isNodeClient(call)) return;
    this.responses += 1;
    session.response = { id: this.responses, command: response };
    this.resendLater(clientKeyOf(call), this.responses);
  }

  /** The timers retain only the key: replaced settings are no longer charged to the memory budget. */
  private resendLater(clientKey: string, id: number): void {
    const resend = (): void => {
      const { channel, response } = this.sessions.of(clientKey) ?? {};
      if (response?.id === id) channel?.send(response.command);
    };
    for (const laterMs of RESEND_SETTINGS_MS) this.host.timers.after(laterMs, resend);
  }

  private async register(settings: Settings, call: Call, channel: TelemetryChannel): Promise<object> {
    checkClientProperties(settings.clientProperties);
    const { publishing, subscription } = settings;
    if (publishing) {
      const topics = publishing.topics.map(topicName);
      this.sessions.register(call, { settings, group: undefined, topics, channel });
      void this.lookForTransactions(clientKeyOf(call), userOf(call));
      return producerSettings(settings, this.config);
    }
    if (subscription) {
      const group = groupName(subscription.group);
      const topics = subscription.subscriptions.map(({ topic }) => topicName(topic));
      const known = await groupOfConsumer(this.metadataCache, group, settings.clientType, topics).catch(
        (error: unknown) => {
          // An error status fails the client's startup; after a plain stream error it reconnects forever
          // (proxy.md 5.1).
          if (isMismatch(error)) channel.send({ status: statusOf(error) });
          throw error;
        },
      );
      this.sessions.register(call, { settings, group, topics, channel });
      return consumerSettings(settings, isNodeClient(call) ? exponential(known) : known, this.config);
    }
    throw new StatusError('BAD_REQUEST', 'the settings have neither publishing nor subscription');
  }

  /**
   * A restarted producer must receive checks for transactions that it began earlier. Each user looks up one topic at a
   * time.
   */
  private async lookForTransactions(clientKey: string, user: string | undefined): Promise<void> {
    const owner = user ?? clientKey;
    const running = this.lookups.get(owner);
    if (running !== undefined) return void running.set(clientKey, 0);
    const waiting = new Map([[clientKey, 0]]);
    this.lookups.set(owner, waiting);
    // The iteration also visits the clients that it moves to the end.
    for (const [key, at] of waiting) {
      waiting.delete(key);
      const session = this.sessions.of(key);
      const topic = session?.group === undefined ? session?.topics[at] : undefined;
      if (topic === undefined) continue;
      waiting.set(key, at + 1);
      if ((await this.metadataCache.typesOf(topic)).includes(MessageType.TRANSACTION)) this.transactions.add(topic);
      await yieldToEventLoop(this.host.timers);
    }
    this.lookups.delete(owner);
  }
}
