import type { Candidate, Election } from '@batonmq/admin';
import { Timer } from 'lucide-react';
import { useApi } from '../../api';
import { Badge, type Tone } from '../../components/page';
import { Empty, Loaded } from '../../components/states';
import { formatDuration, formatNumber, formatTime } from '../../format';
import { t, type Text } from '../../i18n';

const CAUSES: Partial<Record<string, readonly [Tone, Text]>> = {
  'master-lost': ['bad', 'Master lost'],
  'master-disconnected': ['bad', 'Master lost'],
  'master-restarted': ['warning', 'Master restarted'],
  'master-unconfirmed': ['warning', 'Elected broker did not confirm'],
  'broker-request': ['neutral', 'Requested by a broker'],
  'longer-log': ['neutral', 'Another replica had more messages'],
  operator: ['accent', 'Planned switch'],
  preferred: ['accent', 'Preferred master returned'],
  adopted: ['neutral', 'Restored state'],
};

/** Elections, newest first. */
export function Timeline(input: { count: number; brokerName?: string | undefined }) {
  return (
    <Loaded query={useApi('elections', input, { everyMs: 1000 })}>
      {({ elections }) => {
        if (elections === undefined)
          return <Empty title={t('No election history')} hint={t('Only BatonMQ controllers record elections.')} />;
        if (elections.length === 0) return <Empty title={t('No elections yet')} />;
        return (
          <ol className="timeline">
            {elections.map((one) => (
              <Entry key={`${one.brokerName} ${one.masterEpoch} ${one.timeMs}`} {...one} />
            ))}
          </ol>
        );
      }}
    </Loaded>
  );
}

function outcomeOf({ brokerName: name, formerMasterBrokerId: from, masterBrokerId: to }: Election): string {
  if (to === undefined) return t('{name}: no replica could be elected', { name });
  if (from === undefined || from === to) return t('{name}: replica {to} became master', { name, to });
  return t('{name}: replica {to} took over from replica {from}', { name, from, to });
}

function Entry(election: Election) {
  const { cause, masterEpoch, masterBrokerId, timeMs, durationMs, candidates } = election;
  const [tone = 'neutral', label] = CAUSES[cause] ?? [];
  return (
    <li className={tone}>
      <div className="row">
        <strong>{outcomeOf(election)}</strong>
        <Badge tone={tone}>{label ? t(label) : cause}</Badge>
      </div>
      <div className="row muted">
        <span>{formatTime(timeMs)}</span>
        <span>{t('Epoch {epoch}', { epoch: masterEpoch })}</span>
        {durationMs !== undefined && (
          <span className="duration">
            <Timer />
            {t('Took {duration}', { duration: formatDuration(durationMs) })}
          </span>
        )}
      </div>
      <ul className="candidates" aria-label={t('Candidates')}>
        {candidates.map((one) => (
          <li key={one.brokerId} className={one.brokerId === masterBrokerId ? 'elected' : undefined}>
            <strong>{t('Replica {id}', { id: one.brokerId })}</strong> {standingOf(one, masterEpoch)}
          </li>
        ))}
      </ul>
    </li>
  );
}

function standingOf({ alive, inSync, maxOffset }: Candidate, masterEpoch: number): string {
  if (!alive) return t('Down');
  // There is no SyncStateSet before the first election.
  if (masterEpoch === 1) return t('Up');
  const state = t(inSync ? 'In sync' : 'Out of sync');
  return maxOffset === undefined || maxOffset < 0 ? state : `${state} · ${formatNumber(maxOffset)} B`;
}
