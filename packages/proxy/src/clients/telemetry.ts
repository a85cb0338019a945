import type { Host } from '@batonmq/host';
import type { Call } from '../call';
import type { Catalogue } from '../cluster/catalogue';
import { OK, Refusal } from '../errors';
import { groupName, topicName } from '../names';
import type { Questions } from '../operators/questions';
import { MessageType, type Settings, type TelemetryCommand } from '../proto/messaging.gen';
import type { ProxySettings } from '../settings';
import { checkClientProperties } from './client-properties';
import { consumerSettings, producerSettings } from './negotiation';
import { TOLD_AGAIN_MS, exponential, isNodeClient } from './node-client';
import type { Line, Sessions } from './sessions';

/** The stream that each client keeps open: its settings come this way, and what the server wants from it. */
export class Telemetry {
  constructor(
    private readonly host: Pick<Host, 'timers'>,
    private readonly sessions: Sessions,
    private readonly catalogue: Pick<Catalogue, 'group' | 'typesOf'>,
    private readonly transactions: { add(topic: string): unknown },
    private readonly questions: Pick<Questions, 'take'>,
    private readonly config: ProxySettings,
  ) {}

  /** @throws Refusal; the stream ends with it */
  async take(command: TelemetryCommand, call: Call, line: Line): Promise<void> {
    if (!command.settings) return this.questions.take(command, call.clientId);
    const answer = { status: OK, settings: await this.register(command.settings, call, line) };
    line.send(answer);
    if (!isNodeClient(call)) return;
    for (const laterMs of TOLD_AGAIN_MS) this.host.timers.after(laterMs, () => void line.send(answer));
  }

  private async register(settings: Settings, call: Call, line: Line): Promise<object> {
    checkClientProperties(settings.clientProperties);
    const { publishing, subscription } = settings;
    if (publishing) {
      const topics = publishing.topics.map(topicName);
      this.sessions.enter(call, { settings, group: undefined, topics, line });
      for (const topic of topics) void this.lookForTransactions(topic);
      return producerSettings(settings, this.config);
    }
    if (subscription) {
      const group = groupName(subscription.group);
      const topics = subscription.subscriptions.map(({ topic }) => topicName(topic));
      const known = await this.catalogue.group(group);
      this.sessions.enter(call, { settings, group, topics, line });
      return consumerSettings(settings, isNodeClient(call) ? exponential(known) : known, this.config);
    }
    throw new Refusal('BAD_REQUEST', 'the settings have neither publishing nor subscription');
  }

  /** A producer may have to answer for transactions that it began before it was started anew. */
  private async lookForTransactions(topic: string): Promise<void> {
    const types = await this.catalogue.typesOf(topic);
    if (types.includes(MessageType.TRANSACTION)) this.transactions.add(topic);
  }
}
