import * as v from 'valibot';

/**
 * The module `@opentelemetry/api`, version 1. The application passes it in, so that this package does not depend on it.
 * @example
 * import * as telemetry from '@opentelemetry/api';
 * const producer = new Producer({ nameServers, telemetry });
 */
export interface OpenTelemetryApi {
  readonly ROOT_CONTEXT: unknown;
  readonly context: {
    active(): unknown;
    with(context: unknown, call: () => unknown): unknown;
  };
  readonly propagation: {
    inject(context: unknown, carrier: Record<string, string>): void;
    extract(context: unknown, carrier: Record<string, string>): unknown;
  };
  readonly trace: {
    getTracer(name: string): { startSpan(name: string, options: object, context: unknown): Span };
    setSpan(context: unknown, span: unknown): unknown;
    getSpanContext(context: unknown): unknown;
  };
}

export type Attributes = Record<string, string | number | string[] | undefined>;

/** The part of OpenTelemetry's span that the client uses. */
export interface Span {
  setAttributes(attributes: Attributes): unknown;
  setStatus(status: { code: number; message?: string }): unknown;
  end(): void;
}

export const openTelemetryApi = v.custom(
  (value) => ['ROOT_CONTEXT', 'context', 'propagation', 'trace'].every((name) => name in Object(value)),
  "expected the whole module: import * as telemetry from '@opentelemetry/api'",
);
