import { isDenied, responseCodeOf } from '@batonmq/admin';
import { ResponseCode } from '@batonmq/admin/internals';
import { BatonError, codeOf, textOf } from '@batonmq/host';

const STATUS_CODES = {
  /** The options are unsafe or contradict each other, or the port is taken. */
  BAD_OPTION: 400,
  BAD_REQUEST: 400,
  /** No session, or the cluster did not accept the password. */
  LOGIN_REQUIRED: 401,
  LOGIN_FAILED: 401,
  /** The Host header, or the origin of the request, is not the console's. */
  FOREIGN_REQUEST: 403,
  READ_ONLY: 403,
  /** The cluster's access control rejected the request. */
  DENIED: 403,
  NOT_FOUND: 404,
  /** The name is taken, or the cluster has changed since the preview. */
  CONFLICT: 409,
  /** The change of a topic's queues would leave messages unread. */
  HIDES_MESSAGES: 409,
  /** The name servers have several clusters, and the option `cluster` is not set. */
  CLUSTER_REQUIRED: 409,
  TOO_MANY_REQUESTS: 429,
  INTERNAL: 500,
  /** A node is unreachable or returned an error. */
  CLUSTER_ERROR: 502,
} as const;

/** Values of `ConsoleError.code`. */
export type ConsoleErrorCode = keyof typeof STATUS_CODES;

/** Thrown by `startConsole`, and the cause of every error response. */
export class ConsoleError extends BatonError<ConsoleErrorCode> {}

/** The body of an error response. */
export interface Failure {
  readonly code: ConsoleErrorCode;
  readonly message: string;
  /** For an entry of `REFUSALS`, which the UI can translate. Any other message quotes a server or a library. */
  readonly refusal?: { readonly name: string; readonly values: Readonly<Record<string, string | number>> } | undefined;
}

export function failureOf(error: unknown): Failure & { readonly status: number } {
  const code = classify(error);
  const { refusal } = error instanceof ConsoleError ? (error as Partial<Failure>) : {};
  return { code, message: textOf(error), ...(refusal && { refusal }), status: STATUS_CODES[code] };
}

function classify(error: unknown): ConsoleErrorCode {
  if (error instanceof ConsoleError) return error.code;
  if (isDenied(error)) return 'DENIED';
  if (responseCodeOf(error) === ResponseCode.INVALID_PARAMETER) return 'BAD_REQUEST';
  if (error instanceof BatonError) {
    const code = codeOf(error);
    if (code === 'NO_ROUTE' || code === 'NOT_FOUND') return 'NOT_FOUND';
    return code === 'BAD_OPTION' ? 'BAD_REQUEST' : 'CLUSTER_ERROR';
  }
  // Fastify's errors have a status code.
  const { statusCode = 500 } = (error ?? {}) as { statusCode?: number };
  if (statusCode === 429) return 'TOO_MANY_REQUESTS';
  return statusCode < 500 ? 'BAD_REQUEST' : 'INTERNAL';
}
