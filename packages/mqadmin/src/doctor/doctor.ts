import type { ClusterReport, DoctorReport, Finding, ReleaseUse } from '@batonmq/admin';
import { suggestedCommand } from '@batonmq/admin/internals';
import { text, integerOr, flag, list } from '../cli/flags';
import { subcommand } from '../cli/subcommand';
import { counted } from '../output/counted';
import type { View } from '../output/view';

export const doctor = subcommand({
  flags: {
    onlyCluster: text('-c, --cluster <name>', 'the cluster to check (default: each in turn)'),
    brokerNames: list('-b, --brokerNames <list>', 'replica groups that must exist, comma-separated'),
    controllerAddress: text('-a, --controllerAddress <list>', 'controllers (default: from the broker configuration)'),
    proxyAddress: list('--proxyAddress <list>', 'remoting ports of the proxies to check, host:port;host:port'),
    probe: flag('--probe', 'also send and read a test message for each replica group, directly and through each proxy'),
    failOn: list('--fail-on <kinds>', 'kinds of warning that count as problems, such as no-consumers,group-stuck'),
    gracePeriod: integerOr(
      10,
      '--grace-period <seconds>',
      'ignore problems that clear within this time, such as a failover',
    ),
  },
  async run(
    { admin, printNote },
    { onlyCluster, brokerNames, proxyAddress, probe, failOn, gracePeriod },
  ): Promise<View> {
    const reports = await admin.doctorByCluster({
      gracePeriodMs: gracePeriod * 1000,
      brokerNames,
      proxies: proxyAddress,
      probe,
      failOn,
    });
    if (onlyCluster !== undefined && reports[0]?.checked.replicaGroups === 0) {
      const listing = suggestedCommand(['clusterList'], admin.nameServers.addresses);
      printNote(`mqadmin: found no broker of the cluster ${onlyCluster} (${listing} shows the clusters)`);
    }
    return {
      json: reports.flatMap((report) => entriesOf(report).map((entry) => ({ cluster: report.cluster, ...entry }))),
      lines: reports.flatMap((report, at) => (at === 0 ? reportLines(report) : ['', ...reportLines(report)])),
      failed: reports.some(({ findings }) => findings.length > 0),
    };
  },
});

const entriesOf = ({ findings, warnings, notChecked }: DoctorReport): object[] => [
  ...findings.map(({ kind, what, why, remedy, commands, severity, evidence }) => ({
    kind,
    what,
    why,
    remedy,
    commands,
    severity,
    evidence,
  })),
  ...warnings.map(({ kind, what, why, remedy, commands }) => ({ kind, what, why, remedy, commands, isWarning: true })),
  ...notChecked.map(({ what, why, remedy }) => ({ what, why, remedy, isWarning: true, isNotChecked: true })),
];

function reportLines(report: ClusterReport): string[] {
  const { cluster, findings, warnings, notChecked } = report;
  return [
    ...(cluster === undefined ? [] : [`Cluster ${cluster}:`]),
    ...findings.flatMap((one) => linesOf(one, '✗', `severity:       ${one.severity}`)),
    ...warnings.flatMap((one) => linesOf(one, 'Warning:', `kind:           ${one.kind}`)),
    ...report.learners.map(
      ({ brokerName, brokerId, brokerAddress, lagBytes }) =>
        `Learner ${brokerId} of ${brokerName} at ${brokerAddress}: ${lagBytes === undefined ? 'lag unknown' : `${lagBytes} B behind its master`}.`,
    ),
    ...notChecked.map(({ what, why, remedy }) => `Not checked: ${what} (${why}; ${remedy}).`),
    ...report.releases.map(releaseLine),
    summaryOf(report),
  ];
}

const linesOf = ({ what, why, remedy, section, evidence }: Finding, mark: string, label: string): string[] => [
  `${mark} ${what}`,
  ...evidence.map((line) => `  evidence:       ${line}`),
  `  why it matters: ${why}`,
  `  what to do:     ${remedy}`,
  `  ${label}; see docs/operations/troubleshooting.md#${section}`,
];

function releaseLine({ release, addresses }: ReleaseUse): string {
  const name =
    release === undefined ? 'RocketMQ' : `BatonMQ ${release.version}, format version ${release.formatVersion}`;
  return `Release: ${name}, on ${counted(addresses.length, 'server')}.`;
}

function summaryOf({ checked, findings, warnings }: DoctorReport): string {
  const counts = [
    counted(checked.nameServers, 'name server'),
    counted(checked.controllers, 'controller'),
    counted(checked.replicaGroups, 'replica group'),
    counted(checked.brokers, 'broker'),
    counted(checked.consumerGroups, 'consumer group'),
  ];
  if (checked.proxies > 0) counts.push(counted(checked.proxies, 'proxy', 'proxies'));
  if (checked.probes > 0) counts.push(counted(checked.probes, 'test message'));
  const summary = `Checked ${counts.join(', ')}: ${counted(findings.length, 'problem')}.`;
  return warnings.length === 0 ? summary : `${summary} See ${counted(warnings.length, 'warning')} above.`;
}
