import { join } from 'node:path';
import { Deployment } from '../../../../harness/deployment';
import { javaMember, javaNameServer, type JavaProcess } from '../../../../harness/java-member';

/** A process of either implementation. Java's does not serve yet when `start` resolves. */
export interface Server {
  readonly address: string;
  start(): Promise<void>;
  kill(signal: 'SIGTERM' | 'SIGKILL'): Promise<void>;
}

/** Creates servers without starting them. A broker's store is `<directory>/<name>/store`. */
export interface Servers {
  nameServer(withController: boolean): Promise<{ server: Server; controllers: string }>;
  broker(name: string, names: string, controllers: string, keys: Record<string, string>): Promise<Server>;
}

export function batonServers(directory: string): Servers {
  const deployment = new Deployment(directory);
  return {
    async nameServer(withController) {
      const { names, controllers } = await deployment.nameServers(1, Number(withController));
      return { server: names[0] as Server, controllers };
    },
    async broker(name, names, controllers, keys) {
      const storePathRootDir = join(directory, name, 'store');
      return (await deployment.brokers(1, names, controllers, { ...keys, storePathRootDir }))[0] as Server;
    },
  };
}

export function javaServers(directory: string): Servers {
  const artifacts = 'server-5.5.1';
  const serverOf = ({ address, server }: JavaProcess): Server => ({
    address,
    start: async () => server.start(),
    kill: (signal) => server.kill(signal),
  });
  return {
    async nameServer(withController) {
      const made = await javaNameServer(join(directory, withController ? 'controller' : 'namesrv'), {
        withController,
        artifacts,
      });
      return { server: serverOf(made), controllers: made.controllers };
    },
    broker: async (name, names, controllers, keys) =>
      serverOf(await javaMember(join(directory, name), { names, controllers }, keys, artifacts)),
  };
}
