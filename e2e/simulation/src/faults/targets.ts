import type { SimulatedCluster, SimulatedNode } from '@batonmq/testing';
import type { LastingFault, Target } from './fault';

/** The node that has a role right now. @param random in [0, 1); selects among several */
export function chooseNode(cluster: SimulatedCluster, target: Target, random: number): SimulatedNode {
  const of = (nodes: readonly SimulatedNode[]): SimulatedNode =>
    nodes[Math.floor(random * nodes.length)] as SimulatedNode;
  switch (target) {
    case 'master':
      return cluster.master ?? of(cluster.brokers);
    case 'replica':
      return of(cluster.brokers.filter((node) => node !== cluster.master));
    case 'other-group':
      return of(cluster.otherBrokers);
    case 'controller-leader':
      return controllerLeader(cluster) ?? of(cluster.controllers);
    case 'controller':
      return of(cluster.controllers);
    case 'namesrv':
      return of(cluster.nameServers);
    default:
      return target satisfies never;
  }
}

/** The nodes that a lasting fault hits. A minority of the controllers includes their leader. */
export function chooseNodes(cluster: SimulatedCluster, fault: LastingFault, random: number): SimulatedNode[] {
  const { controllers, nameServers } = cluster;
  const nodes = fault.target === 'controllers' ? [...controllers] : [chooseNode(cluster, fault.target, random)];
  if (!fault.withMinority) return nodes;
  const first = (count: number, all: readonly SimulatedNode[], target: Target): SimulatedNode[] =>
    count > 0 ? [...new Set([chooseNode(cluster, target, random), ...all])].slice(0, count) : [];
  const ofControllers = first((controllers.length - 1) >> 1, controllers, 'controller-leader');
  return [...new Set([...nodes, ...ofControllers, ...first(nameServers.length - 1, nameServers, 'namesrv')])];
}

export function controllerLeader({ controllers }: SimulatedCluster): SimulatedNode | undefined {
  return controllers.find(({ service }) => service?.status().role === 'leader');
}
