import { readdirSync } from 'node:fs';

/**
 * The suites of every CI run: the deployment guide's page, the guides' examples, a group with Java brokers, the
 * rolling upgrade, the official clients, and users' test runners.
 */
export const MANDATORY_SUITES = [
  /^deployment\/controller-mode$/,
  /^examples\//,
  /^failover\/mixed-groups$/,
  /^upgrade\/rolling-upgrade$/,
  /^quick\/peers$/,
  // An upgrade of a library can make a package unloadable in Jest, and our own specs would not notice.
  /^clients\/test-runners$/,
];

export const isMandatory = ({ name }) => MANDATORY_SUITES.some((pattern) => pattern.test(name));

/** Lists the e2e suites as steps. The area of a suite is its folder. @returns {import('./runner.mjs').Step[]} */
export function listSuites() {
  return readdirSync('e2e/suites').flatMap((area) =>
    readdirSync(`e2e/suites/${area}`)
      .filter((file) => file.endsWith('.e2e.ts'))
      .map((file) => ({
        name: `${area}/${file.replace('.e2e.ts', '')}`,
        area,
        // Without --forceExit, Jest waits forever for a server that a failed test has left behind. The runner ends that
        // server.
        command: `npm run e2e --silent --workspace @batonmq/e2e -- --forceExit --runTestsByPath suites/${area}/${file}`,
        mayRepeat: true,
        // Some of these suites build images or create a Kubernetes cluster.
        hungMinutes: area === 'deployment' ? 150 : undefined,
      })),
  );
}
