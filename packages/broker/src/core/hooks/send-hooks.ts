import { codeOf, textOf, type Host } from '@batonmq/host';
import { decodeProperties } from '@batonmq/message';
import type { Requests } from '@batonmq/protocol';
import {
  ResponseCode,
  type Peer,
  type RemotingCommand,
  type RequestHeader,
  type RequestRejected,
  type Response,
} from '@batonmq/remoting';
import type { Tenants } from '../limits/tenants';
import { messagesIn } from '../records/client-batch';
import { clientOf } from './client-context';
import { HookFailures } from './hook-failures';
import type { SendMessageContext, SendMessageHook } from './message-hooks';
import { withPlainBodies } from './plain-bodies';

/** A send or reply request of a client. */
interface Send {
  readonly header: Pick<
    RequestHeader<typeof Requests.SendMessage>,
    'topic' | 'producerGroup' | 'properties' | 'flag' | 'sysFlag'
  >;
  readonly request: RemotingCommand;
  readonly peer: Peer;
  readonly kind: 'single' | 'batch' | 'reply';
}

/** Takes the response to a request that is not answered at once. */
export type Responder = Pick<Peer, 'respond' | 'fail'>;

/**
 * Runs the user's send hooks. Only the handlers of clients' requests call it, so what the broker writes by itself never
 * reaches a hook.
 */
export class SendHooks {
  /** Callers check this first, so that a broker without hooks allocates nothing for them. */
  readonly isEmpty: boolean;
  private readonly failures: HookFailures;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'log' | 'compression'>,
    private readonly tenants: Pick<Tenants, 'userOf'>,
    private readonly hooks: readonly SendMessageHook[],
  ) {
    this.isEmpty = hooks.length === 0;
    this.failures = new HookFailures(host);
  }

  /**
   * Calls `proceed` unless a hook rejects the send, and reports the response to the hooks.
   * @param proceed returns the response, or undefined if it will give it to `responder`
   * @throws what `proceed` throws
   */
  around(send: Send, proceed: (responder: Responder) => Response | undefined): Response | undefined {
    const { header, request, peer, kind } = send;
    const { topic, producerGroup, properties, flag, sysFlag } = header;
    const contents = messagesIn({ properties, flag, sysFlag, body: request.body ?? Buffer.alloc(0) }, kind === 'batch');
    // Consumers could still unpack a compressed batch, and would get messages that no hook has seen.
    if (contents === undefined) {
      return { code: ResponseCode.MESSAGE_ILLEGAL, remark: 'the body of the batch is malformed or compressed' };
    }

    const common = { ...clientOf(this.tenants, request, peer), topic, producerGroup, isReply: kind === 'reply' };
    const calls = this.hooks.map((hook) => {
      const messages = contents.map((one) => ({
        ...one,
        body: Buffer.from(one.body),
        properties: decodeProperties(one.properties),
      }));
      return { hook, context: { ...common, messages: withPlainBodies(messages, this.host.compression) } };
    });

    const rejection = calls.map(({ hook, context }) => this.before(hook, context)).find((one) => one !== undefined);
    const waiting = calls.filter(({ hook }) => hook.sendMessageAfter !== undefined);
    const after = ({ code, remark }: Response): void => {
      for (const { hook, context } of waiting) {
        this.failures.guard(hook, () => hook.sendMessageAfter?.(context, { code, remark }));
      }
    };

    const responder: Responder = {
      respond(_, response) {
        peer.respond(request, response);
        after(response);
      },
      fail(_, error) {
        peer.fail(request, error);
        after(failureOf(error));
      },
    };

    try {
      const response = rejection ?? proceed(responder);
      if (response !== undefined) after(response);
      return response;
    } catch (error) {
      after(failureOf(error));
      throw error;
    }
  }

  private before(hook: SendMessageHook, context: SendMessageContext): Response | undefined {
    try {
      const verdict: unknown = hook.sendMessageBefore?.(context);
      if (verdict === undefined) return undefined;
      const reason = (verdict as { reject?: unknown } | null)?.reject;
      if (typeof reason === 'string') {
        return { code: ResponseCode.MESSAGE_ILLEGAL, remark: `rejected by the hook "${hook.name}": ${reason}` };
      }
      this.failures.report(hook, 'sendMessageBefore must return undefined or { reject: string }, and cannot be async');
      this.failures.watch(hook, verdict);
    } catch (error) {
      // This is a fault of the message and not of the hook, so the producer must not retry.
      if (codeOf(error) === 'UNREADABLE_BODY') return { code: ResponseCode.MESSAGE_ILLEGAL, remark: textOf(error) };
      this.failures.report(hook, error);
    }
    return { code: ResponseCode.SYSTEM_ERROR, remark: `the hook "${hook.name}" failed; see the log of the broker` };
  }
}

const failureOf = (error: unknown): Response => ({
  code: (error as Partial<RequestRejected>).responseCode ?? ResponseCode.SYSTEM_ERROR,
  remark: textOf(error),
});
