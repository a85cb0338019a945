import { integer, maybe, object, string } from './schemas';

/** BatonMQ extension: see `RejectionSummary`. */
export const rejectionSummary = object({
  request: string,
  code: string,
  topic: maybe(string),
  group: maybe(string),
  count: integer,
  spanMs: integer,
  proxy: maybe(string),
});
