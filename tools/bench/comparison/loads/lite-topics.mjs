// Many lite topics through a gRPC push consumer.
import { RequestCode } from '@batonmq/remoting';
import { adminClient } from '../servers/admin.mjs';
import { javaClientLoad } from './clients.mjs';
import { QUEUES } from './closed-loop.mjs';

const TIMEOUT_MS = 20_000;

/** Creates a group that is bound to the parent topic, and has its name. */
async function createLiteGroup(address, parent) {
  const client = adminClient();
  const body = Buffer.from(JSON.stringify({ groupName: parent, attributes: { '+lite.bind.topic': parent } }));
  const request = { code: RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, body };
  const { code, remark } = await client.invoke(address, request, TIMEOUT_MS).finally(() => client.stop());
  if (code !== 0) throw new Error(`creating the lite group failed with ${code}: ${remark}`);
}

/** The row's own topic has the type NORMAL, so this load creates a parent topic beside it. */
export async function liteLoad(cluster, topic, javaClients) {
  const { master, nameServer, processes, queries } = cluster;
  const parent = `${topic}-parent`;
  await queries.createTopic(master.address, parent, QUEUES, '+message.type=LITE');
  await createLiteGroup(master.address, parent);
  await processes.until(`the topic ${parent} has a route`, () => queries.hasRoute(nameServer, parent));
  return javaClientLoad('grpcLite', 'consume')(cluster, parent, javaClients);
}
