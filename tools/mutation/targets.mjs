/**
 * The code that decides what is persisted, truncated, acknowledged, elected, routed or released. The patterns are
 * relative to a package's `src`, without `.ts`. Reports, metrics and generated code are left out.
 */
export const TARGETS = {
  raft: [
    'core/*',
    'storage/*',
    'operate/*',
    'transport/{admission,peer-link,peer-links,snapshot-stream}',
    '{apply-queue,deadline-timer,deadlines,membership-changes,node,node-driver}',
    '{pending-calls,proposals,storage-writer,waiters,write-batcher}',
  ],
  controller: [
    'controller',
    'core/!(election-history|election-record|preview-election|recent-records|state-digest)',
    'raft/{raft-consensus,readmission}',
    'shell/!(controller-configuration|counters|failover-stats|history-recorder|recent-elections|state-report)',
  ],
  namesrv: ['*'],
  'broker-store': [
    '{checkpoint,file-series,replica-log}',
    'cleaning/{clean-policy,cleaner,retention-holds}',
    'dispatch/*',
    'log/{commit-log,log-flusher,offset-waiters}',
    'put/{appender,put-service}',
    'queue/consume-queue',
    'recovery/recover',
    'store/{housekeeping,written-mark}',
  ],
  'broker-ha': [
    '{core,epochs,role}/*',
    '{replica,replication-service}',
    'controller/{controller-session,identity-file,log-reporter,registration}',
    'replication/{accepted-master,alignment,expired-log,ha-client,ha-server,log-pump,master-link,slave-link}',
    'replication/{log-matcher,same-settings}',
  ],
  remoting: [
    '{address-fallback,client,local-peer,peer,pool,relay,router,server,signature,silent-connections,unread-responses}',
    '{backpressure,buffer-budget,client-memory,frame,handshake-queue,input-budget,large-body-parser,partial-frame}',
    '{inbound-requests,pending-calls,remoting-peer,unread-output}',
  ],
};
