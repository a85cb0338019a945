import { nodeHost, silentLog } from '@batonmq/host';
import { RemotingClient, RequestCode, ResponseCode, readJson, type OutgoingRequest } from '@batonmq/remoting';
import type { GroupState } from './cluster';
import { TIMEOUT_FACTOR } from './deadline';

const TIMEOUT_MS = 3000 * TIMEOUT_FACTOR;

interface ReplicasInfo {
  readonly masterAddress?: string;
  readonly masterBrokerId?: number;
  readonly masterEpoch?: number;
  readonly inSyncReplicas?: readonly { readonly brokerId: number }[];
}

/** Admin requests to BatonMQ or RocketMQ servers over the remoting protocol. */
export class AdminQueries {
  constructor(private readonly client = new RemotingClient(nodeHost(silentLog))) {}

  /** Fetches the group's state from the active controller. @source CONTROLLER_GET_SYNC_STATE_DATA */
  async groupState(controllers: readonly string[], brokerName: string): Promise<GroupState> {
    const leader = await this.activeController(controllers);
    const body = await this.invoke(leader, {
      code: RequestCode.CONTROLLER_GET_SYNC_STATE_DATA,
      body: Buffer.from(JSON.stringify([brokerName])),
    });
    const { replicasInfoTable } = body as { replicasInfoTable: Record<string, ReplicasInfo | undefined> };
    const info = replicasInfoTable[brokerName];
    return {
      masterBrokerId: info?.masterBrokerId,
      masterAddress: info?.masterAddress,
      masterEpoch: info?.masterEpoch ?? 0,
      syncStateSet: (info?.inSyncReplicas ?? []).map((replica) => replica.brokerId),
    };
  }

  /** Addresses by broker id as a name server knows them; 0 is the master. @source GET_BROKER_CLUSTER_INFO */
  async brokerAddresses(namesrv: string, brokerName: string): Promise<Record<string, string>> {
    const body = await this.invoke(namesrv, { code: RequestCode.GET_BROKER_CLUSTER_INFO });
    const { brokerAddrTable } = body as {
      brokerAddrTable?: Record<string, { brokerAddrs: Record<string, string> } | undefined>;
    };
    return brokerAddrTable?.[brokerName]?.brokerAddrs ?? {};
  }

  /** @source UPDATE_AND_CREATE_TOPIC */
  async createTopic(broker: string, topic: string, queues: number, attributes = ''): Promise<void> {
    const header = {
      topic,
      defaultTopic: 'TBW102',
      readQueueNums: String(queues),
      writeQueueNums: String(queues),
      perm: '6',
      topicFilterType: 'SINGLE_TAG',
      topicSysFlag: '0',
      order: 'false',
      attributes,
    };
    await this.invoke(broker, { code: RequestCode.UPDATE_AND_CREATE_TOPIC, header });
  }

  /** RocketMQ's proxy rejects consumers of a group that does not exist. @source UPDATE_AND_CREATE_SUBSCRIPTIONGROUP */
  async createGroup(broker: string, groupName: string): Promise<void> {
    const body = Buffer.from(JSON.stringify({ groupName }));
    await this.invoke(broker, { code: RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, body });
  }

  /** Whether the name server has a route with a master for the topic. @source GET_ROUTEINFO_BY_TOPIC */
  async hasRoute(namesrv: string, topic: string): Promise<boolean> {
    const body = await this.invoke(namesrv, { code: RequestCode.GET_ROUTEINFO_BY_TOPIC, header: { topic } });
    const { brokerDatas } = body as { brokerDatas?: readonly { brokerAddrs: Record<string, string> }[] };
    return brokerDatas?.some((broker) => broker.brokerAddrs['0'] !== undefined) ?? false;
  }

  /** This broker's local copy of a group's offsets for a topic, as JSON. @source GET_ALL_CONSUMER_OFFSET */
  async consumerOffsets(broker: string, topic: string, group: string): Promise<string> {
    const { offsetTable } = (await this.invoke(broker, { code: RequestCode.GET_ALL_CONSUMER_OFFSET })) as {
      offsetTable: Record<string, Record<string, number>>;
    };
    return JSON.stringify(offsetTable[`${topic}@${group}`] ?? {});
  }

  /** Starts a retention pass. BatonMQ responds when it has ended. @source DELETE_EXPIRED_COMMITLOG */
  async deleteExpiredCommitLog(broker: string): Promise<void> {
    await this.invoke(broker, { code: RequestCode.DELETE_EXPIRED_COMMITLOG }, 300_000);
  }

  /** End of a broker's commit log. @source GET_BROKER_RUNTIME_INFO */
  async logEnd(broker: string): Promise<number> {
    return Number((await this.runtimeInfo(broker))['commitLogMaxOffset']);
  }

  /** Commit log bytes not yet dispatched to the consume queues. */
  async dispatchBehind(broker: string): Promise<number> {
    return Number((await this.runtimeInfo(broker))['dispatchBehindBytes']);
  }

  private async runtimeInfo(broker: string): Promise<Record<string, string | undefined>> {
    const { table } = (await this.invoke(broker, { code: RequestCode.GET_BROKER_RUNTIME_INFO })) as {
      table: Record<string, string | undefined>;
    };
    return table;
  }

  async stop(): Promise<void> {
    await this.client.stop();
  }

  private async activeController(controllers: readonly string[]): Promise<string> {
    for (const controller of controllers) {
      const response = await this.client
        .invoke(controller, { code: RequestCode.CONTROLLER_GET_METADATA_INFO }, TIMEOUT_MS)
        .catch(() => undefined);
      const leader = response?.extFields['controllerLeaderAddress']?.toString();
      if (leader !== undefined && leader !== '') return leader;
    }
    throw new Error('no controller names a leader');
  }

  private async invoke(address: string, request: OutgoingRequest, timeoutMs = TIMEOUT_MS): Promise<unknown> {
    const response = await this.client.invoke(address, request, timeoutMs);
    if (response.code !== ResponseCode.SUCCESS) {
      throw new Error(
        `${address} responded to request ${request.code} with ${response.code}: ${response.remark ?? ''}`,
      );
    }
    return response.body === undefined ? undefined : readJson(response.body);
  }
}
