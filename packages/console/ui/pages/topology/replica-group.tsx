import type { ReplicaGroupView, ReplicaView } from '@batonmq/admin/internals';
import { ArrowLeftRight, Crown, Server } from 'lucide-react';
import { Link } from 'wouter';
import { Action } from '../../components/action';
import { Badge, Card, Values } from '../../components/page';
import { formatBytes, formatNumber, formatRate } from '../../format';
import { t } from '../../i18n';
import { links } from '../../links';
import { releaseText } from './release-text';
import { replicaIds } from './replica-ids';
import { RoleBadge } from './role-badge';
import { StateBadge } from './state-badge';
import { SwitchForm } from './switch-form';

const OBSTACLES = {
  'no-master': ['bad', 'No master'],
  rejected: ['bad', 'Rejects sends'],
  unknown: ['warning', 'State unknown'],
} as const;

export function ReplicaGroupCard({ group }: { group: ReplicaGroupView }) {
  const { cluster, brokerName, masterEpoch, sends, replicas } = group;
  const isControlled = masterEpoch !== undefined;
  const inSync = replicas.filter((one) => one.inSync).map(({ brokerId }) => brokerId);
  const note = (
    <>
      {cluster}
      {sends.kind !== 'accepted' && <Badge tone={OBSTACLES[sends.kind][0]}>{t(OBSTACLES[sends.kind][1])}</Badge>}
      {isControlled && <Badge>{t('Epoch {epoch}', { epoch: masterEpoch })}</Badge>}
      {isControlled && (
        <Badge tone={inSync.length < replicas.length ? 'warning' : 'neutral'}>SyncStateSet: {replicaIds(inSync)}</Badge>
      )}
    </>
  );
  const actions = isControlled && (
    <Action
      label={t('Switch master')}
      title={t('Switch the master of {name}', { name: brokerName })}
      icon={ArrowLeftRight}
    >
      <SwitchForm cluster={cluster} brokerName={brokerName} />
    </Action>
  );
  return (
    <Card title={brokerName} note={note} actions={actions}>
      <ul className="replicas">
        {replicas.map((replica) => (
          <Replica key={replica.address} {...replica} />
        ))}
      </ul>
    </Card>
  );
}

function Replica({ brokerId, address, role, inSync, state, lagBytes, summary }: ReplicaView) {
  const isMaster = role === 'master';
  const disk = summary?.diskRatio;
  return (
    <li className={`replica ${state} ${isMaster ? 'master' : ''}`}>
      <div className="replica-title">
        {isMaster ? <Crown /> : <Server />}
        <h3>
          <Link href={links.broker(address)}>{t('Replica {id}', { id: brokerId })}</Link>
        </h3>
        <StateBadge state={state} />
      </div>
      <div className="replica-role">
        <span className="mono">{address}</span>
        <RoleBadge role={role} />
        {inSync !== undefined && (
          <Badge tone={inSync ? 'neutral' : 'warning'}>{t(inSync ? 'In sync' : 'Out of sync')}</Badge>
        )}
      </div>
      <Values
        kind="facts"
        values={[
          isMaster
            ? [t('Produced per second'), formatRate(summary?.incoming.tps)]
            : [t('Replica lag'), formatBytes(lagBytes)],
          [t('Log end'), formatBytes(summary?.logEnd)],
          [t('Disk used'), disk === undefined ? '–' : `${formatNumber(disk * 100)}%`],
          [t('Release'), releaseText(summary?.release)],
        ]}
      />
    </li>
  );
}
