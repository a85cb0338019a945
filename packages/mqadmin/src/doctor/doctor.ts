import type { DoctorReport, Finding } from '@batonmq/admin';
import { text, integerOr } from '../cli/flags';
import { subcommand } from '../cli/subcommand';
import type { View } from '../output/view';

export const doctor = subcommand({
  flags: {
    brokerNames: text('-b, --brokerNames <list>', 'replica groups that must exist, comma-separated'),
    controllerAddress: text('-a, --controllerAddress <list>', 'controllers (default: from the broker configuration)'),
    gracePeriod: integerOr(
      10,
      '--grace-period <seconds>',
      'ignore problems that clear within this time, such as a failover',
    ),
  },
  async run({ admin }, { brokerNames, gracePeriod }): Promise<View> {
    const report = await admin.doctor({
      gracePeriodMs: gracePeriod * 1000,
      brokerNames: brokerNames?.split(/[;,]/).filter(Boolean) ?? [],
    });
    const { findings, warnings } = report;
    return {
      json: [
        ...findings.map(({ what, why, remedy, severity }) => ({ what, why, remedy, severity })),
        ...warnings.map(({ what, why, remedy }) => ({ what, why, remedy, isWarning: true })),
      ],
      lines: [
        ...findings.flatMap(linesOf('✗')),
        ...warnings.flatMap(linesOf('Warning:')),
        ...report.learners.map(
          ({ brokerName, brokerId, brokerAddress, lagBytes }) =>
            `Learner ${brokerId} of ${brokerName} at ${brokerAddress}: ${lagBytes === undefined ? 'lag unknown' : `${lagBytes} B behind its master`}.`,
        ),
        ...summaryOf(report),
      ],
      failed: findings.length > 0,
    };
  },
});

const linesOf =
  (mark: string) =>
  ({ what, why, remedy, severity, section }: Finding): string[] => [
    `${mark} ${what}`,
    `  why it matters: ${why}`,
    `  what to do:     ${remedy}`,
    `  severity:       ${severity}; see docs/troubleshooting.md#${section}`,
  ];

const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

function summaryOf({ checked, findings, hasInventory }: DoctorReport): string[] {
  const counts = [
    counted(checked.nameServers, 'name server'),
    counted(checked.controllers, 'controller'),
    counted(checked.replicaGroups, 'replica group'),
    counted(checked.brokers, 'broker'),
    counted(checked.consumerGroups, 'consumer group'),
  ];
  const summary = `Checked ${counts.join(', ')}: ${counted(findings.length, 'problem')}.`;
  return hasInventory
    ? [summary]
    : [
        'No controller listed the replica groups: one that is entirely down is detected only if named with -b.',
        summary,
      ];
}
