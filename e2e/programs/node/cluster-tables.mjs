// Prints, as JSON, the name server's KV entries and the tables of each broker whose address is an argument.
import { nodeHost, silentLog } from '@batonmq/host';
import { RemotingClient, RequestCode, readJson, signWith } from '@batonmq/remoting';

const host = nodeHost(silentLog);
const sign = signWith(host.checksums, { accessKey: 'cluster', secretKey: 'cluster-secret' });
const client = new RemotingClient(host, { sign });

async function read(address, code, header = {}) {
  const response = await client.invoke(address, { code, header }, 30_000);
  if (response.code !== 0) throw new Error(`request ${code} to ${address}: ${response.code} ${response.remark}`);
  return response.body === undefined ? [] : readJson(response.body);
}

/** One line for each rule, because the order of rules and of their actions has no meaning. */
const rulesOf = ({ subject, policies }) =>
  policies.flatMap(({ policyType, entries }) =>
    entries.map(({ resource, actions, sourceIps, decision }) =>
      [subject, policyType, resource, actions.sort(), sourceIps, decision].join(' '),
    ),
  );

const tablesOf = async (address) => ({
  users: await read(address, RequestCode.AUTH_LIST_USER),
  policies: (await read(address, RequestCode.AUTH_LIST_ACL)).flatMap(rulesOf).sort(),
  topics: (await read(address, RequestCode.GET_ALL_TOPIC_CONFIG, { topicSeq: '0' })).topicConfigTable,
  groups: (await read(address, RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG, { groupSeq: '0' })).subscriptionGroupTable,
  offsets: (await read(address, RequestCode.GET_ALL_CONSUMER_OFFSET)).offsetTable,
});

const values = {};
for (const namespace of ['ORDER_TOPIC_CONFIG', 'team']) {
  values[namespace] = (await read('127.0.0.1:9876', RequestCode.GET_KVLIST_BY_NAMESPACE, { namespace })).table;
}
console.log(JSON.stringify({ values, brokers: await Promise.all(process.argv.slice(2).map(tablesOf)) }));
await client.stop();
