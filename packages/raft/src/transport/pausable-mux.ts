import type {
  ConnectionFrameHandler,
  Demultiplexer,
  Frame,
  FrameHandler,
  Multiplexer,
  Outbound,
  StreamFrameHandler,
  StreamLifecycleHandler,
  StreamRequestHandler,
} from '@rsocket/core';

/** The multiplexer that @rsocket/core creates for a connection. */
export type Mux = Multiplexer & Demultiplexer & FrameHandler;

/**
 * Passes every call on to the library's multiplexer, and can stop the library's keepalive timers.
 *
 * Those use the global timers and the wall clock, which a simulation cannot control, and the library has no option to
 * turn them off. It does hand their owner to the connection's multiplexer, as the handler of connection frames.
 */
export class PausableMux implements Multiplexer, Demultiplexer {
  private connectionHandler: ConnectionFrameHandler | undefined;

  constructor(private readonly mux: Mux) {}

  get connectionOutbound(): Outbound {
    return this.mux.connectionOutbound;
  }

  createRequestStream(handler: StreamFrameHandler & StreamLifecycleHandler): void {
    this.mux.createRequestStream(handler);
  }

  connectionInbound(handler: ConnectionFrameHandler): void {
    this.connectionHandler = handler;
    this.mux.connectionInbound(handler);
  }

  handleRequestStream(handler: StreamRequestHandler): void {
    this.mux.handleRequestStream(handler);
  }

  handle(frame: Frame): void {
    this.mux.handle(frame);
  }

  /** Call it after the library has set the connection up. The library still responds to the peer's keepalives. */
  pauseKeepalives(): void {
    this.connectionHandler?.pause();
  }
}
