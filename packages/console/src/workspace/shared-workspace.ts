import type { ClusterAccess } from '../options';
import type { ClusterChoice } from './cluster-choice';
import { SAMPLE_INTERVAL_MS } from './history';
import { Workspace } from './workspace';

/** The workspace of a console without login. It is replaced once, when the cluster becomes known. */
export class SharedWorkspace {
  private workspace: Workspace;
  private cluster: string | undefined;
  private isStopped = false;
  private readonly search: NodeJS.Timeout;

  constructor(
    private readonly choice: ClusterChoice,
    private readonly access: ClusterAccess,
    private readonly proxies: readonly string[] | undefined,
  ) {
    this.cluster = choice.name;
    this.workspace = new Workspace({ ...access, cluster: choice.name }, proxies);
    // The history must begin before the first visit, which then reports any failure.
    const search = (): void => void this.get().catch(() => {});
    this.search = setInterval(search, SAMPLE_INTERVAL_MS).unref();
    search();
  }

  /** Without a search for the cluster. */
  get current(): Workspace {
    return this.workspace;
  }

  /** @throws as `ClusterChoice.accessAs` does */
  async get(): Promise<Workspace> {
    const access = await this.choice.accessAs(this.access.credentials);
    if (access.cluster !== this.cluster && !this.isStopped) {
      const previous = this.workspace;
      this.cluster = access.cluster;
      this.workspace = new Workspace(access, this.proxies);
      await previous.stop();
    }
    return this.workspace;
  }

  stop(): Promise<void> {
    this.isStopped = true;
    clearInterval(this.search);
    return this.workspace.stop();
  }
}
