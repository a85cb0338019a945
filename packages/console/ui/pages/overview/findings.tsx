import type { Finding } from '@batonmq/admin';
import { CircleAlert, Info, TriangleAlert } from 'lucide-react';
import { useState } from 'react';
import { Link } from 'wouter';
import { useApi, type InputOf, type OutputOf } from '../../api';
import { WithCommands } from '../../components/commands';
import { HelpLink } from '../../components/help-link';
import { Badge, Card } from '../../components/page';
import { Loaded, Notice, OldData } from '../../components/states';
import { formatClock, formatNumber } from '../../format';
import { evidenceOf, t, textsOf, type Text } from '../../i18n';
import { links } from '../../links';
import { useIsOld } from '../../use-is-old';

type Report = NonNullable<OutputOf<'health'>['report']>;
type Shown = Report['findings'][number];
const FIRST_SHOWN = 3;
const SEVERITIES = {
  critical: { tone: 'bad', label: 'Critical', Icon: CircleAlert },
  major: { tone: 'warning', label: 'Major', Icon: TriangleAlert },
  minor: { tone: 'neutral', label: 'Minor', Icon: Info },
} as const;
const WARNING = { tone: 'neutral', label: 'Warning', Icon: Info } as const;

/** The findings of `mqadmin doctor`. */
export function Findings() {
  const health = useApi('health', {}, { everyMs: 2000 });
  const report = health.data?.report;
  const isOld = useIsOld(health);
  const note = report && (
    <>
      {report.problemCount > 0 && report.findings[0] && (
        <Badge tone={SEVERITIES[report.findings[0].severity].tone}>
          {t('Findings: {count}', { count: formatNumber(report.problemCount) })}
        </Badge>
      )}
      {report.total > report.problemCount && (
        <Badge>{t('Warnings: {count}', { count: formatNumber(report.total - report.problemCount) })}</Badge>
      )}
      {t('checked at {time}', { time: formatClock(report.atMs) })}
    </>
  );
  return (
    <Card title={t('Health')} note={note}>
      <Loaded query={health}>
        {() =>
          report === undefined ? (
            <Notice tone="neutral" title={t('Checking the cluster…')} />
          ) : (
            <Result report={report} isOld={isOld} />
          )
        }
      </Loaded>
    </Card>
  );
}

/**
 * The findings that concern the subject of a page; nothing if there are none.
 * @param current findings that the page has read itself, which replace those of the last health check
 */
export function RelatedFindings({
  subject,
  current = [],
}: {
  subject: InputOf<'health'>;
  current?: readonly Finding[];
}) {
  const health = useApi('health', subject, { everyMs: 2000 });
  const report = health.data?.report;
  const keys = new Set(
    current.flatMap((one) => [one, ...one.symptoms]).flatMap(({ key, explains }) => [key, ...explains]),
  );
  const findings = [...current, ...(report?.findings.filter(({ key }) => !keys.has(key)) ?? [])];
  if (findings.length === 0) return null;
  const omitted = report === undefined ? 0 : report.total - report.findings.length;
  return (
    <Card title={t('Health')}>
      <OldData query={health} />
      {report?.isOutdated && findings.length > current.length && <Outdated atMs={report.atMs} />}
      <List findings={findings} total={findings.length + omitted} />
    </Card>
  );
}

/** A node has changed its state since the check, so the findings may be over, and others may be missing. */
function Outdated({ atMs }: { atMs: number }) {
  return (
    <Notice tone="neutral" title={t('Checking the cluster…')}>
      <p>{t('The result of {time} may be outdated.', { time: formatClock(atMs) })}</p>
    </Notice>
  );
}

