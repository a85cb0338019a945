import type { Diagnostics } from '@batonmq/host';
import { validNames } from '@batonmq/protocol';
import { Code } from '../proto/messaging.gen';

type Named = { readonly name?: string } | null;

/** The places in which the requests of all methods name a topic or a group. */
interface NamingRequest {
  readonly topic?: Named;
  readonly group?: Named;
  readonly messageQueue?: { readonly topic?: Named } | null;
  readonly messages?: readonly { readonly topic?: Named }[];
  readonly settings?: { readonly subscription?: { readonly group?: Named } | null } | null;
}

/** Answers that a healthy client gets all the time. */
const ROUTINE = new Set<number>([Code.OK, Code.MESSAGE_NOT_FOUND, Code.OFFSET_NOT_FOUND]);
const CODE_NAMES = new Map<number, string>(Object.entries(Code).map(([name, code]) => [code, name]));

/** Statuses that clients also get during a failover, a restart or a burst. */
const isTransient = (code: number): boolean =>
  code >= Code.INTERNAL_ERROR ||
  code === Code.TOO_MANY_REQUESTS ||
  code === Code.MULTIPLE_RESULTS ||
  code === Code.INVALID_RECEIPT_HANDLE;

/**
 * Counts a call for `mqadmin doctor`, unless its status is routine.
 * @param request undefined if the call was rejected before it was decoded
 */
export function countRejection(
  host: { readonly diagnostics: Pick<Diagnostics, 'rejections'> },
  method: string,
  status: { readonly code: number } | undefined,
  request?: unknown,
): void {
  if (status === undefined || ROUTINE.has(status.code)) return;
  const { topic, group, messageQueue, messages, settings } = (request ?? {}) as NamingRequest;
  const names = validNames(
    (topic ?? messageQueue?.topic ?? messages?.[0]?.topic)?.name,
    (group ?? settings?.subscription?.group)?.name,
  );
  const code = CODE_NAMES.get(status.code) ?? 'UNKNOWN';
  host.diagnostics.rejections.add({ request: method, code, ...names }, isTransient(status.code));
}
