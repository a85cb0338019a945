import { Consumer, Producer } from '@batonmq/client';
import { Messaging, RemotingPort } from '@batonmq/proxy';
import { TestTopic } from '../clients/test-topic';
import type { WireClient } from '../clients/wire-client';
import { proxySettings } from './proxy';
import type { Workload } from './workload';

/** The client commits in the background at this interval. */
const COMMIT_INTERVAL_MS = 5000;

/** A producer and a push consumer that know only the remoting port of a proxy, with queues in every replica group. */
export const remotingProxy: Workload = {
  name: 'remoting-proxy',
  async setUp(context) {
    const topic = await TestTopic.create(context, { queues: 2, allGroups: true });
    const host = context.host('server');
    const settings = proxySettings(context);
    const messaging = new Messaging(host, settings, () => settings.grpcServerPort);
    const port = new RemotingPort(host, settings, messaging.remoting, (connection) => connection.destroy());
    await messaging.start();
    await port.start();
    const optionsOf = (role: string, user: WireClient) => ({
      ...context.clientOptions(role, user),
      nameServers: `${host.machine.address}:${port.port}`,
    });

    const group = 'relayed-readers';
    const options = optionsOf('consumer', await topic.createGroup(group));
    const model = topic.model.subscribeByPull(group);
    await new Consumer({ ...options, group, topic: topic.name, from: 'first' }, ({ body }) =>
      model.commit(model.deliver(body), COMMIT_INTERVAL_MS),
    ).start();

    const producer = new Producer(optionsOf('producer', topic.producer));
    context.produce(200, async () => {
      const message = topic.model.add();
      message.mayBeResent = true;
      const receipt = await context.attempt(producer.send({ topic: topic.name, body: message.body }));
      // The proxy's own retries must not store it twice.
      message.mayBeResent = receipt?.attempts !== 1;
      if (receipt !== undefined) message.state = 'confirmed';
      return receipt !== undefined;
    });
  },
};
