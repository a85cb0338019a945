import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { NAMESPACE, type Manifest, type PodSpec } from './chart';
import type { ContainerSpec } from './containers';

export type Pod = ContainerSpec & { readonly preStop: readonly string[] | undefined };

/** The pods that Kubernetes would make of these objects. Each has a node of its own, and its ordinal names its zone. */
export function podsOf(manifests: readonly Manifest[], volumes: string): Pod[] {
  for (const { metadata, data, stringData = data } of manifests) {
    for (const [file, text] of Object.entries(stringData ?? {})) {
      mkdirSync(join(volumes, metadata.name), { recursive: true });
      writeFileSync(join(volumes, metadata.name, file), text);
    }
  }
  return manifests.flatMap(({ metadata, spec: { template, replicas = 1, serviceName } = {} }) =>
    Array.from({ length: template === undefined ? 0 : replicas }, (_, ordinal) => {
      const name = `${metadata.name}-${ordinal}`;
      const own = serviceName === undefined ? [] : [`${name}.${serviceName}.${NAMESPACE}.svc`];
      const services = manifests
        .filter((one) => one.kind === 'Service' && selects(one, template as object))
        .flatMap((one) => [
          `${one.metadata.name}.${NAMESPACE}.svc`,
          `${one.metadata.name}.${NAMESPACE}.svc.cluster.local`,
        ]);
      return { name, hosts: [...own, ...services], ...containerOf(name, ordinal, template?.spec as PodSpec, volumes) };
    }),
  );
}

function selects(service: Manifest, template: object): boolean {
  const { selector } = service.spec as { selector: Record<string, string> };
  const { labels } = (template as Pick<Manifest, 'metadata'>).metadata;
  return Object.entries(selector).every(([label, value]) => labels[label] === value);
}

function containerOf(name: string, ordinal: number, spec: PodSpec, volumes: string): Omit<Pod, 'name' | 'hosts'> {
  const [container] = spec.containers;
  if (!container.securityContext.readOnlyRootFilesystem) throw new Error(`${name} may write to its root`);
  const mounts = container.volumeMounts.map((mount) => {
    const { secret, configMap } = spec.volumes.find((volume) => volume.name === mount.name) ?? {};
    const from = join(volumes, secret?.secretName ?? configMap?.name ?? `${name}-${mount.name}`);
    mkdirSync(from, { recursive: true });
    return { from, to: mount.mountPath, writable: mount.readOnly !== true };
  });
  const fields: Readonly<Record<string, string>> = {
    'status.podIP': '$(POD_IP)',
    'spec.nodeName': `node-of-${name}`,
    "metadata.labels['topology.kubernetes.io/zone']": `zone-${ordinal}`,
  };
  const env = (container.env ?? []).map(
    (one) => `${one.name}=${one.value ?? fields[one.valueFrom?.fieldRef.fieldPath ?? '']}`,
  );
  return { command: container.command, env, mounts, preStop: container.lifecycle?.preStop.exec.command };
}
