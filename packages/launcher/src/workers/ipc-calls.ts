import { BatonError, textOf } from '@batonmq/host';

const MAX_PENDING = 1000;

/** A set of methods, each with at most one argument. Arguments and results must support the structured clone. */
type Methods<T> = { readonly [K in keyof T]: (argument: never) => unknown };

/** The part of a process or child process that carries messages. */
export interface IpcChannel {
  send?: ((message: object, callback: (error: Error | null) => void) => unknown) | undefined;
  on(event: 'message', listener: (message: unknown) => void): unknown;
}

interface IpcMessage {
  readonly call?: { readonly id: number; readonly method: string; readonly argument: unknown };
  readonly reply?: { readonly id: number; readonly value?: unknown; readonly error?: string };
}

/** Calls in both directions over an IPC channel. Messages of other shapes are ignored. */
export class IpcCalls<Remote extends Methods<Remote>, Local extends Methods<Local>> {
  private readonly pending = new Map<number, (reply: { value?: unknown; error?: string }) => void>();
  private lastId = 0;

  constructor(
    private readonly channel: IpcChannel,
    private readonly local: Local,
  ) {
    channel.on('message', (message) => {
      const { call, reply } = message as IpcMessage;
      if (call !== undefined) void this.serve(call);
      if (reply !== undefined) this.pending.get(reply.id)?.(reply);
    });
  }

  /** @throws BatonError WORKER_CALL_FAILED if the method throws, the time is up, or the other process has exited */
  call<K extends keyof Remote & string>(
    method: K,
    argument: Parameters<Remote[K]>[0],
    timeoutMs: number,
  ): Promise<Awaited<ReturnType<Remote[K]>>> {
    return new Promise((resolve, reject) => {
      const id = ++this.lastId;
      const timer = setTimeout(() => settle({ error: `no response within ${timeoutMs} ms` }), timeoutMs);
      const settle = ({ value, error }: { value?: unknown; error?: string }): void => {
        clearTimeout(timer);
        this.pending.delete(id);
        if (error === undefined) resolve(value as Awaited<ReturnType<Remote[K]>>);
        else reject(new BatonError('WORKER_CALL_FAILED', error));
      };
      if (this.pending.size >= MAX_PENDING) return settle({ error: `${MAX_PENDING} calls are pending` });
      this.pending.set(id, settle);
      this.channel.send?.({ call: { id, method, argument } }, (error) => error && settle({ error: textOf(error) }));
    });
  }

  /** Fails the pending calls, after the other process has exited. */
  close(): void {
    for (const settle of this.pending.values()) settle({ error: 'the worker has exited' });
  }

  private async serve({ id, method, argument }: NonNullable<IpcMessage['call']>): Promise<void> {
    // If a reply cannot be sent, the caller has exited.
    const send = (reply: object): unknown => this.channel.send?.({ reply: { id, ...reply } }, () => {});
    try {
      send({ value: await this.local[method as keyof Local](argument as never) });
    } catch (error) {
      send({ error: textOf(error) });
    }
  }
}
