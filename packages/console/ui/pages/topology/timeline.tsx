import type { Incident } from '@batonmq/admin';
import type { Candidate, Election } from '@batonmq/admin/internals';
import { Timer } from 'lucide-react';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { useApi, type OutputOf } from '../../api';
import { Badge } from '../../components/page';
import { Empty, Loaded } from '../../components/states';
import { formatDuration, formatNumber, formatTime } from '../../format';
import { t } from '../../i18n';
import { links } from '../../links';
import { causeOf, lossOf, resultOf, titleOf } from './incident-texts';

export type History = Extract<OutputOf<'incidents'>, { atMs: number }>;
export const HISTORY_COUNT = 100;
const MISSING = {
  'no-controllers': 'No controller was found. If all brokers are down, start the console with -a.',
  unsupported: 'Only BatonMQ controllers record elections.',
} as const;

/** Reads the controllers' history, of all replica groups or of one. */
export function WithHistory(props: { brokerName?: string | undefined; children: (history: History) => ReactNode }) {
  const query = useApi('incidents', { brokerName: props.brokerName, count: HISTORY_COUNT }, { everyMs: 1000 });
  return (
    <Loaded query={query}>
      {(result) =>
        result.missing === undefined ? (
          props.children(result)
        ) : (
          <Empty
            title={t(result.missing === 'unsupported' ? 'No election history' : 'The election history cannot be read')}
            hint={t(MISSING[result.missing])}
          />
        )
      }
    </Loaded>
  );
}

/** Incidents, newest first. With a `limit`, without their steps and candidates. */
export function Timeline({ history: { incidents, atMs }, limit }: { history: History; limit?: number }) {
  if (incidents.length === 0) return <Empty title={t('No elections yet')} />;
  return (
    <ol className="timeline">
      {incidents.slice(0, limit).map((incident) => {
        const [{ brokerName, sinceMs }] = incident.steps;
        return <Entry key={`${brokerName} ${sinceMs}`} incident={incident} atMs={atMs} isBrief={limit !== undefined} />;
      })}
    </ol>
  );
}

function Entry({ incident, atMs, isBrief }: { incident: Incident; atMs: number; isBrief: boolean }) {
  const { steps } = incident;
  const last = steps.at(-1) as Election;
  const cause = causeOf(steps[0]);
  const loss = lossOf(incident);
  const isForced = steps.some(({ lossRisk }) => lossRisk === 'forced') && cause.label !== t('Forced election');
  const durationMs = last.isOngoing ? Math.max(0, atMs - last.sinceMs) : last.durationMs;
  const duration = formatDuration(durationMs);
  // The part that the controllers saw can be milliseconds of an outage of minutes.
  const unobserved = last.isOngoing ? t('at least {duration}', { duration }) : t('an unknown time');
  const since = formatTime(last.sinceMs);
  return (
    <li className={last.isOngoing || loss.tone === 'bad' ? 'bad' : cause.tone}>
      <div className="row">
        <strong>{titleOf(incident)}</strong>
        <Badge tone={cause.tone}>{cause.label}</Badge>
        {isForced && <Badge tone="bad">{t('Forced election')}</Badge>}
        <Badge tone={loss.tone}>{loss.label}</Badge>
      </div>
      <div className="row muted">
        <span>{incident.isStartKnown ? since : t('Began before {time}', { time: since })}</span>
        <span>{t('Epoch {epoch}', { epoch: last.masterEpoch })}</span>
        {durationMs !== undefined && (
          <span className="duration">
            <Timer />
            {t(last.isOngoing ? 'No master for {duration} so far' : 'No master for {duration}', {
              duration: incident.isStartKnown ? duration : unobserved,
            })}
          </span>
        )}
      </div>
      {!isBrief && (
        <>
          <dl>
            <dt>{t('Cause')}</dt>
            <dd>{cause.text}</dd>
            <dt>{t('Loss')}</dt>
            <dd>{loss.text}</dd>
            <dt>{t('Steps')}</dt>
            <dd>
              {steps.map((step, at) => (
                <p key={at}>
                  <span className="muted">{formatTime(step.timeMs).slice(11)}</span>{' '}
                  {at > 0 && step.cause !== steps[at - 1]?.cause && causeOf(step).text} {resultOf(step)}
                </p>
              ))}
            </dd>
          </dl>
          <Candidates {...last} />
        </>
      )}
    </li>
  );
}

function Candidates({ candidates, masterBrokerId, masterEpoch }: Election) {
  // There is no SyncStateSet before the first election.
  const isFirst = masterEpoch === 1 && masterBrokerId !== undefined;
  const standingOf = ({ alive, inSync, maxOffset = -1 }: Candidate): string => {
    if (isFirst) return t(alive ? 'Up' : 'Down');
    const end = maxOffset < 0 ? [] : [t('log end {offset} B', { offset: formatNumber(maxOffset) })];
    const member = alive ? t('In sync') : t('Was in sync');
    return [...(alive ? [] : [t('Down')]), inSync ? member : t('Out of sync'), ...end].join(' · ');
  };
  return (
    <ul className="candidates" aria-label={t('Candidates')}>
      {candidates.map((one) => (
        <li key={one.brokerId} className={one.brokerId === masterBrokerId ? 'elected' : undefined}>
          <Link href={links.broker(one.address)}>{t('Replica {id}', { id: one.brokerId })}</Link> {standingOf(one)}
        </li>
      ))}
    </ul>
  );
}
