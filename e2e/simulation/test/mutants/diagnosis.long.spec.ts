import { Admin, type Finding } from '@batonmq/admin';
import { runScenario } from '../../src';
import { planOutage } from '../seeds/plan-outage';

type Mutation = (finding: Finding) => Finding[];

const ofMissingMaster =
  (mutate: Mutation): Mutation =>
  (finding) =>
    finding.kind.startsWith('no-master') ? mutate(finding) : [finding];

afterEach(() => jest.restoreAllMocks());

it.each<[string, Mutation, RegExp]>([
  ['knows neither the cause nor the symptom of a missing master', ofMissingMaster(() => []), /^silent outage/],
  [
    'takes a missing master for a missing successor',
    ofMissingMaster((finding) => [
      { ...finding, kind: 'replica-down', symptoms: [{ ...finding, kind: 'no-successor', symptoms: [] }] },
    ]),
    /^silent outage/,
  ],
  ['gives no command', ofMissingMaster((finding) => [{ ...finding, commands: [] }]), /^no remedy restores service/],
  [
    'understates a loss',
    ofMissingMaster((finding) => [{ ...finding, values: { ...finding.values, offset: 1e9 } }]),
    /^unannounced loss/,
  ],
  [
    'keeps reporting a replica as down',
    (finding) => [finding.kind === 'replica-replaced' ? { ...finding, kind: 'replica-down' } : finding],
    /^false alarm/,
  ],
])('a doctor that %s is detected', async (_, mutate, expected) => {
  const { doctor } = Admin.prototype;
  jest.spyOn(Admin.prototype, 'doctor').mockImplementation(async function (this: Admin, options) {
    const report = await doctor.call(this, options);
    return { ...report, findings: report.findings.flatMap(mutate) };
  });
  const { violations } = await runScenario(planOutage('lastMemberLost'));
  expect(violations).toContainEqual(expect.stringMatching(expected));
});

it('a doctor that keeps warning of slow sends is detected', async () => {
  const { doctor } = Admin.prototype;
  const slow = { kind: 'sends-slow', section: 'slow-sends', what: 'sends to broker-a have taken long' } as Finding;
  jest.spyOn(Admin.prototype, 'doctor').mockImplementation(async function (this: Admin, options) {
    return { ...(await doctor.call(this, options)), warnings: [slow] };
  });
  const { violations } = await runScenario(planOutage('lastMemberLost'));
  expect(violations).toContainEqual(expect.stringMatching(/^false alarm: .* sends to broker-a have taken/));
});
