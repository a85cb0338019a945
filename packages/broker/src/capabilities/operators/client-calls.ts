import { codeOf, textOf } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import {
  RequestRejected,
  ResponseCode,
  type OutgoingRequest,
  type RemotingCommand,
  type RequestRouter,
  type Response,
} from '@batonmq/remoting';
import { LargeBodyParser, entryBytes, onlyDeclared, relayedResponse } from '@batonmq/remoting/internals';
import { parseOffsetMessageId } from '@batonmq/message';
import type { ClientConnection } from '../../core/clients/client-registry';
import type { BrokerCore } from '../../core/core';

const TIMEOUT_MS = 10_000;
const STATUS_TIMEOUT_MS = 5000;
/** The most memory that a byte of JSON takes once it is parsed. */
const PARSED_BYTES = 32;
const CALL_BYTES = 1024;

type Deps = Pick<
  BrokerCore,
  'host' | 'clients' | 'queues' | 'loadWaits' | 'config' | 'budgets' | 'popSubscriptions' | 'topics' | 'groups'
>;

/**
 * Forwards admin requests to consumers over their existing connections (broker.md 10). Each is encoded anew from
 * its declaration, so that the caller's credentials stay here.
 * @source Broker2Client
 */
export function clientCalls(
  router: RequestRouter,
  { host, clients, queues, loadWaits, config, budgets, popSubscriptions, topics, groups }: Deps,
): void {
  const parser = new LargeBodyParser(host);
  const membersOf = (group: string): ClientConnection[] => [
    ...(clients.consumerGroup(group)?.connections.values() ?? []),
  ];

  const forward = async (
    incoming: { readonly request: RemotingCommand; readonly header: { consumerGroup: string; clientId: string } },
    request: OutgoingRequest,
  ): Promise<Response> => {
    const { consumerGroup, clientId } = incoming.header;
    const isWanted = (one: { readonly clientId: string }): boolean => one.clientId === clientId;
    const member =
      membersOf(consumerGroup).find(isWanted) ??
      popSubscriptions.reportedMembers(consumerGroup).find(({ members }) => members.connectionSet.some(isWanted));
    if (member === undefined) {
      throw new RequestRejected(ResponseCode.SYSTEM_ERROR, `The Consumer <${consumerGroup}> <${clientId}> not online`);
    }
    return budgets.holding(incoming.request, async () => {
      try {
        // These responses declare no fields.
        return relayedResponse(onlyDeclared(await member.peer.invoke(request, TIMEOUT_MS)));
      } catch (error) {
        const isLate = codeOf(error) === 'REQUEST_TIMEOUT';
        throw new RequestRejected(isLate ? ResponseCode.CONSUME_MSG_TIMEOUT : ResponseCode.SYSTEM_ERROR, textOf(error));
      }
    });
  };

  /** A client chooses this body, so it is read like that of a request, and its undeclared members are not repeated. */
  const offsetsIn = async (status: RemotingCommand, user: string | undefined) => {
    await parser.read(status, () => true, undefined, user);
    const { messageQueueTable } = Requests.GetConsumerStatusFromClient.response.body.of(status);
    return new Map(
      Array.from(messageQueueTable, ([{ brokerName, queueId, topic }, offset]) => [
        { brokerName, queueId, topic },
        offset,
      ]),
    );
  };

  router.handle(Requests.GetConsumerRunningInfo, (incoming) =>
    forward(incoming, Requests.GetConsumerRunningInfo.request(incoming.header)),
  );
  router.handle(Requests.ConsumeMessageDirectly, (incoming) =>
    loadWaits.readThrough(incoming, () => {
      const { header } = incoming;
      const id = header.msgId;
      const record = /^[0-9a-f]{32,56}$/i.test(id)
        ? queues.messageAt(parseOffsetMessageId(id).physicalOffset, incoming.request)
        : undefined;
      if (record === undefined) throw new RequestRejected(ResponseCode.SYSTEM_ERROR, `there is no message ${id} here`);
      const added = {
        brokerName: config.brokerName,
        topicSysFlag: topics.get(header.topic ?? '')?.topicSysFlag,
        groupSysFlag: groups.get(header.consumerGroup)?.groupSysFlag,
      };
      return forward(incoming, Requests.ConsumeMessageDirectly.request({ ...header, ...added }, record));
    }),
  );
  router.handle(Requests.InvokeBrokerToGetConsumerStatus, async (incoming) => {
    const { group, topic, clientAddr } = incoming.header;
    const members = membersOf(group).filter(({ clientId }) => !clientAddr || clientId === clientAddr);
    if (members.length === 0) throw new RequestRejected(ResponseCode.SYSTEM_ERROR, `no consumer of ${group} is online`);
    const request = Requests.GetConsumerStatusFromClient.request({ topic, group });
    const payer = budgets.waitPayerOf(incoming.request);
    const held = [payer.reserve(entryBytes(incoming.request) + CALL_BYTES * members.length)];
    const tables = members.map(async ({ clientId, peer }) => {
      const response = await peer.invoke(request, STATUS_TIMEOUT_MS);
      held.push(payer.reserve(PARSED_BYTES * (response.body?.length ?? 0)));
      return [clientId, await offsetsIn(response, incoming.peer.user)] as const;
    });
    void Promise.allSettled(tables).then(() => held.forEach((one) => one.release()));
    return incoming.reply(
      {},
      { consumerTable: Object.fromEntries(await Promise.all(tables)), messageQueueTable: new Map() },
    );
  });
}
