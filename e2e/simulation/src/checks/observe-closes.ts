import type { Broker } from '@batonmq/broker';
import type { Connection, ConnectionHandlers } from '@batonmq/host';
import type { SimulatedCluster } from '@batonmq/testing';
import { controllerLeader } from '../faults/targets';

/**
 * Watches the connections whose end fences a master (docs/internals/replication.md, "Fencing"). It looks at the network
 * and not at the broker's lease, so that a broker that ignores a close is detected.
 * @returns whether the broker's connection to the controller leader or to a member has closed since it last heard from
 * that leader
 */
export function observeCloses(cluster: SimulatedCluster, broker: Broker): () => boolean {
  const { network } = broker.core.host;
  let hasSeenClose = false;

  const isLeader = ({ remote }: Connection): boolean => remote === controllerLeader(cluster)?.address;
  const isMember = ({ remote }: Connection): boolean => {
    const node = cluster.brokers.find(({ machine }) => remote.startsWith(`${machine.address}:`));
    const id = node && cluster.brokerIdOf(node.name);
    return id !== undefined && broker.replication?.state().syncStateSet.includes(id) === true;
  };

  const connect = network.connect.bind(network);
  network.connect = async (address) => {
    const connection = await connect(address);
    return observe(connection, {
      data: () => {
        hasSeenClose &&= !isLeader(connection);
      },
      close: () => {
        hasSeenClose ||= isLeader(connection);
      },
    });
  };

  const listen = network.listen.bind(network);
  network.listen = (address, onConnection) => {
    if (address.port !== broker.core.config.listenPort + 1) return listen(address, onConnection);
    return listen(address, (connection) => {
      const close = (): void => {
        hasSeenClose ||= isMember(connection);
      };
      onConnection(observe(connection, { close }));
    });
  };
  return () => hasSeenClose;
}

/** Calls `observer` before the handlers of the connection's owner. */
function observe(connection: Connection, observer: Partial<ConnectionHandlers>): Connection {
  const receive = connection.receive.bind(connection);
  connection.receive = (handlers) =>
    receive({
      turns: handlers.turns,
      drain: () => handlers.drain?.(),
      data: (bytes) => {
        observer.data?.(bytes);
        handlers.data(bytes);
      },
      close: (reason) => {
        observer.close?.(reason);
        handlers.close(reason);
      },
    });
  return connection;
}
