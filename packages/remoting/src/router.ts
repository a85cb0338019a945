import type { RemotingCommand, Response } from './command';
import { RemotingError } from './errors';
import type { Peer } from './peer';
import { RequestStats } from './request-stats';
import { decodeRequest, type Incoming, type RequestType } from './request-type';
import { ResponseCode } from './response-code';

/**
 * Handles a request. Returns the response, a promise of it, or undefined if it calls `peer.respond` itself or sends no
 * response. A thrown RequestRejected sets the response code; other errors become SYSTEM_ERROR.
 */
export type RequestHandler = (
  request: RemotingCommand,
  peer: Peer,
) => Response | undefined | Promise<Response | undefined>;

/**
 * Runs before every handler. Returning or resolving to undefined continues dispatch; any other value is sent as the
 * response. Errors are treated like handler errors.
 */
export type RequestInterceptor = RequestHandler & {
  /**
   * Sets `peer.user` if the request proves who sent it. Called before any other work, so that it is charged to that
   * user.
   */
  readonly identify?: ((request: RemotingCommand, peer: Peer) => void) | undefined;
  /**
   * Makes the checks that need no parsed body. Called before a large JSON body is parsed, which a response prevents.
   * The interceptor itself still runs afterwards.
   */
  readonly screen?: RequestHandler | undefined;
};

/** A {@link RequestHandler} that receives the request decoded. */
export type TypedHandler<T extends RequestType> = (incoming: Incoming<T>) => ReturnType<RequestHandler>;

/** The result of an interceptor that keeps a request. It must later respond to it, or call `RequestRouter.resume`. */
export const HELD: Response = { code: ResponseCode.SYSTEM_ERROR };

const decoding =
  <T extends RequestType>(type: T, handler: TypedHandler<T>): RequestHandler =>
  (request, peer) =>
    handler(decodeRequest(type, request, peer));

/** Dispatches requests by code, after running the interceptors. Unknown codes get REQUEST_CODE_NOT_SUPPORTED. */
export class RequestRouter {
  private readonly handlers = new Map<number, RequestHandler>();
  private types = new Map<number, RequestType>();
  private readonly fallbackHandlers = new Map<number, RequestHandler>();
  private readonly interceptors: RequestInterceptor[] = [];
  private identifier: RequestInterceptor['identify'];
  private screener: RequestInterceptor['screen'];
  private readonly matchers: ((request: RemotingCommand) => RequestHandler | undefined)[] = [];
  private defaultHandler: RequestHandler = (request) => ({
    code: ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
    remark: ` request type ${request.code} not supported`,
  });

  /** The number and latency of responses, by request code. @internal */
  counts = new RequestStats();
  /** Called for each response whose code is not SUCCESS. @internal */
  onUnsuccessful: ((request: RemotingCommand, responseCode: number) => void) | undefined;

  /**
   * Registers the handler for a request. It is decoded after the interceptors have run.
   * @throws RemotingError DUPLICATE_HANDLER if it already has one
   */
  handle<T extends RequestType>(type: T, handler: TypedHandler<T>): void;
  /** For relays and test doubles, which pass frames on undecoded. */
  handle(code: number, handler: RequestHandler): void;
  handle(type: RequestType | number, handler: TypedHandler<RequestType> | RequestHandler): void {
    if (typeof type === 'number') return this.register(type, handler as RequestHandler);
    this.register(type.code, decoding(type, handler as TypedHandler<RequestType>));
    this.declare([type]);
  }

  /** Applies the body limits of requests that have no handler of their own here, such as relayed ones. @internal */
  declare(types: Iterable<RequestType>): void {
    for (const type of types) this.types.set(type.code, type);
  }

  /** The type that was handled or declared for a code. @internal */
  typeOf(code: number): RequestType | undefined {
    return this.types.get(code);
  }

  private register(code: number, handler: RequestHandler): void {
    if (this.handlers.has(code)) {
      throw new RemotingError('DUPLICATE_HANDLER', `request code ${code} has a handler already`, {
        hint: 'two components handle the same request code: remove one of them',
      });
    }
    this.handlers.set(code, handler);
  }

  /** Registers a handler that is used only if the code has no regular handler. @internal */
  handleFallback(code: number, handler: RequestHandler): void {
    this.fallbackHandlers.set(code, handler);
  }

