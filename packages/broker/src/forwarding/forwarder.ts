import { codeOf, textOf, type Cancel, type Host } from '@batonmq/host';
import {
  ACCESS_KEY,
  AGAIN,
  RequestCode,
  ResponseCode,
  SIGNATURE,
  type OutgoingRequest,
  type RemotingClient,
  type RemotingCommand,
  type Response,
} from '@batonmq/remoting';
import { BORN_AT } from '../core/born-host';
import { SENT_BY } from '../core/sent-by';
import { keyOfSend } from './already-stored';
import { REPEATABLE } from './passed-on';

/**
 * Header field of our own on a request that one replica passes on for a client: the epoch of the master whom it means. It marks the
 * hop, so that nothing is passed on twice.
 */
export const HOP = 'batonHop';
/** Header field on the answer to such a request: nothing was done, since the one who was asked is not master in that epoch. */
export const NOT_MASTER = 'batonNotMaster';

interface Master {
  readonly address: string;
  readonly epoch: number;
}

/** Who is master of the group at the moment, as far as this node knows. */
export interface MasterWatch {
  /** `self`: this node answers by itself; undefined: nobody is known. */
  current(): Master | 'self' | undefined;
  /** Calls back once, when that may have changed. */
  whenChanged(listener: () => void): Cancel;
}

export interface ForwarderOptions {
  /** ms that a request may take in all, waiting for a master included. */
  readonly forwardTimeout: number;
  /** Signed requests are passed on as they are: who asks does not sign for clients, and a signature covers all fields. */
  readonly keepsSignatures?: boolean;
  /** The answer to a request that a former master may have heard, when this node is master by now; undefined: it is to be served. */
  readonly answerKnown?: (request: RemotingCommand) => Promise<Response> | undefined;
}

/** Requests under way; more are refused. */
const MAX_OPEN = 20_000;
const MAX_BYTES = 128 << 20;
/** Pause before the same master is asked again that could not be reached, or was none yet. */
const AGAIN_MS = 20;
/** A former master may still answer what it has heard; one that hangs, or whose machine is gone, does not. */
const LAST_ANSWER_MS = 200;
/** Requests go unanswered, and nothing else has come for so long. */
const SILENT_MS = 1000;
/** How often it is looked for a master, should nobody tell. */
const LOOK_MS = 100;

/** How the reason begins when the master may have heard the request. */
const UNKNOWN = 'the master does not answer';

const unavailable = (why: string): Response => ({
  code: ResponseCode.SERVICE_NOT_AVAILABLE,
  remark: `service not available now: ${why}`,
});

/**
 * Passes requests on to the present master, and holds them while there is none. What a master may have heard is asked a second time only
 * where that does no harm, or where the next one can find it in its log; else the client decides.
 */
export class Forwarder {
  private open = 0;
  private bytes = 0;
  /** Whom the last request was passed on to. */
  private asked: Master = { address: '', epoch: 0 };

  constructor(
    private readonly host: Pick<Host, 'clock'> & { readonly timers: Pick<Host['timers'], 'after'> },
    private readonly client: Pick<RemotingClient, 'invoke' | 'closeIfSilent'>,
    private readonly watch: MasterWatch,
    private readonly options: ForwarderOptions,
  ) {}

  /** Requests under way. */
  get openCount(): number {
    return this.open;
  }

  /**
   * @param client address of who sent it: messages are born there
   * @returns the master's answer, or why there is none; undefined: this node is the master by now
   */
  async pass(request: RemotingCommand, client = ''): Promise<Response | undefined> {
    const bytes = request.body?.length ?? 0;
    if (this.open >= MAX_OPEN || this.bytes + bytes > MAX_BYTES)
      return unavailable('too many requests wait for a master');
    this.open += 1;
    this.bytes += bytes;
    try {
      return await this.untilAnswered(request, client);
    } finally {
      this.open -= 1;
      this.bytes -= bytes;
    }
  }

