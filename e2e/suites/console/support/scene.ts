import type { Browser } from 'playwright-core';
import { launchChromium } from '../../../harness/chromium';
import type { Cluster } from '../../../harness/cluster';
import { startMqconsole, type ConsoleProcess } from '../../../harness/console-process';
import { removeTemporaryDirectory, temporaryDirectory } from '../../../harness/paths';
import { Tab } from './tab';

type Servers = Pick<Cluster, 'namesrvAddress' | 'start' | 'stop'>;

/** A cluster, a console and a tab on it. The fields are set before the first test. */
export interface Scene<C extends Servers> {
  readonly cluster: C;
  readonly browser: Browser;
  readonly mqconsole: ConsoleProcess;
  readonly tab: Tab;
  /** Runs after the last test, before the cluster stops. */
  defer(cleanUp: () => Promise<unknown>): void;
}

/** Registers the hooks of a suite. A test fails if it leaves a browser error that it has not taken. */
export function useScene<C extends Servers>(create: (directory: string) => C, ...flags: string[]): Scene<C> {
  const cleanUps: (() => Promise<unknown>)[] = [];
  const scene = { defer: (cleanUp) => void cleanUps.unshift(cleanUp) } as Scene<C>;
  beforeAll(async () => {
    const directory = await temporaryDirectory('console');
    scene.defer(() => removeTemporaryDirectory(directory));
    const cluster = create(directory);
    scene.defer(() => cluster.stop());
    await cluster.start();
    const mqconsole = await startMqconsole(cluster.namesrvAddress, ...flags);
    scene.defer(() => mqconsole.stop());
    const browser = await launchChromium();
    scene.defer(() => browser.close());
    Object.assign(scene, { cluster, mqconsole, browser, tab: await Tab.open(browser, mqconsole.url) });
  });
  afterEach(() => expect(scene.tab.takeErrors()).toEqual([]));
  afterAll(async () => {
    for (const cleanUp of cleanUps) await cleanUp();
  });
  return scene;
}
