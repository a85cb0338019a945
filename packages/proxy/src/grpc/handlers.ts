import { textOf, type Clock } from '@batonmq/host';
import type { Call } from '../call';
import type { TelemetryChannel } from '../clients/sessions';
import { statusOf } from '../errors';
import type { TelemetryCommand } from '../proto/messaging.gen';
import type { AdmissionControl } from './admission-control';
import type { CallLatencies } from './call-latencies';
import { countRejection } from './count-rejection';
import { readerOf, writerOf } from './service';
import { GrpcStatus, type GrpcMethod, type GrpcStream } from './transport';

/**
 * A telemetry stream with this much unread output is reset if it has stalled. The client reconnects when it recovers.
 * One round of transaction checks can queue megabytes for a healthy client, so the memory is left to the transport's
 * budget.
 */
const MAX_UNREAD_BYTES = 16 * 1024;
const STALLED_MS = 10_000;
/** A call is retried until its deadline, even after it was cancelled, and a client can set one of years. */
const MAX_UNARY_MS = 60_000;

interface WithStatus {
  readonly status?: { readonly code: number };
}

/**
 * Adapts a unary handler. Errors go in the response status, because clients treat gRPC errors as connection failures.
 */
export function unary<Q>(
  name: string,
  admission: AdmissionControl,
  handle: (request: Q, call: Call) => Promise<object>,
  latencies: CallLatencies,
): GrpcMethod {
  const read = readerOf<Q>(name);
  const encode = writerOf(name);
  return {
    requestStream: false,
    isControl: admission.kind === 'control',
    identify: admission.identify,
    async respond(call, request) {
      const done = latencies.start(name);
      let response: WithStatus;
      let decoded: Q | undefined;
      try {
        const admitted = admission.admit(call, MAX_UNARY_MS);
        const caller = 'then' in admitted ? await admitted : admitted;
        response = await admission.decode(caller, read, request, (one) => {
          decoded = one;
          return handle(one, caller);
        });
      } catch (error) {
        response = { status: statusOf(error) };
      }
      done(response.status?.code ?? 0);
      countRejection(admission.host, name, response.status, decoded);
      return [encode(response)];
    },
  };
}

/** Adapts a server-streaming handler. These produce all their elements at once, so they are sent in one write. */
export function streaming<Q>(
  name: string,
  admission: AdmissionControl,
  handle: (request: Q, call: Call, write: (element: object) => void) => Promise<void>,
): GrpcMethod {
  const read = readerOf<Q>(name);
  const encode = writerOf(name);
  return {
    requestStream: false,
    identify: admission.identify,
    async respond(call, request) {
      const elements: Buffer[] = [];
      let decoded: Q | undefined;
      const write = (element: WithStatus): void => {
        countRejection(admission.host, name, element.status, decoded);
        elements.push(encode(element));
      };
      try {
        const caller = await admission.admit(call);
        await admission.decode(caller, read, request, (one) => {
          decoded = one;
          return handle(one, caller, write);
        });
      } catch (error) {
        write({ status: statusOf(error) });
      }
      return elements;
    },
  };
}

interface TelemetryHandler {
  take(command: TelemetryCommand, call: Call, channel: TelemetryChannel): Promise<void>;
}

/** Adapts the bidirectional telemetry handler. */
export function telemetry(admission: AdmissionControl, handler: TelemetryHandler): GrpcMethod {
  const read = readerOf<TelemetryCommand>('Telemetry');
  const encode = writerOf('Telemetry');
  return {
    requestStream: true,
    async open(stream) {
      const channel = channelOf(new WeakRef(stream), encode, admission.host.clock);
      const caller = await admission.authenticate(stream).catch((error: unknown) => {
        const status = statusOf(error);
        countRejection(admission.host, 'Telemetry', status);
        channel.send({ status });
        channel.end();
      });
      return async (command) => {
        if (!caller) return;
        let decoded: TelemetryCommand | undefined;
        try {
          await admission.decode(caller, read, command, (one) => {
            decoded = one;
            return handler.take(one, caller, channel);
          });
        } catch (error) {
          countRejection(admission.host, 'Telemetry', statusOf(error), decoded);
          fail(stream, admission, error);
        }
      };
    },
  };
}

/** @param open weak, because a session outlives its stream, whose headers and connection are then no longer charged */
function channelOf(open: WeakRef<GrpcStream>, encode: (command: object) => Buffer, clock: Clock): TelemetryChannel {
  let lastUnsent = 0;
  let progressMs = 0;
  return {
    send(command) {
      const stream = open.deref();
      if (stream === undefined) return false;
      if (stream.unsentBytes < Math.max(lastUnsent, MAX_UNREAD_BYTES)) progressMs = clock.monotonicMs();
      else if (clock.monotonicMs() - progressMs > STALLED_MS) stream.reset();
      if (stream.cancelled) return false;
      stream.write(encode(command));
      lastUnsent = stream.unsentBytes;
      return true;
    },
    end: () => open.deref()?.end(),
    get isClosed() {
      return open.deref()?.cancelled ?? true;
    },
  };
}

/** Ends a stream with INVALID_ARGUMENT for client errors and INTERNAL otherwise. */
function fail(stream: GrpcStream, admission: AdmissionControl, error: unknown): void {
  if (stream.cancelled) return;
  const { code, message } = statusOf(error);
  admission.host.log.debug({ remote: stream.remote, error: textOf(error) }, 'telemetry stream failed');
  const isClients = code >= 40_000 && code < 50_000;
  stream.end(isClients ? GrpcStatus.INVALID_ARGUMENT : GrpcStatus.INTERNAL, message);
}
