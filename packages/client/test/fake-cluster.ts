import { nodeHost, silentLog } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import {
  RemotingServer,
  RequestCode,
  ResponseCode,
  writeJson,
  type Peer,
  type RemotingCommand,
  type Response,
} from '@batonmq/remoting';
import { MessageStore } from './fake-store';

/** An in-memory name server and master with one topic. */
export class FakeCluster {
  readonly server = new RemotingServer(nodeHost(silentLog), { host: '127.0.0.1', port: 0 });
  readonly store = new MessageStore();
  /** Scripted responses to the next sends, which are then not stored. */
  readonly rejections: Response[] = [];
  readonly committed = new Map<number, number>();
  readonly members = new Set<string>();
  /** The connection of the first client that sent a heartbeat. */
  readonly firstClient: Promise<Peer>;
  /** Commit log offsets of messages that consumers sent back. */
  readonly givenBack: number[] = [];
  deniesHeartbeats = false;
  sends = 0;
  routeRequests = 0;
  queues = 1;
  /** As a broker with autoCreateTopicEnable: the topic has no route until its first message is there. */
  createsTopic = false;

  constructor(readonly topic: string) {
    const { server } = this;
    let greeted: (client: Peer) => void = () => {};
    this.firstClient = new Promise((resolve) => {
      greeted = resolve;
    });
    server.handle(RequestCode.GET_ROUTEINFO_BY_TOPIC, (request) => this.route(request));
    server.handle(RequestCode.SEND_MESSAGE_V2, (request) => this.send(request));
    server.handle(RequestCode.PULL_MESSAGE, (request) => this.pull(request));
    server.handle(RequestCode.HEART_BEAT, (request, peer) => {
      if (this.deniesHeartbeats) return { code: ResponseCode.NO_PERMISSION };
      greeted(peer);
      const beat = JSON.parse(String(request.body)) as { clientID: string; consumerDataSet: unknown[] };
      if (beat.consumerDataSet.length > 0) this.members.add(beat.clientID);
      return { code: ResponseCode.SUCCESS };
    });
    server.handle(RequestCode.UNREGISTER_CLIENT, (request) => {
      this.members.delete(String(request.extFields['clientID']));
      return { code: ResponseCode.SUCCESS };
    });
    server.handle(RequestCode.CONSUMER_SEND_MSG_BACK, (request) => {
      this.givenBack.push(Requests.ConsumerSendMsgBack.header.of(request).offset);
      return { code: ResponseCode.SUCCESS };
    });
    server.handle(RequestCode.UPDATE_CONSUMER_OFFSET, (request) => {
      const { queueId, commitOffset } = Requests.UpdateConsumerOffset.header.of(request);
      this.committed.set(queueId, commitOffset);
      return { code: ResponseCode.SUCCESS };
    });
    server.handle(RequestCode.GET_CONSUMER_LIST_BY_GROUP, () => ({
      code: ResponseCode.SUCCESS,
      body: writeJson({ consumerIdList: [...this.members] }),
    }));
    server.handle(RequestCode.QUERY_CONSUMER_OFFSET, (request) => {
      const { queueId } = Requests.QueryConsumerOffset.header.of(request);
      const offset = this.committed.get(queueId) ?? 0;
      return { code: ResponseCode.SUCCESS, header: Requests.QueryConsumerOffset.response.header.encode({ offset }) };
    });
  }

  get address(): string {
    return `127.0.0.1:${this.server.port}`;
  }

  private route(request: RemotingCommand): Response {
    this.routeRequests += 1;
    const topic = request.extFields['topic'];
    const isTemplate = topic === 'TBW102' && this.createsTopic;
    const isKnown = topic === this.topic && !(this.createsTopic && this.sends === 0);
    if (!isTemplate && !isKnown) return { code: ResponseCode.TOPIC_NOT_EXIST, remark: 'no route' };
    const count = isTemplate ? 8 : this.queues;
    const queue = { readQueueNums: count, writeQueueNums: count, perm: isTemplate ? 7 : 6, topicSysFlag: 0 };
    const body = writeJson({
      brokerDatas: [{ cluster: 'c', brokerName: 'b', brokerAddrs: { '0': this.address } }],
      queueDatas: [{ brokerName: 'b', ...queue }],
      filterServerTable: {},
    });
    return { code: ResponseCode.SUCCESS, body };
  }

  private send(request: RemotingCommand): Response {
    this.sends += 1;
    const rejection = this.rejections.shift();
    if (rejection !== undefined) return rejection;
    const { topic, queueId, properties } = Requests.SendMessageV2.header.of(request);
    const queueOffset = this.store.put(topic, queueId, properties ?? '', request.body ?? Buffer.alloc(0));
    const header = { msgId: `ID${queueOffset}`, queueId, queueOffset, transactionId: undefined };
    return { code: ResponseCode.SUCCESS, header: Requests.SendMessageV2.response.header.encode(header) };
  }

  private pull(request: RemotingCommand): Response | Promise<Response> {
    const { queueId, queueOffset, sysFlag, commitOffset } = Requests.PullMessage.header.of(request);
    if ((sysFlag & 1) !== 0) this.committed.set(queueId, commitOffset);
    const respond = (): Response => {
      const records = this.store.from(queueId, queueOffset);
      const header = Requests.PullMessage.response.header.encode({
        suggestWhichBrokerId: 0,
        nextBeginOffset: queueOffset + records.length,
        minOffset: 0,
        maxOffset: queueOffset + records.length,
        topicSysFlag: 0,
        groupSysFlag: 0,
        forbiddenType: undefined,
      });
      return records.length === 0
        ? { code: ResponseCode.PULL_NOT_FOUND, header }
        : { code: ResponseCode.SUCCESS, header, body: Buffer.concat(records) };
    };
    return this.store.from(queueId, queueOffset).length > 0 ? respond() : this.store.more().then(respond);
  }
}