  /**
   * Registers a matcher that takes precedence over the per-code handlers.
   * @param find returns a handler, or undefined for no match. Runs for every request, so it must be fast
   * @internal
   */
  handleMatching(find: (request: RemotingCommand) => RequestHandler | undefined): void {
    this.matchers.push(find);
  }

  /** Sets the handler for unregistered codes. */
  handleDefault(handler: RequestHandler): void {
    this.defaultHandler = handler;
  }

  /** Adds an interceptor. Interceptors run in registration order. */
  intercept(intercept: RequestInterceptor): void {
    this.interceptors.push(intercept);
    this.identifyWith(intercept.identify, intercept.screen);
  }

  /**
   * For servers that check access in their handlers instead of an interceptor. The first functions count.
   * @internal
   */
  identifyWith(identify: RequestInterceptor['identify'], screen?: RequestInterceptor['screen']): void {
    this.identifier ??= identify;
    this.screener ??= screen;
  }

  /**
   * See `RequestInterceptor.screen`.
   * @internal
   */
  screen(request: RemotingCommand, peer: Peer): ReturnType<RequestHandler> {
    return this.screener?.(request, peer);
  }

  /**
   * See `RequestInterceptor.identify`.
   * @internal
   */
  identify(request: RemotingCommand, peer: Peer): void {
    this.identifier?.(request, peer);
  }

  /**
   * Whether this server has access control, and no user has authenticated on the connection.
   * @internal
   */
  isUnauthenticated(peer: Peer): boolean {
    return this.identifier !== undefined && peer.user === undefined;
  }

  /** The codes that have a handler. */
  codes(): IterableIterator<number> {
    return this.handlers.keys();
  }

  /**
   * Returns a router for another port, with the same handlers and statistics and one additional interceptor.
   * @internal
   */
  withInterceptor(intercept: RequestInterceptor): RequestRouter {
    const port = new RequestRouter();
    port.counts = this.counts;
    port.onUnsuccessful = (request, responseCode) => this.onUnsuccessful?.(request, responseCode);
    port.types = this.types;
    port.identifyWith(
      (request, peer) => this.identify(request, peer),
      (request, peer) => this.screen(request, peer),
    );
    port.intercept(intercept);
    port.handleDefault((request, peer) => {
      this.dispatch(request, peer);
      return undefined;
    });
    return port;
  }

  /** Runs the interceptors, then the handler. Errors are sent to the peer, not thrown. */
  dispatch(request: RemotingCommand, peer: Peer): void {
    this.dispatchFrom(request, peer, 0);
  }

  /**
   * Continues the dispatch of a request after the interceptor that has held it.
   * @internal
   */
  resume(request: RemotingCommand, peer: Peer, holder: RequestInterceptor): void {
    this.dispatchFrom(request, peer, this.interceptors.indexOf(holder) + 1);
  }

  private dispatchFrom(request: RemotingCommand, peer: Peer, firstInterceptor: number): void {
    try {
      this.runInterceptors(request, peer, firstInterceptor);
    } catch (error) {
      peer.fail(request, error);
    }
  }

  private handlerOf(request: RemotingCommand): RequestHandler {
    const { code } = request;
    for (const find of this.matchers) {
      const handler = find(request);
      if (handler !== undefined) return handler;
    }
    return this.handlers.get(code) ?? this.fallbackHandlers.get(code) ?? this.defaultHandler;
  }

  private runInterceptors(request: RemotingCommand, peer: Peer, firstInterceptor: number): void {
    for (let i = firstInterceptor; i < this.interceptors.length; i++) {
      const verdict = (this.interceptors[i] as RequestInterceptor)(request, peer);
      if (verdict === undefined) continue;
      if (verdict === HELD) return;
      if (!(verdict instanceof Promise)) return peer.respond(request, verdict);
      verdict.then(
        (result) => {
          if (result !== undefined) return peer.respond(request, result);
          this.dispatchFrom(request, peer, i + 1);
        },
        (error: unknown) => peer.fail(request, error),
      );
      return;
    }
    this.deliver(request, peer);
  }

  /** Calls the handler without the interceptors. Used to redispatch a rewritten request. @internal */
  deliver(request: RemotingCommand, peer: Peer): void {
    const result = this.handlerOf(request)(request, peer);
    if (result === undefined) return;
    if (!(result instanceof Promise)) return peer.respond(request, result);
    result.then(
      (response) => response && peer.respond(request, response),
      (error: unknown) => peer.fail(request, error),
    );
  }
}
