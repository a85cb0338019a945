import { mkdirSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { parse } from 'yaml';
import type { ContainerSpec } from './containers';

interface Service {
  readonly command: string;
  readonly volumes?: readonly string[];
  readonly read_only?: boolean;
  readonly healthcheck?: { readonly test: readonly string[] };
}

/** A service as its container, with the command of its health check if it has one. */
export type ComposeService = ContainerSpec & { readonly check: readonly string[] };

/** Parses the subset of the compose format that our file uses. Named volumes become directories under `volumes`. */
export function readCompose(file: string, volumes: string): ComposeService[] {
  const { services } = parse(readFileSync(file, 'utf8'), { merge: true }) as { services: Record<string, Service> };
  return Object.entries(services).map(([name, service]) => {
    if (service.read_only !== true) throw new Error(`${name} may write to its root`);
    const mounts = (service.volumes ?? []).map((text) => {
      const [from = '', to = '', mode] = text.split(':');
      const source = from.startsWith('.') ? resolve(dirname(file), from) : join(volumes, from);
      if (!from.startsWith('.')) mkdirSync(source, { recursive: true });
      return { from: source, to, writable: mode !== 'ro' };
    });
    const [, ...check] = service.healthcheck?.test ?? [];
    return { name, hosts: [], command: service.command.split(' '), mounts, check };
  });
}
