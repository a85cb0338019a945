import type { GrpcMethods, GrpcStream, GrpcTransport } from '../src';

/** A transport without a network; tests call its methods directly. */
export class FakeTransport {
  methods: GrpcMethods = new Map();
  isStarted = false;

  readonly create = (methods: GrpcMethods): GrpcTransport => {
    this.methods = methods;
    const start = async (): Promise<void> => {
      this.isStarted = true;
    };
    return { port: 8081, start, stop: async () => {}, close: async () => {}, take: () => {} };
  };
}

/** A call of the client `untrusted`, usable as a unary call or a stream. */
export class FakeCall implements GrpcStream {
  readonly remote = '10.0.0.66:1';
  cancelled = false;
  wasReset = false;
  unsentBytes = 0;

  constructor(
    readonly deadlineMs: number,
    readonly write: (message: Buffer) => void,
  ) {}

  header(name: string): string | undefined {
    return name === 'x-mq-client-id' ? 'untrusted' : undefined;
  }

  end(): void {
    this.cancelled = true;
  }

  reset(): void {
    this.wasReset = true;
    this.cancelled = true;
  }
}
