import type { Finding } from '@batonmq/admin';
import { CircleAlert, Info, TriangleAlert } from 'lucide-react';
import { useState } from 'react';
import { Link } from 'wouter';
import { useApi, type OutputOf } from '../../api';
import { HelpLink } from '../../components/help-link';
import { Badge, Card } from '../../components/page';
import { Loaded, Notice } from '../../components/states';
import { formatNumber, formatTime } from '../../format';
import { t, textsOf, type Text } from '../../i18n';
import { links } from '../../links';

type Report = NonNullable<OutputOf<'health'>['report']>;
const FIRST_SHOWN = 3;
const SEVERITIES = {
  critical: { tone: 'bad', label: 'Critical', Icon: CircleAlert },
  major: { tone: 'warning', label: 'Major', Icon: TriangleAlert },
  minor: { tone: 'neutral', label: 'Minor', Icon: Info },
} as const;

/** The findings of `mqadmin doctor`. */
export function Findings() {
  const health = useApi('health', {}, { everyMs: 2000 });
  const report = health.data?.report;
  const note = report && (
    <>
      {report.findings[0] && (
        <Badge tone={SEVERITIES[report.findings[0].severity].tone}>
          {t('Findings: {count}', { count: formatNumber(report.total) })}
        </Badge>
      )}
      {t('checked at {time}', { time: formatTime(report.atMs).slice(11) })}
    </>
  );
  return (
    <Card title={t('Health')} note={note}>
      <Loaded query={health}>
        {() =>
          report === undefined ? (
            <Notice tone="neutral" title={t('Checking the cluster…')} />
          ) : (
            <Result report={report} />
          )
        }
      </Loaded>
    </Card>
  );
}

function Result({ report: { findings, total, checked } }: { report: Report }) {
  const [isExpanded, setExpanded] = useState(false);
  if (total === 0) {
    return (
      <Notice tone="good" title={t('No problems found')}>
        <p>
          {t(
            'Checked brokers: {brokers}, controllers: {controllers}, name servers: {nameServers}, consumer groups: {consumerGroups}.',
            checked,
          )}
        </p>
      </Notice>
    );
  }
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

function Item({ finding }: { finding: Finding }) {
  const { tone, label, Icon } = SEVERITIES[finding.severity];
  const [what, why, remedy] = textsOf(finding);
  const page = pageOf(finding);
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
          <dd>{remedy}</dd>
        </dl>
        <div className="row links">
          {page && <Link href={page[1]}>{t(page[0])}</Link>}
          <HelpLink section={finding.section} />
        </div>
      </div>
    </li>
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
