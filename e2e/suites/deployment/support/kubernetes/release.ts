import { eventually } from '../../../../harness/deadline';
import { shellBlocksOf } from '../../../../harness/shell-sections';
import type { KubernetesCluster } from '../../../../harness/kubernetes/cluster';

export const ADMIN_PASSWORD = 'password-of-admin';
export const SHOP_PASSWORD = 'password-of-shop';
const LIMIT_MS = 30_000;

/** The shell blocks under a heading of the chart's page. @throws Error if there are none */
export function blocksOf(heading: string): string[] {
  const blocks = shellBlocksOf('docs/deployment/kubernetes.md').get(heading) ?? [];
  if (blocks.length === 0) throw new Error(`the page has no commands under "${heading}"`);
  return blocks;
}

interface Group {
  readonly masterAddress?: string;
  readonly inSync: readonly { readonly brokerId: number; readonly brokerAddress: string }[];
}

/** The release `shop` of the chart's page. Only one is open at a time, because it sets the current namespace. */
export class Release {
  private constructor(
    readonly cluster: KubernetesCluster,
    readonly namespace: string,
  ) {}

  static async open(cluster: KubernetesCluster, namespace: string): Promise<Release> {
    await cluster.shell(`
      kubectl get namespace ${namespace} || kubectl create namespace ${namespace}
      kubectl label namespace ${namespace} pod-security.kubernetes.io/enforce=restricted
      kubectl config set-context --current --namespace ${namespace}`);
    return new Release(cluster, namespace);
  }

  /** Runs a script with the page's functions and passwords. */
  shell(script: string): Promise<string> {
    const passwords = `ADMIN_PASSWORD=${ADMIN_PASSWORD} SHOP_PASSWORD=${SHOP_PASSWORD}`;
    return this.cluster.shell([passwords, ...blocksOf('Run commands'), script].join('\n'));
  }

  /** Runs a section of the page. @param values added to its `helm install`, as for `--set` */
  follow(heading: string, values?: string): Promise<string> {
    const script = blocksOf(heading).join('');
    return this.shell(values === undefined ? script : script.replace('helm install', `$& --set ${values}`));
  }

  /** One field of each object, such as `list('pods', '.metadata.uid')`. */
  async list(objects: string, field: string): Promise<string[]> {
    const output = await this.shell(`kubectl get ${objects} -o jsonpath='{.items[*]${field}}'`);
    return output.split(' ').filter(Boolean);
  }

  async group(name: string): Promise<Group> {
    const groups = JSON.parse(await this.shell(`mqadmin getSyncStateSet -b ${name} --json`)) as Record<string, Group>;
    return groups[name]!;
  }

  /** Makes the pod of `broker-a` with this number its master. */
  async elect(ordinal: number): Promise<void> {
    const address = await this.shell(`kubectl get pod shop-broker-a-${ordinal} -o jsonpath='{.status.podIP}:10911'`);
    const { masterAddress, inSync } = await this.group('broker-a');
    if (masterAddress === address) return;
    const { brokerId } = inSync.find(({ brokerAddress }) => brokerAddress === address)!;
    await this.shell(`mqadmin electMaster -c DefaultCluster -bn broker-a -b ${brokerId}`);
    await this.untilSettled();
  }

  /** Waits until all pods are up to date and ready, and the old ones are gone. */
  async untilRolledOut(): Promise<void> {
    await this.shell('kubectl rollout status --timeout 10m statefulsets,deployments,daemonsets');
    const areGone = async () => (await this.list('pods', '.metadata.deletionTimestamp')).length === 0;
    await eventually(LIMIT_MS, 'the deleted pods have stopped', areGone, 2000);
  }

  /** Also waits until `mqadmin doctor` finds no problem. */
  async untilSettled(): Promise<void> {
    await this.untilRolledOut();
    await eventually(LIMIT_MS, 'the cluster is healthy', () => this.shell('mqadmin doctor'), 2000);
  }

  /** Uninstalls, without waiting for the preStop hooks. */
  async close(): Promise<void> {
    await this.shell(`
      kubectl delete statefulsets,deployments,daemonsets --all --cascade=orphan
      kubectl delete replicasets --all --cascade=orphan
      kubectl delete pods --all --now
      helm uninstall shop --ignore-not-found`);
  }
}
