// Measures the console on a large cluster: node e2e/suites/console/scale.mjs [topics] [groups]
// Needs a build and Chromium.
// Each page is loaded three times with an empty browser cache, until it shows the cluster's data.
import { LocalCluster } from 'batonmq';
import { launchChromium } from '../../dist/chromium.js';
import { startMqconsole } from '../../dist/console-process.js';
import { withTemporaryDirectory } from '../../dist/paths.js';

const [topicCount = 10_000, groupCount = 5000] = process.argv.slice(2).map(Number);
const QUEUES = 4;
const RUNS = 3;
/** Each path, and a text that appears only with its data. The overview is last, because it starts a health check. */
const PAGES = {
  '/topology': 'SyncStateSet',
  '/failovers': 'became master',
  '/topics': `of ${topicCount.toLocaleString('en')}`,
  '/topics?sort=putTps&order=desc': `of ${topicCount.toLocaleString('en')}`,
  '/topics?sort=lag&order=desc': `of ${topicCount.toLocaleString('en')}`,
  '/topics?search=topic-42': 'topic-420',
  '/topics/topic-42': 'broker-a / 3',
  '/groups': `of ${groupCount.toLocaleString('en')}`,
  '/groups/group-42': 'broker-a / 3',
  '/messages?topic=topic-42': 'No messages',
  '/dead-letters': 'No dead letters',
  '/access': 'No users',
  '/': groupCount.toLocaleString('en'),
};

/** Every group has offsets in all queues of one topic. */
async function fill(cluster) {
  const { topics, groups } = cluster.admin;
  const { address } = await cluster.masterNode();
  const each = (length, create) => Array.from({ length }, (_, at) => create(at));
  const settings = { readQueueNums: QUEUES, writeQueueNums: QUEUES, perm: 6 };
  await topics.saveAll(
    address,
    each(topicCount, (at) => ({ topicName: `topic-${at}`, ...settings })),
  );
  await groups.saveAll(
    address,
    each(groupCount, (at) => ({ groupName: `group-${at}` })),
  );
  for (let at = 0; at < groupCount; at++) {
    const topic = `topic-${at % topicCount}`;
    await Promise.all(each(QUEUES, (queueId) => groups.commit(address, `group-${at}`, { topic, queueId }, 0)));
  }
}

/** Measured in the page, from the start of the navigation. */
async function load(browser, url, text) {
  const page = await browser.newPage({ locale: 'en-US' });
  await page.addInitScript(`window.usable = new Promise((resolve) => new MutationObserver(() => {
    if (document.querySelector('main')?.textContent.includes(${JSON.stringify(text)})) resolve(performance.now());
  }).observe(document, { subtree: true, childList: true, characterData: true }))`);
  await page.goto(url, { timeout: 120_000 });
  const ms = Math.round(await page.evaluate('window.usable'));
  const bytes = await page.evaluate('performance.getEntries().reduce((sum, one) => sum + (one.transferSize ?? 0), 0)');
  await page.close();
  return { ms, bytes };
}

await withTemporaryDirectory('console-scale', async (directory) => {
  const cluster = new LocalCluster({ directory, nameServers: 1, brokers: 2 });
  let mqconsole;
  let browser;
  try {
    await cluster.start();
    await fill(cluster);
    mqconsole = await startMqconsole(cluster.namesrvAddress);
    browser = await launchChromium();
    for (const [path, text] of Object.entries(PAGES)) {
      const loads = [];
      for (let run = 0; run < RUNS; run++) loads.push(await load(browser, mqconsole.url + path, text));
      console.log(
        `${path.padEnd(32)}${loads.map(({ ms }) => `${ms} ms`.padStart(9)).join('')}  ${Math.round(loads[0].bytes / 1000)} KB`,
      );
    }
  } finally {
    await browser?.close();
    await mqconsole?.stop();
    await cluster.stop();
  }
});
