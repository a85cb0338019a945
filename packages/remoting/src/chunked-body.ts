import type { OutgoingRequest, RemotingCommand } from './command';

const CHUNKS = Symbol('chunks');
type Chunked = RemotingCommand & { [CHUNKS]?: readonly Buffer[] };

const JOINED_ON_READ: PropertyDescriptor = {
  enumerable: true,
  get(this: Required<Chunked>) {
    if (this[CHUNKS].length > 1) this[CHUNKS] = [Buffer.concat(this[CHUNKS])];
    return this[CHUNKS][0];
  },
};

/**
 * Gives a command a body that arrived in several reads. They are joined only if `body` is read, so that a relay can
 * pass them on as they are. A spread of the command has an ordinary body.
 */
export function withChunkedBody(command: RemotingCommand, chunks: readonly Buffer[]): RemotingCommand {
  return Object.defineProperties(command, { [CHUNKS]: { value: chunks, writable: true }, body: JOINED_ON_READ });
}

/** The body of a command, without joining its chunks. */
export const unjoinedBodyOf = (command: Chunked): OutgoingRequest['body'] => command[CHUNKS] ?? command.body;

/** A body as one buffer. */
export const joined = (body: OutgoingRequest['body']): Buffer | undefined =>
  body === undefined || Buffer.isBuffer(body) ? body : Buffer.concat(body);
