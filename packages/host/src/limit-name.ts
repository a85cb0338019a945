/** The parts of `maxClientMemoryBytes`, in 32nds. */
export const MEMORY_PARTS = {
  'memory.state': 6,
  'memory.requests': 8,
  'memory.input': 4,
  'memory.output': 8,
  'memory.grpc': 4,
  'memory.pushes': 1,
  'memory.anonymous': 1,
} as const;

/** A part of `maxClientMemoryBytes`, or the short-lived memory of parsed request bodies, which is sized by it. */
export type MemoryName = keyof typeof MEMORY_PARTS | 'memory.parsed';

/** The name of a limit that can reject, delay or disconnect a well-formed request. See `declareLimit`. */
export type LimitName = MemoryName | (string & { readonly isDeclaredLimit: true });

/**
 * Declares a limit, in the feature that enforces it. `Limits.reached` accepts no other string, because each name
 * becomes a label of a metric.
 * @param name a string literal: the limit's configuration key, if it has one. docs/operations/quotas.md explains
 * BatonMQ's own
 */
export const declareLimit = (name: string): LimitName => name as LimitName;
