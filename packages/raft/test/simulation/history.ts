import type { Operation } from './linearizability';

interface Recorded {
  readonly kind: 'swap' | 'read';
  readonly value: number;
  result: number | undefined;
  readonly call: number;
  response: number;
  committed: boolean;
  rejected: boolean;
}

/** The calls and responses of all clients, in one total order. */
export class History {
  private readonly operations: Recorded[] = [];
  private readonly swaps = new Map<number, Recorded>();
  private now = 0;

  swap(value: number): void {
    const operation = this.begin('swap', value);
    this.swaps.set(value, operation);
  }

  /** @returns a callback for the value read; undefined means rejected */
  read(): (result: number | undefined) => void {
    const operation = this.begin('read', 0);
    return (result) => {
      if (result === undefined) operation.rejected = true;
      else this.responded(operation, result);
    };
  }

  private begin(kind: 'swap' | 'read', value: number): Recorded {
    const response = Number.POSITIVE_INFINITY;
    const call = this.now++;
    const operation: Recorded = { kind, value, result: undefined, call, response, committed: false, rejected: false };
    this.operations.push(operation);
    return operation;
  }

  private responded(operation: Recorded, result: number): void {
    operation.result = result;
    operation.response = this.now++;
  }

  /** Records the committed result, even if the client never receives it. */
  committed(value: number, result: number): void {
    const operation = this.swaps.get(value);
    if (operation === undefined) return;
    operation.committed = true;
    operation.result ??= result;
  }

  swapped(value: number, result: number): void {
    const operation = this.swaps.get(value);
    if (operation !== undefined) this.responded(operation, result);
  }

  /** The operation was rejected and will never take effect. */
  rejected(value: number): void {
    const operation = this.swaps.get(value);
    if (operation !== undefined) operation.rejected = true;
  }

  /** An operation that was reported as dropped, but was committed. */
  get brokenRejection(): number | undefined {
    return this.operations.find(({ rejected, committed }) => rejected && committed)?.value;
  }

  /** The operations to linearize. Omits reads without a response, and swaps with neither a commit nor a response. */
  toCheck(): Operation[] {
    return this.operations.filter(({ response, committed }) => committed || response !== Number.POSITIVE_INFINITY);
  }
}
