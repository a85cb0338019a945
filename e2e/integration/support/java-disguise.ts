import { Directory, userRequests } from '@batonmq/auth';
import type { Broker } from '@batonmq/broker';
import { RequestCode, writeJson, type Response } from '@batonmq/remoting';
import type { SimulatedNode } from '@batonmq/testing';

/** Makes a simulated broker answer as a Java broker does: without metadata records, and with users of its own. */
export class JavaDisguise {
  readonly users = new Directory();
  /** Added to the configuration that it shows. */
  readonly keys: Record<string, string> = {
    authenticationMetadataProvider: 'Local',
    authorizationMetadataProvider: 'Local',
  };
  /** Replaces its responses, by request code. */
  readonly responses = new Map<number, Response>();

  constructor(node: SimulatedNode<Broker>) {
    const handlers = userRequests(this.users, () => true);
    node.onCreated(({ core }) =>
      core.requests.intercept((request) => {
        const response = this.responses.get(request.code) ?? handlers[request.code]?.(request);
        if (response !== undefined) return response;
        switch (request.code) {
          case RequestCode.GET_ALL_TOPIC_CONFIG:
            return { code: 0, body: writeJson({ topicConfigTable: {} }) };
          case RequestCode.GET_ALL_CONSUMER_OFFSET:
            return { code: 0, body: writeJson({ offsetTable: {} }) };
          case RequestCode.GET_BROKER_RUNTIME_INFO:
            return { code: 0, body: writeJson({ table: { commitLogMaxOffset: String(core.store.log.maxOffset()) } }) };
          case RequestCode.GET_BROKER_CONFIG: {
            const lines = Object.entries({ ...core.config, ...this.keys }).map((entry) => entry.join('='));
            return { code: 0, body: Buffer.from(lines.join('\n')) };
          }
          default:
            return undefined;
        }
      }),
    );
  }
}
