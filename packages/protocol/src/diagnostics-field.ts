import type { DiagnosticsReport } from '@batonmq/host';
import * as v from 'valibot';
import { jsonBody } from './bodies/codecs';
import { rejectionSummary } from './bodies/rejections';
import { boolean, integer, lenient, list, maybe, object, string } from './bodies/schemas';

// A newer release may have more kinds and levels.
const kind = lenient(v.picklist(['misspelt', 'doubtful', 'unknown', 'harmless']), 'unknown');
const level = lenient(v.picklist(['warn', 'error']), 'warn');

const report = jsonBody(
  object({
    config: list(object({ kind, text: string, key: maybe(string), line: maybe(integer) })),
    log: list(
      object({ level, text: string, code: maybe(string), count: integer, agoMs: integer, isRecurring: boolean }),
    ),
    rejections: list(rejectionSummary),
  }),
);

/** BatonMQ extension: the field of a status response. It is JSON text, because some responses can hold only strings. */
export const diagnosticsField = (own: DiagnosticsReport) => ({ batonmqDiagnostics: JSON.stringify(own) });

/**
 * Reads the value of `batonmqDiagnostics`. RocketMQ's servers send none, which yields an empty report.
 * @throws RemotingError BODY_MALFORMED
 */
export const readDiagnostics = (field = '{}'): DiagnosticsReport => report.of({ body: Buffer.from(field) });
