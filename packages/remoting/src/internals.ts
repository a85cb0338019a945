/** For BatonMQ's other packages and tests, at the same version. Not a stable API. */
export { AddressFallback, type FallbackSource } from './address-fallback';
export { FLAG_ONEWAY, PROTOCOL_LANGUAGE, PROTOCOL_VERSION, isOneway, understandsGoAway, whenAnswered } from './command';
export { MAX_FRAME_BYTES } from './frame';
export { sentAs, timeBound } from './header';
export { MAX_SYNC_JSON_BYTES, markDecoded, preparsedBytes } from './json';
export { memberNames, makeSparse } from './json-reader';
export { bodyOfFragments, jsonFragments, chunksPerTick, type JsonContent } from './json-stream';
export { BufferBudget } from './buffer-budget';
export { Backpressure, type BackpressureRule } from './backpressure';
export { clientMemoryOf, inputBudgetOf, payerOfInput } from './client-memory';
export { HandshakeQueue } from './handshake-queue';
export { LimitExceeded, limitOf } from './limit-exceeded';
export { Pool, type Payer, type Reservation } from './pool';
export { REQUEST_BYTES, entryBytes, retainedBytes } from './retained-bytes';
export {
  commandOf,
  contentBytesOf,
  onlyDeclared,
  relayedRequest,
  relayedResponse,
  setFields,
  withFields,
} from './relay';
export { latencySeries } from './latency-series';
export { LATENCY_BOUNDS_MS, RequestStats, percentileOf } from './request-stats';
export {
  ACCESS_KEY,
  SIGNATURE,
  RequestSigner,
  accessKeyOf,
  constantTimeEquals,
  isSignedByNode,
  signAsNode,
  signatureOf,
} from './signature';
export { HELD } from './router';
export { LargeBodyParser } from './large-body-parser';
export { MAX_DEPTH, MAX_KEY_LENGTH, endOfString, hasManyValues, isLargeIndex, isTooDeep } from './long-keys';
export { SilentConnections } from './silent-connections';
