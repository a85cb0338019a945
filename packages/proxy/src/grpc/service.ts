import * as protobuf from 'protobufjs/light';
import { textOf } from '@batonmq/host';
import { StatusError } from '../errors';
import { messagingDescriptor } from '../proto/messaging.gen';
import { CountingReader } from './counting-reader';

const PACKAGE = 'apache.rocketmq.v2';
const SERVICE = 'MessagingService';
/** Size limit for requests other than SendMessage. The largest are thread dumps. */
const MAX_WITHOUT_BODIES = 4 * 1024 * 1024;
/** Fields per request, for those with lists. A send may have 1,000 messages with 50 properties each. */
const MAX_FIELDS: Readonly<Record<string, number>> = {
  SendMessage: 200_000,
  SyncLiteSubscription: 200_000,
  Telemetry: 20_000,
  AckMessage: 5000,
};
const MAX_FIELDS_WITHOUT_LISTS = 2000;

const root = protobuf.Root.fromJSON(messagingDescriptor as unknown as protobuf.INamespace);

interface Method {
  readonly requestType: string;
  readonly responseType: string;
  readonly requestStream?: boolean;
  readonly responseStream?: boolean;
}

const { methods } = messagingDescriptor.nested.apache.nested.rocketmq.nested.v2.nested[SERVICE] as {
  methods: Record<string, Method>;
};

/** The path and codecs of one RPC, in the shape that gRPC client libraries such as grpc-js accept. */
export interface MethodDefinition {
  readonly path: string;
  readonly originalName: string;
  readonly requestStream: boolean;
  readonly responseStream: boolean;
  readonly requestSerialize: (request: object) => Buffer;
  readonly requestDeserialize: (bytes: Buffer) => object;
  readonly responseSerialize: (response: object) => Buffer;
  readonly responseDeserialize: (bytes: Buffer) => object;
}

/** The HTTP/2 path of an RPC. */
export const pathOf = (method: string): string => `/${PACKAGE}.${SERVICE}/${method}`;

/** The RPCs of `apache.rocketmq.v2.MessagingService`, by name. Decoded `bytes` fields alias the input. */
export const messagingService: Readonly<Record<string, MethodDefinition>> = Object.fromEntries(
  Object.entries(methods).map(([name, method]) => [name, definition(name, method)]),
);

/** Decodes a request. @param onDecoded gets its estimated memory in bytes @throws StatusError BAD_REQUEST */
export type RequestReader<Q> = (bytes: Buffer, onDecoded?: (decodedBytes: number) => void) => Q;

/** @returns the method's request decoder */
export function readerOf<Q>(method: string): RequestReader<Q> {
  const type = root.lookupType(`${PACKAGE}.${methods[method]?.requestType}`);
  const maxBytes = method === 'SendMessage' ? Infinity : MAX_WITHOUT_BODIES;
  return (bytes, onDecoded) => {
    try {
      if (bytes.length > maxBytes) throw new RangeError(`it has ${bytes.length} B, at most ${maxBytes}`);
      const reader = new CountingReader(bytes, MAX_FIELDS[method] ?? MAX_FIELDS_WITHOUT_LISTS, type);
      const request = type.decode(reader) as Q;
      onDecoded?.(reader.decodedBytes);
      return request;
    } catch (cause) {
      const hint = 'use a RocketMQ 5.x client, and batches of at most a thousand';
      throw new StatusError('BAD_REQUEST', `the ${type.name} cannot be read: ${textOf(cause)}`, { hint, cause });
    }
  };
}

/** @returns the method's response encoder */
export const writerOf = (method: string): ((response: object) => Buffer) =>
  codecOf(methods[method]?.responseType ?? '').encode;

/** Returns the codec of one protobuf message type. */
export function codecOf(name: string): { encode(value: object): Buffer; decode(bytes: Buffer): object } {
  const type = root.lookupType(`${PACKAGE}.${name}`);
  return {
    encode: (value) => type.encode(value as Record<string, unknown>).finish() as Buffer,
    decode: (bytes) => type.decode(bytes),
  };
}

function definition(name: string, method: Method): MethodDefinition {
  const request = codecOf(method.requestType);
  const response = codecOf(method.responseType);
  return {
    path: pathOf(name),
    originalName: name,
    requestStream: method.requestStream ?? false,
    responseStream: method.responseStream ?? false,
    requestSerialize: request.encode,
    requestDeserialize: request.decode,
    responseSerialize: response.encode,
    responseDeserialize: response.decode,
  };
}
