import { existsSync, readFileSync, readdirSync } from 'node:fs';

/**
 * The suites of every CI run: the deployment guide's page, a group with Java brokers, the upgrades and the official
 * clients.
 */
export const MANDATORY_SUITES = [
  /^deployment\/controller-mode$/,
  /^failover\/mixed-groups$/,
  /^upgrade\//,
  /^quick\/peers$/,
];

export const isMandatory = ({ name }) => MANDATORY_SUITES.some((pattern) => pattern.test(name));

/** This suite creates a cluster and takes about as long as a whole shard, so only `npm run verify` runs it. */
export const isVerifyOnly = ({ name }) => name === 'deployment/kubernetes';

/** A change to one of these puts its suites first. With all packages here, most changes would select most suites. */
export const CORE_PACKAGES = ['remoting', 'raft', 'namesrv', 'controller', 'broker-ha', 'broker-store'];

/** The core packages that an area tests, according to its Nx project. */
function corePackagesOf(area) {
  const project = `e2e/${area}/project.json`;
  if (!existsSync(project)) return [];
  const { implicitDependencies } = JSON.parse(readFileSync(project, 'utf8'));
  return CORE_PACKAGES.filter((name) => implicitDependencies.includes(`@batonmq/${name}`));
}

/** Lists the e2e suites as steps. */
export function listSuites() {
  const areas = readdirSync('e2e', { withFileTypes: true }).filter((entry) => entry.isDirectory());
  return areas.flatMap(({ name: area }) =>
    readdirSync(`e2e/${area}`)
      .filter((file) => file.endsWith('.e2e.ts'))
      .map((file) => ({
        name: `${area}/${file.replace('.e2e.ts', '')}`,
        packages: corePackagesOf(area),
        inputs: [new RegExp(`^e2e/${area}/${file}$`)],
        // Without --forceExit, Jest waits forever for a server that a failed test has left behind. The runner ends that
        // server.
        command: `npm run e2e --silent --workspace @batonmq/e2e -- --forceExit --runTestsByPath ${area}/${file}`,
      })),
  );
}