/** @param isOld the console does not answer, which `Loaded` shows */
function Result({ report, isOld }: { report: Report; isOld: boolean }) {
  const isCurrent = !isOld && !report.isOutdated;
  const { findings, total, problemCount, checked, notChecked } = report;
  return (
    <>
      {report.isOutdated && !isOld && <Outdated atMs={report.atMs} />}
      {isCurrent && problemCount === 0 && (
        <Notice
          tone={total === 0 ? 'good' : 'neutral'}
          title={t(total === 0 ? 'No problems found' : 'Only warnings found')}
        >
          <p>
            {t(
              'Checked brokers: {brokers}, controllers: {controllers}, name servers: {nameServers}, consumer groups: {consumerGroups}.',
              checked,
            )}
          </p>
        </Notice>
      )}
      {total > 0 && <List findings={findings} total={total} />}
      {notChecked.map((gap) => {
        const [what = '', why = '', remedy = ''] = textsOf(gap);
        return (
          <p className="footnote" key={gap.key}>
            {t('Not checked: {what} ({why}; {remedy}).', { what, why, remedy })}
          </p>
        );
      })}
    </>
  );
}

function List({ findings, total }: { findings: readonly Shown[]; total: number }) {
  const [isExpanded, setExpanded] = useState(false);
  const shown = isExpanded ? findings : findings.slice(0, FIRST_SHOWN);
  return (
    <>
      <ul className="findings">
        {shown.map((finding) => (
          <Item key={finding.key} finding={finding} />
        ))}
      </ul>
      {shown.length < total && (
        <p className="footnote">
          {shown.length < findings.length ? (
            <button type="button" onClick={() => setExpanded(true)}>
              {t('Show more')}
            </button>
          ) : (
            t('mqadmin doctor lists the other {count}.', { count: formatNumber(total - shown.length) })
          )}
        </p>
      )}
    </>
  );
}

function Item({ finding }: { finding: Shown }) {
  const { tone, label, Icon } = finding.isWarning ? WARNING : SEVERITIES[finding.severity];
  const [what, why, remedy = ''] = textsOf(finding);
  const page = pageOf(finding);
  const message = firstUnconsumed(finding);
  return (
    <li className={tone}>
      <Icon />
      <div>
        <div className="row">
          <strong>{what}</strong>
          <Badge tone={tone}>{t(label)}</Badge>
        </div>
        <dl>
          <dt>{t('Impact')}</dt>
          <dd>{why}</dd>
          <dt>{t('Remedy')}</dt>
          <dd>
            <WithCommands text={remedy} known={commandsOf(finding)} />
          </dd>
          {finding.evidence.length > 0 && (
            <>
              <dt>{t('Evidence')}</dt>
              <dd>
                {evidenceOf(finding).map((line) => (
                  <div key={line}>{line}</div>
                ))}
              </dd>
            </>
          )}
        </dl>
        <div className="row links">
          {page && page[1] !== location.pathname + location.search && <Link href={page[1]}>{t(page[0])}</Link>}
          {message && <Link href={message}>{t('Open the first unconsumed message')}</Link>}
          <HelpLink section={finding.section} />
        </div>
      </div>
    </li>
  );
}

/** The values whose names begin with `$` are the command lines of the remedy. */
const commandsOf = ({ values }: Finding): string[] =>
  Object.entries(values).flatMap(([name, value]) => (name.startsWith('$') ? String(value) : []));

/** The URL of the message at which a stalled group stands. */
function firstUnconsumed(finding: Finding): string | undefined {
  const stall = [finding, ...finding.symptoms].find(({ kind }) => kind === 'group-stuck');
  if (stall === undefined) return undefined;
  const { topic, brokerName, queueId, offset } = stall.values;
  return links.message(
    { topic: String(topic), brokerName: String(brokerName), queueId: Number(queueId) },
    Number(offset),
  );
}

/** The page of the console that shows the problem, or fixes it. */
function pageOf({
  kind,
  values: { group, address, name, controller, nameServer, proxy },
}: Finding): [Text, string] | undefined {
  if (kind === 'dead-letters') return ['Inspect and redrive', links.deadLetters(String(group))];
  if (group !== undefined) return ['Open the consumer group', links.group(String(group))];
  if (address !== undefined) return ['Open the broker', links.broker(String(address))];
  if (name !== undefined) return ['See what happened', links.failovers(String(name))];
  return (controller ?? nameServer ?? proxy) === undefined ? undefined : ['Open the topology', '/topology'];
}
