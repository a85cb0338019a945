import { finding, type Check } from '../finding';

const MINUTE_MS = 60_000;
/** As in the alert BatonMQTieredUploadsBehind. */
const BEHIND_MS = 15 * MINUTE_MS;

export const tieredStorage: Check = ({ brokers }) => {
  const failing = brokers.filter(({ status }) => status?.get('tieredProblem'));
  const findings = failing.map(({ address, brokerName, status }) =>
    finding(
      'tiered-failing',
      `tiered storage of ${address}`,
      { address, problem: status?.get('tieredProblem') ?? '' },
      [`uploads of ${brokerName}`],
    ),
  );

  const delays = new Map<string, number>();
  for (const { brokerName, status } of brokers) {
    delays.set(brokerName, Math.max(delays.get(brokerName) ?? 0, Number(status?.get('tieredBehindMs') ?? 0)));
  }

  for (const [brokerName, behindMs] of delays) {
    if (behindMs < BEHIND_MS) continue;
    findings.push(
      finding('uploads-behind', `uploads of ${brokerName}`, {
        name: brokerName,
        minutes: Math.round(behindMs / MINUTE_MS),
      }),
    );
  }
  return findings;
};
