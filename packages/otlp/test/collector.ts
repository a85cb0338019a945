import { Server, ServerCredentials, type Metadata } from '@grpc/grpc-js';
import { parse } from 'protobufjs';

/** A subset of opentelemetry-proto 1.x, written from its field numbers to check the SDK independently. */
const { root } = parse(`syntax = "proto3";
message Request { repeated Resource resources = 1; }
message Response { Partial partial = 1; }
message Partial { int64 rejected = 1; string message = 2; }
message Resource { Identity identity = 1; repeated Scope scopes = 2; }
message Identity { repeated Label labels = 1; }
message Scope { repeated Metric metrics = 2; }
message Metric { string name = 1; string unit = 3; Data gauge = 5; Data sum = 7; Data histogram = 9; }
message Data { repeated bytes points = 1; int32 temporality = 2; bool monotonic = 3; }
message Number { repeated Label labels = 7; fixed64 start = 2; double double = 4; sfixed64 int = 6; }
message Histogram { repeated Label labels = 9; fixed64 start = 2; fixed64 count = 4; double sum = 5; repeated fixed64 buckets = 6; repeated double bounds = 7; }
message Label { string key = 1; Value value = 2; }
message Value { oneof value { string text = 1; bool flag = 2; int64 int = 3; double double = 4; } }`);

interface Data {
  readonly points: readonly Uint8Array[];
  readonly temporality?: number;
  readonly monotonic?: boolean;
}

export interface Received {
  readonly name: string;
  readonly unit: string;
  readonly kind: 'gauge' | 'sum' | 'histogram';
  readonly temporality: number | undefined;
  readonly labels: Readonly<Record<string, unknown>>;
  /** `double` or `int` of a number; count, sum and buckets of a histogram. */
  readonly value: Readonly<Record<string, unknown>>;
}

const decode = (type: string, bytes: Uint8Array): Record<string, unknown> => {
  const found = root.lookupType(type);
  return found.toObject(found.decode(bytes), { longs: Number });
};

const recordOf = (labels: unknown = []): Record<string, unknown> =>
  Object.fromEntries((labels as { key: string; value: object }[]).map((one) => [one.key, Object.values(one.value)[0]]));

/** A minimal OpenTelemetry metrics collector. */
export class Collector {
  readonly series: Received[] = [];
  readonly headers: Metadata[] = [];
  /** The attributes of the last request's resource. */
  resource: Record<string, unknown> = {};
  /** The `partial_success` of every response. */
  partial: { rejected?: number; message?: string } | undefined;
  messages = 0;
  /** Rejects all exports while set. */
  isAway = false;
  port = 0;
  private readonly server = new Server();

  async start(credentials = ServerCredentials.createInsecure()): Promise<void> {
    const bytes = (value: Buffer): Buffer => value;
    this.server.addService(
      {
        Export: {
          path: '/opentelemetry.proto.collector.metrics.v1.MetricsService/Export',
          requestStream: false,
          responseStream: false,
          requestSerialize: bytes,
          requestDeserialize: bytes,
          responseSerialize: bytes,
          responseDeserialize: bytes,
        },
      },
      {
        Export: (
          call: { request: Buffer; metadata: Metadata },
          respond: (error: object | null, value?: Buffer) => void,
        ) => {
          if (this.isAway) return respond({ code: 7, details: 'not today' });
          this.headers.push(call.metadata);
          this.messages += 1;
          this.take(call.request);
          respond(null, Buffer.from(root.lookupType('Response').encode({ partial: this.partial }).finish()));
        },
      },
    );
    this.port = await new Promise((resolve, reject) =>
      this.server.bindAsync('127.0.0.1:0', credentials, (error, port) =>
        error === null ? resolve(port) : reject(error),
      ),
    );
  }

  stop(): void {
    this.server.forceShutdown();
  }

  private take(request: Buffer): void {
    const { resources = [] } = decode('Request', request) as {
      resources?: { identity?: { labels?: unknown }; scopes?: { metrics?: object[] }[] }[];
    };
    this.resource = recordOf(resources[0]?.identity?.labels);
    for (const metric of resources.flatMap(({ scopes = [] }) => scopes.flatMap(({ metrics = [] }) => metrics))) {
      const { name, unit = '', ...data } = metric as { name: string; unit?: string } & Record<Received['kind'], Data>;
      const [kind, { points, temporality }] = Object.entries(data)[0] as [Received['kind'], Data];
      for (const point of points) {
        const { labels, ...value } = decode(kind === 'histogram' ? 'Histogram' : 'Number', point);
        this.series.push({ name, unit, kind, temporality, labels: recordOf(labels), value });
      }
    }
  }
}