  private async untilAnswered(request: RemotingCommand, client: string): Promise<Response | undefined> {
    const { clock } = this.host;
    // A request that waits for messages may take that much longer.
    const patience =
      this.options.forwardTimeout +
      Math.min(60_000, Number(request.extFields['pollTime'] ?? request.extFields['suspendTimeoutMillis'] ?? 0) || 0);
    const begunMs = clock.monotonicMs();
    const deadline = begunMs + patience;
    let again = request.extFields[AGAIN] !== undefined;
    for (let why = 'there is no master'; ;) {
      const master = this.watch.current();
      if (master === 'self') return again ? this.options.answerKnown?.(request) : undefined;
      const leftMs = deadline - clock.monotonicMs();
      if (leftMs <= 0) return unavailable(why);
      // Whoever sent a request that was held may have found the master by himself meanwhile.
      if (clock.monotonicMs() > begunMs) again = true;
      if (master === undefined) {
        await this.change(Math.min(LOOK_MS, leftMs));
        continue;
      }
      const outcome = await this.ask(master, request, client, again, leftMs);
      if (typeof outcome !== 'string') return outcome;
      why = outcome;
      again ||= outcome.startsWith(UNKNOWN);
      await this.change(Math.min(AGAIN_MS, leftMs));
    }
  }

  /** @returns why to ask again */
  private async ask(
    master: Master,
    original: RemotingCommand,
    client: string,
    again: boolean,
    timeoutMs: number,
  ): Promise<Response | string> {
    const { code, extFields, body } = original;
    const keep = this.options.keepsSignatures === true && extFields[SIGNATURE] !== undefined;
    const header = keep
      ? extFields
      : {
          ...extFields,
          [HOP]: String(master.epoch),
          [BORN_AT]: client || undefined,
          [SENT_BY]: code === RequestCode.END_TRANSACTION ? extFields[ACCESS_KEY] : undefined,
          [AGAIN]: again ? 'true' : undefined,
        };
    const request = body === undefined ? { code, header } : { code, header, body };
    // A send can be looked for in the log of the next master.
    const isRepeatable = REPEATABLE.has(code) || (!keep && keyOfSend(original) !== undefined);
    this.meet(master);
    try {
      const asked = this.invoke(master.address, request, timeoutMs);
      const answer = await (isRepeatable ? this.unlessReplaced(master, asked) : asked);
      if (answer.extFields[NOT_MASTER] !== undefined) return 'there is no master';
      return {
        code: answer.code,
        header: answer.extFields,
        ...(answer.remark === undefined ? {} : { remark: answer.remark }),
        ...(answer.body === undefined ? {} : { body: answer.body }),
      };
    } catch (error) {
      if (codeOf(error) === 'CONNECT_FAILED') return textOf(error);
      const why = `${UNKNOWN}: ${textOf(error)}`;
      return isRepeatable ? why : unavailable(why);
    }
  }

  /**
   * A connection to the next master may be one from before its machine was away. If this machine had its address meanwhile, the connection
   * leads from here to here, and nothing would end it.
   */
  private meet(master: Master): void {
    if (master.address !== this.asked.address || master.epoch !== this.asked.epoch)
      this.client.closeIfSilent(master.address, SILENT_MS);
    this.asked = master;
  }

  private async invoke(address: string, request: OutgoingRequest, timeoutMs: number): Promise<RemotingCommand> {
    try {
      return await this.client.invoke(address, request, timeoutMs);
    } catch (error) {
      // A machine that comes back knows nothing of its connections, and this one's kernel takes up to a minute to ask.
      if (codeOf(error) === 'REQUEST_TIMEOUT') this.client.closeIfSilent(address, SILENT_MS);
      throw error;
    }
  }

  /** @throws what `answer` does; Error a moment after another master was heard of */
  private unlessReplaced(master: Master, answer: Promise<RemotingCommand>): Promise<RemotingCommand> {
    return new Promise((resolve, reject) => {
      let forget: Cancel = () => {};
      let cancelTimer: Cancel = () => {};
      const listen = (): void => {
        forget = this.watch.whenChanged(() => {
          forget();
          const now = this.watch.current();
          // One that is elected again lives, and answers: asked twice it would not find yet what waits for replicas.
          if (now === undefined || (now !== 'self' && now.address === master.address)) return listen();
          cancelTimer = this.host.timers.after(LAST_ANSWER_MS, () => reject(new Error('another one is master')));
        });
      };
      listen();
      void answer.then(resolve, reject).finally(() => {
        forget();
        cancelTimer();
      });
    });
  }

  private change(limitMs: number): Promise<void> {
    return new Promise((resolve) => {
      const done = (): void => {
        cancelTimer();
        forget();
        resolve();
      };
      const forget = this.watch.whenChanged(done);
      const cancelTimer = this.host.timers.after(limitMs, done);
    });
  }
}
