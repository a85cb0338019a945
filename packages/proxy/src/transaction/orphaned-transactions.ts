import type { Host } from '@batonmq/host';
import type { Requests } from '@batonmq/protocol';
import type { Incoming, RemotingClient } from '@batonmq/remoting';
import { decodeMessages } from '@batonmq/message';
import { retainedBytes, SharedCount } from '@batonmq/remoting/internals';
import type { ProxyAccess } from '../access/proxy-access';
import { turnOf } from '../call';
import type { Sessions } from '../clients/sessions';
import type { Brokers } from '../cluster/brokers';
import type { ClientBodies } from '../consume/client-bodies';
import { receivedMessage } from '../consume/received-message';
import { writeTransactionId } from './transaction-id';

/** For checks that wait for their turn. A broker sends at most 16 MiB per round for one sender. */
const MAX_WAITING_BYTES = 256 << 20;
const CHECK_BYTES = 1024;

type Check = Incoming<typeof Requests.CheckTransactionState>;

interface OrphanDeps {
  readonly host: Pick<Host, 'log' | 'checksums' | 'network'>;
  readonly clientBodies: ClientBodies;
  readonly client: Pick<RemotingClient, 'addressOf'>;
  readonly brokers: Pick<Brokers, 'nameOf'>;
  readonly sessions: Pick<Sessions, 'offerToProducers' | 'publisherOf'>;
  readonly access: Pick<ProxyAccess, 'mayPublish'> | undefined;
}

/** Forwards a broker's transaction check to a producer, which then calls EndTransaction. */
export class OrphanedTransactions {
  private readonly waitingBytes = new SharedCount();

  constructor(private readonly deps: OrphanDeps) {}

  /** Does nothing if no producer is available or its user has too many checks waiting; the broker checks again later. */
  async take(check: Check): Promise<void> {
    const { host, sessions, access } = this.deps;
    if (access === undefined) return this.forward(check, undefined);
    // The checks of all users arrive on one connection, in nobody's turn.
    const user = sessions.publisherOf(check.header.topic ?? '') ?? '';
    const bytes = CHECK_BYTES + retainedBytes(check.header) + check.body.length;
    if (!this.waitingBytes.allows(user, MAX_WAITING_BYTES, bytes)) return;
    this.waitingBytes.add(user, bytes);
    await turnOf(host, user);
    this.waitingBytes.add(user, -bytes);
    await this.forward(check, user);
  }

  private async forward({ header: check, body, peer }: Check, user: string | undefined): Promise<void> {
    const { host, brokers, sessions, access } = this.deps;
    const broker = this.deps.client.addressOf(peer);
    const [message] = decodeMessages(body);
    const brokerName = check.bname ?? brokers.nameOf(broker);
    if (message === undefined || brokerName === undefined) {
      host.log.warn({ broker }, 'ignoring malformed transaction check');
      return;
    }
    const clientBody = await this.deps.clientBodies.ofOne(message, user).catch(() => undefined);
    if (clientBody === undefined) return;
    const id = check.transactionId ?? message.properties.get('UNIQ_KEY') ?? '';
    const half = { brokerName, id, queueOffset: check.tranStateTableOffset, commitLogOffset: check.commitLogOffset };
    const command = {
      recoverOrphanedTransactionCommand: {
        message: receivedMessage(host, message, { name: message.topic }, undefined, 1, clientBody),
        transactionId: writeTransactionId(half),
      },
    };
    // Not by PGROUP, in which the sender can name another user's topic.
    sessions.offerToProducers(
      message.topic,
      (session) => access?.mayPublish(session, message.topic) !== false && session.channel?.send(command) === true,
    );
  }
}
