import { decodeProperties, decompressBody } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { ClientError } from '../errors';
import { ownBytes } from '../message/own-copy';
import { unreadableBodyError } from '../message/received';
import type { Session } from '../session/session';

/** A consumer's reply to `producer.request`. */
export interface Reply {
  readonly body: Buffer;
  readonly properties: ReadonlyMap<string, string>;
}

/** Tracks requests awaiting a reply, which a broker pushes over the producer's connection (broker.md 16). */
export class PendingReplies {
  private readonly waiting = new Map<string, (reply: Reply & { readonly sysFlag: number }) => void>();

  constructor(private readonly session: Session) {
    session.remoting.handle(Requests.PushReplyMessageToClient, ({ header, body }) => {
      const properties = decodeProperties(header.properties ?? '');
      this.waiting.get(properties.get('CORRELATION_ID') ?? '')?.({ body, properties, sysFlag: header.sysFlag });
      return Requests.PushReplyMessageToClient.reply({});
    });
  }

  /**
   * @param send sends the request with the properties that route a reply to this client
   * @throws ClientError TIMEOUT, ABORTED, STOPPED, UNREADABLE_BODY; the errors of `send`
   */
  async exchange(
    send: (properties: Record<string, string>) => Promise<unknown>,
    timeoutMs: number,
    signal?: AbortSignal,
  ): Promise<Reply> {
    const { session } = this;
    // Any user may send a reply, so the id must not be guessable.
    const id = session.host.random.bytes(16).toString('hex');
    const arrival = new Promise<Reply>((resolve, reject) => {
      this.waiting.set(id, (stored) => {
        const body = decompressBody(stored, session.host.compression);
        if (body === undefined) reject(unreadableBodyError());
        else resolve({ body: ownBytes(body), properties: stored.properties });
      });
      send({ CORRELATION_ID: id, REPLY_TO_CLIENT: session.clientId, TTL: String(Math.ceil(timeoutMs)) }).catch(reject);
    });
    const reply = await session.within(timeoutMs, arrival, signal).finally(() => this.waiting.delete(id));
    if (reply !== undefined) return reply;
    session.checkRunning();
    throw new ClientError('TIMEOUT', `no reply within ${Math.round(timeoutMs)} ms`);
  }
}
