import { BatonError } from '@batonmq/host';
import type { ExtFields } from './command';

/** Values of `RemotingError.code`. */
export type RemotingErrorCode =
  | 'FRAME_TOO_LARGE'
  | 'FRAME_MALFORMED'
  | 'FRAME_UNFINISHED'
  | 'HEADER_TOO_LARGE'
  | 'HEADER_MALFORMED'
  | 'FIELD_MISSING'
  | 'BODY_MALFORMED'
  | 'REQUEST_TIMEOUT'
  | 'CONNECTION_CLOSED'
  | 'CONNECT_FAILED'
  | 'TOO_MANY_REQUESTS'
  | 'BAD_ADDRESS'
  | 'DUPLICATE_HANDLER'
  | 'BAD_DECLARATION'
  | 'DUPLICATE_REQUEST';

/** A framing, decoding or connection failure. Branch on `code`. */
export class RemotingError extends BatonError<RemotingErrorCode> {}

/** Thrown by a request handler to respond with `responseCode`. The message becomes the remark. */
export class RequestRejected extends BatonError<'REQUEST_REJECTED'> {
  constructor(
    readonly responseCode: number,
    remark: string,
    /** Header fields of the response. */
    readonly responseHeader?: ExtFields,
  ) {
    super('REQUEST_REJECTED', remark);
  }
}
