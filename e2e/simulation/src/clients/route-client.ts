import { RequestCode, readJson } from '@batonmq/remoting';
import { BROKER_NAME } from '@batonmq/testing';
import type { WireClient } from './wire-client';

interface Route {
  readonly brokerDatas: readonly { brokerName: string; brokerAddrs: Record<string, string | undefined> }[];
}

/** Finds the master of a replica group as RocketMQ's clients do. */
export class RouteClient {
  /** Stays as it is while no name server responds. Undefined if the route names no master. */
  master: string | undefined;
  private current = 0;

  constructor(
    private readonly client: WireClient,
    private readonly nameServers: readonly string[],
    private readonly topic: string,
    private readonly group = BROKER_NAME,
  ) {}

  /** Asks the same name server for as long as it responds, and then the next. */
  async refresh(): Promise<void> {
    for (let left = this.nameServers.length; left > 0; left--) {
      const nameServer = this.client.to(this.nameServers[this.current] as string);
      const { ok, code, body } = await nameServer.call(RequestCode.GET_ROUTEINFO_BY_TOPIC, { topic: this.topic });
      if (code === -1) {
        this.current = (this.current + 1) % this.nameServers.length;
        continue;
      }
      const groups = ok ? (readJson(body) as Route).brokerDatas : [];
      this.master = groups.find(({ brokerName }) => brokerName === this.group)?.brokerAddrs['0'];
      return;
    }
  }
}
