import type { Figure } from '@batonmq/metrics';

/**
 * A broker's figures with those of the proxy in its process, which has no metrics port of its own (metrics.md 7). They are named
 * here since the proxy is loaded later than they are listed.
 * @param ofProxy its figure of this name, once it runs
 */
export function withProxyFigures(ofBroker: Iterable<Figure>, ofProxy: (name: string) => Figure | undefined): Figure[] {
  /** Both tell how long requests take, under one name. */
  const joined = (figure: Figure): Figure => {
    if (figure.kind !== 'histogram') return figure;
    return {
      ...figure,
      *read() {
        yield* figure.read();
        const twin = ofProxy(figure.name);
        if (twin?.kind === 'histogram') yield* twin.read();
      },
    };
  };
  return [
    ...Array.from(ofBroker, joined),
    {
      ...{ name: 'rocketmq_proxy_up', kind: 'gauge', help: 'always 1' },
      read: () => [{ labels: { proxy_mode: 'local' }, value: 1 }],
    },
    {
      ...{ name: 'batonmq_proxy_clients', kind: 'gauge', help: '5.x clients that are connected' },
      read: () => {
        const clients = ofProxy('batonmq_proxy_clients');
        return clients?.kind === 'gauge' ? clients.read() : [];
      },
    },
  ];
}
