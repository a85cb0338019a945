import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseAllDocuments, stringify } from 'yaml';
import { E2E_ROOT, withTemporaryDirectory } from '../../../harness/paths';
import { pythonWith } from '../../../harness/python-with';
import { mustRun } from '../../../harness/run-command';

export const CHART = join(E2E_ROOT, '../deploy/helm/batonmq');
export const NAMESPACE = 'queues';
const LIMIT_MS = 30_000;

/** The fields of a Kubernetes object that the tests read. */
export interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly labels: Readonly<Record<string, string>> };
  readonly stringData?: Readonly<Record<string, string>>;
  readonly data?: Readonly<Record<string, string>>;
  readonly spec: {
    readonly replicas?: number;
    readonly serviceName?: string;
    readonly template?: { readonly spec: PodSpec };
  };
}

export interface PodSpec {
  readonly securityContext: object;
  readonly containers: readonly [Container];
  readonly volumes: readonly {
    readonly name: string;
    readonly secret?: { readonly secretName: string };
    readonly configMap?: { readonly name: string };
  }[];
}

interface Container {
  readonly command: readonly string[];
  readonly image: string;
  readonly env?: readonly {
    readonly name: string;
    readonly value?: string;
    readonly valueFrom?: { readonly fieldRef: { readonly fieldPath: string } };
  }[];
  readonly securityContext: { readonly readOnlyRootFilesystem: boolean };
  readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string; readonly readOnly?: boolean }[];
  readonly lifecycle?: { readonly preStop: { readonly exec: { readonly command: readonly string[] } } };
}

/** Renders the chart with Helm, from a values file. @throws with Helm's message */
export function renderChart(values: object, release = 'shop', ...flags: string[]): Promise<Manifest[]> {
  return render(values, [release, CHART, ...flags]);
}

/** Renders a parent chart that depends on ours twice: as `batonmq`, and under the alias `events`. */
export function renderAsSubchart(values: object): Promise<Manifest[]> {
  return withTemporaryDirectory('parent', (directory) => {
    const dependencies = [
      { name: 'batonmq', version: '>=0.0.0-0', condition: 'batonmq.enabled' },
      { name: 'batonmq', version: '>=0.0.0-0', condition: 'events.enabled', alias: 'events' },
    ];
    const parent = { apiVersion: 'v2', name: 'parent', version: '1.0.0', dependencies };
    writeFileSync(join(directory, 'Chart.yaml'), stringify(parent));
    cpSync(CHART, join(directory, 'charts/batonmq'), { recursive: true });
    writeFileSync(join(directory, 'values.yaml'), stringify(values));
    return render({}, ['shop', directory]);
  });
}

function render(values: object, words: readonly string[]): Promise<Manifest[]> {
  return withTemporaryDirectory('chart', async (directory) => {
    const file = join(directory, 'values.yaml');
    writeFileSync(file, stringify(values, { version: '1.1' }));
    const args = ['template', '--namespace', NAMESPACE, '--values', file, ...words];
    return parseAllDocuments(await mustRun('helm', args, { limitMs: LIMIT_MS })).map((document) => {
      if (document.errors[0] !== undefined) throw document.errors[0];
      return document.toJS() as Manifest;
    });
  });
}

/** @throws if an object violates Kubernetes' schemas */
export async function validateManifests(manifests: readonly Manifest[]): Promise<void> {
  const python = join(await pythonWith('kubernetes-validate==1.37.0'), 'bin/python');
  await withTemporaryDirectory('chart', async (directory) => {
    const file = join(directory, 'manifests.json');
    writeFileSync(file, JSON.stringify(manifests));
    await mustRun(python, [join(E2E_ROOT, 'programs/python/validate_manifests.py'), file], { limitMs: LIMIT_MS });
  });
}
