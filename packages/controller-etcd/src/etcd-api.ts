import { parse } from 'protobufjs';

/**
 * The fields of etcd's v3 API that the controllers use. Others are skipped when decoding.
 * @source etcd's api/etcdserverpb/rpc.proto and api/mvccpb/kv.proto
 */
const { root } = parse(`
  syntax = "proto3";
  message Range { bytes key = 1; bytes rangeEnd = 2; int64 limit = 3; }
  message Put { bytes key = 1; bytes value = 2; int64 lease = 3; }
  message RequestOp { oneof request { Range range = 1; Put put = 2; Range deleteRange = 3; } }
  message Compare {
    enum Target { VERSION = 0; CREATE = 1; MOD = 2; VALUE = 3; }
    Target target = 2;
    bytes key = 3;
    oneof operand { int64 createRevision = 5; bytes value = 7; }
  }
  message TxnRequest { repeated Compare compare = 1; repeated RequestOp success = 2; repeated RequestOp failure = 3; }
  message KeyValue { bytes key = 1; int64 createRevision = 2; bytes value = 5; }
  message RangeResponse { repeated KeyValue kvs = 2; }
  message ResponseOp { RangeResponse range = 1; }
  message TxnResponse { bool succeeded = 2; repeated ResponseOp responses = 3; }
  message GrantRequest { int64 ttl = 1; }
  message LeaseRequest { int64 id = 1; }
  message LeaseResponse { int64 id = 2; int64 ttl = 3; }
  message AuthenticateRequest { string name = 1; string password = 2; }
  message AuthenticateResponse { string token = 2; }
  message Empty {}
`);

/** A decimal string, because lease ids use 63 bits. */
type Int64 = string;

/** A test for equality, which is the default of the omitted field `result`. */
export type Compare =
  | { readonly key: Buffer; readonly target: 'CREATE'; readonly createRevision: number }
  | { readonly key: Buffer; readonly target: 'VALUE'; readonly value: Buffer };

interface Range {
  readonly key: Buffer;
  readonly rangeEnd?: Buffer;
  readonly limit?: number;
}

export type RequestOp =
  | { readonly range: Range }
  | { readonly put: { readonly key: Buffer; readonly value: Buffer; readonly lease?: Int64 } }
  | { readonly deleteRange: Range };

interface TxnRequest {
  readonly compare: readonly Compare[];
  readonly success: readonly RequestOp[];
  readonly failure: readonly RequestOp[];
}

interface TxnResponse {
  readonly succeeded: boolean;
  readonly responses: readonly {
    readonly range: { readonly kvs: readonly { key: Buffer; value: Buffer; createRevision: Int64 }[] } | null;
  }[];
}

interface LeaseResponse {
  readonly id: Int64;
  /** In seconds; 0 if the lease has expired. */
  readonly ttl: Int64;
}

/** A gRPC method with one request and one response. */
export interface Method<Request, Response> {
  readonly path: string;
  /** Whether etcd declares it as a stream in both directions. */
  readonly isStream?: boolean;
  readonly encode: (request: Request) => Buffer;
  readonly decode: (bytes: Buffer) => Response;
}

function method<Request extends object, Response>(
  name: string,
  input: string,
  output: string,
): Method<Request, Response> {
  const request = root.lookupType(input);
  const response = root.lookupType(output);
  return {
    path: `/etcdserverpb.${name}`,
    encode: (message) => Buffer.from(request.encode(request.fromObject(message)).finish()),
    decode: (bytes) => response.toObject(response.decode(bytes), { longs: String, defaults: true }) as Response,
  };
}

export const etcdApi = {
  txn: method<TxnRequest, TxnResponse>('KV/Txn', 'TxnRequest', 'TxnResponse'),
  grant: method<{ ttl: number }, LeaseResponse>('Lease/LeaseGrant', 'GrantRequest', 'LeaseResponse'),
  keepAlive: {
    ...method<{ id: Int64 }, LeaseResponse>('Lease/LeaseKeepAlive', 'LeaseRequest', 'LeaseResponse'),
    isStream: true,
  },
  revoke: method<{ id: Int64 }, object>('Lease/LeaseRevoke', 'LeaseRequest', 'Empty'),
  authenticate: method<{ name: string; password: string }, { token: string }>(
    'Auth/Authenticate',
    'AuthenticateRequest',
    'AuthenticateResponse',
  ),
};
