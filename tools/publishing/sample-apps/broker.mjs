// Deployment 3: a broker with a custom capability that adds a key and a request.
import { Broker, capabilities, capability } from '@batonmq/broker';
import { brokerConfig, int, readConfig, remotingServerConfig, schema } from '@batonmq/config';

export const HOW_MANY = 9101;
const keys = schema('headcount', { headcountFrom: int(0, { doc: 'what counting begins with' }) });

const headcount = capability(keys, ({ requests, topics }, settings) => {
  requests.handle(HOW_MANY, () => ({ code: 0, remark: `${settings.headcountFrom + topics.size}` }));
});

export async function brokerWithHeadcount(host, properties) {
  const { values } = readConfig(
    [brokerConfig, remotingServerConfig, keys],
    new Map(Object.entries(properties)),
    'broker.conf',
  );
  const broker = new Broker(host, values, [headcount, ...capabilities]);
  await broker.start();
  return { address: `127.0.0.1:${broker.port}`, stop: () => broker.stop() };
}
