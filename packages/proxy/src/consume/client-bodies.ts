import type { Host } from '@batonmq/host';
import { allocatedBytes, type Steps } from '@batonmq/host/internals';
import { DecompressionQueue, decompressInSteps, type ReceivedMessage } from '@batonmq/message';
import { clientMemoryOf } from '@batonmq/remoting/internals';
import { userOf, type Call } from '../call';
import { Encoding } from '../proto/messaging.gen';

const COMPRESSED = 1;
/** Total size that one call may decompress to. */
const MAX_PLAIN_BYTES = 32 * 1024 * 1024;
/** Approximate memory of a waiting message besides its body. */
const MESSAGE_BYTES = 4096;
/** Decoded properties and keys take many times their text, in memory and in the time to convert them after the wait. */
const PROPERTY_BYTES = 128;
const VALUE_CHARACTER_BYTES = 16;

/** A body as a gRPC client receives it. */
export interface ClientBody {
  readonly body: Buffer;
  readonly encoding: number;
}

type Stored = Pick<ReceivedMessage, 'topic' | 'sysFlag' | 'body' | 'properties'>;

function waitingBytesOf({ body, properties }: Stored): number {
  let bytes = MESSAGE_BYTES + body.length;
  for (const value of properties.values()) bytes += PROPERTY_BYTES + VALUE_CHARACTER_BYTES * value.length;
  return bytes;
}

const needsDecompression = ({ sysFlag, body }: Stored): boolean =>
  (sysFlag & COMPRESSED) !== 0 && !(body[0] === 0x1f && body[1] === 0x8b);

const unchanged = ({ sysFlag, body }: Stored): ClientBody => ({
  body,
  encoding: sysFlag & COMPRESSED ? Encoding.GZIP : Encoding.IDENTITY,
});

/** Decompresses the formats of remoting producers, which not all 5.x clients support. gzip is passed through. */
export class ClientBodies {
  private readonly queue: DecompressionQueue;

  constructor(private readonly host: Pick<Host, 'clock' | 'timers' | 'compression' | 'limits'>) {
    this.queue = new DecompressionQueue(host, Infinity);
  }

  /**
   * @returns the bodies of as many leading messages as fit the budget of one call: at least one, unless it is cancelled
   * @throws RequestRejected SYSTEM_BUSY
   */
  async of(messages: readonly Stored[], call: Pick<Call, 'cancelled' | 'user' | 'credentials'>): Promise<ClientBody[]> {
    const first = messages.find(needsDecompression);
    if (first === undefined) return messages.map(unchanged);
    const bytes = messages.reduce((sum, message) => sum + waitingBytesOf(message), 0);
    // A user may have any number of topics, and a body keeps the whole response alive, with the messages that were
    // filtered out.
    const user = userOf(call);
    const owner = user === undefined ? first.topic : `user ${user}`;
    const heldBytes = Math.max(bytes, allocatedBytes(first.body));
    const reservation = clientMemoryOf(this.host).requests.payer(user).reserve(heldBytes);
    return this.queue.run(owner, heldBytes, this.decompress(messages, call)).finally(() => reservation.release());
  }

  /** @throws RequestRejected SYSTEM_BUSY */
  async ofOne(message: Stored): Promise<ClientBody> {
    return (await this.of([message], { cancelled: false }))[0] as ClientBody;
  }

  private *decompress(messages: readonly Stored[], call: { readonly cancelled: boolean }): Steps<ClientBody[]> {
    const bodies: ClientBody[] = [];
    let leftBytes = MAX_PLAIN_BYTES;
    for (const message of messages) {
      if (call.cancelled) break;
      if (!needsDecompression(message)) {
        bodies.push(unchanged(message));
        continue;
      }
      const plain = yield* decompressInSteps(message, this.host.compression, leftBytes);
      if (plain === undefined && leftBytes < MAX_PLAIN_BYTES) break;
      // A body that no call can decompress is delivered unchanged, so that the client fails it and it reaches the
      // dead-letter queue.
      bodies.push(plain === undefined ? unchanged(message) : { body: plain, encoding: Encoding.IDENTITY });
      leftBytes -= plain?.length ?? leftBytes;
      yield;
    }
    return bodies;
  }
}
