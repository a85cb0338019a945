import type { Host } from '@batonmq/host';
import type { Requests } from '@batonmq/protocol';
import { ResponseCode, type Incoming, type RemotingClient, type Response } from '@batonmq/remoting';
import { decodeMessages } from '@batonmq/message';
import type { ProxyAccess } from '../access/proxy-access';
import type { Sessions } from '../clients/sessions';
import type { Brokers } from '../cluster/brokers';
import type { ClientBodies } from '../consume/client-bodies';
import { receivedMessage } from '../consume/received-message';
import { writeTransactionId } from './transaction-id';

type Check = Incoming<typeof Requests.CheckTransactionState>;

const NOT_SENT: Response = { code: ResponseCode.SYSTEM_ERROR, remark: 'the check was not sent to a producer' };

interface OrphanDeps {
  readonly host: Pick<Host, 'log' | 'checksums'>;
  readonly clientBodies: ClientBodies;
  readonly client: Pick<RemotingClient, 'addressOf'>;
  readonly brokers: Pick<Brokers, 'nameOf'>;
  readonly sessions: Pick<Sessions, 'offerToProducers'>;
  readonly access: Pick<ProxyAccess, 'mayPublish'> | undefined;
}

/** Forwards a broker's transaction check to a producer, which then calls EndTransaction. */
export class OrphanedTransactions {
  constructor(private readonly deps: OrphanDeps) {}

  /** Responds with SUCCESS if the check was sent to a producer. A BatonMQ broker counts only those. */
  async take({ header: check, body, peer }: Check): Promise<Response> {
    const { host, brokers, sessions, access } = this.deps;
    const broker = this.deps.client.addressOf(peer);
    const [message] = decodeMessages(body);
    const brokerName = check.bname ?? brokers.nameOf(broker);
    if (message === undefined || brokerName === undefined) {
      host.log.warn({ broker }, 'ignoring malformed transaction check');
      return NOT_SENT;
    }

    const clientBody = await this.deps.clientBodies.ofOne(message).catch(() => undefined);
    if (clientBody === undefined) return NOT_SENT;

    const id = check.transactionId ?? message.properties.get('UNIQ_KEY') ?? '';
    const half = { brokerName, id, queueOffset: check.tranStateTableOffset, commitLogOffset: check.commitLogOffset };
    const command = {
      recoverOrphanedTransactionCommand: {
        message: receivedMessage(host, message, { name: message.topic }, undefined, 1, clientBody),
        transactionId: writeTransactionId(half),
      },
    };

    // Not by PGROUP, in which the sender can name another user's topic.
    const isSent = sessions.offerToProducers(
      message.topic,
      (session) => access?.mayPublish(session, message.topic) !== false && session.channel?.send(command) === true,
    );
    if (isSent) return { code: ResponseCode.SUCCESS };

    host.log.warn({ topic: message.topic }, 'no producer can take a transaction check; the transaction stays open');
    return NOT_SENT;
  }
}
