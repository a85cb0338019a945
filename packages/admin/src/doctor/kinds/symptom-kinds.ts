/** What clients notice, whether or not a cause is known. */
export const SYMPTOM_KINDS = {
  'sends-failing': {
    severity: 'critical',
    section: 'failing-sends',
    what: 'sends to {name} have been failing for {seconds} s ({count} {count|attempt|attempts} at {address}, retries included; the last with {code})',
    why: 'producers use other groups, or fail if there are none',
    remedy: 'read the error of a producer and the log of {address}; {$probe} tries a send',
  },
  'sends-rejected': {
    severity: 'critical',
    section: 'failing-sends',
    what: 'the master {address} of {name} rejects sends: {problem}',
    why: 'producers use other groups, or fail if there are none',
    remedy:
      'check that it reaches the controllers and its slaves: {$haStatus}; if it reaches neither, start either one, and do not restart the master',
  },
  'probe-failed': {
    severity: 'critical',
    section: 'failing-sends',
    what: 'a test message to {name} failed: {problem}',
    why: 'the messages of clients probably fail in the same way',
    remedy: 'look up the response code, and read the log of {address}',
  },
  'proxy-probe-failed': {
    severity: 'critical',
    section: 'failing-sends',
    what: 'a test message through the proxy {proxy} to {names} failed, although a direct one succeeded: {problem}',
    why: 'the sends of its clients probably fail too, and a load balancer still counts it as healthy',
    remedy:
      "check that it reaches the name servers and the masters, and that it has the cluster's current password; until then, take it out of the load balancer",
  },
  'sync-overdue': {
    severity: 'major',
    section: 'work-that-waits',
    what: '{address} of {name} has waited {seconds} s for its disk to sync the commit log',
    why: 'its new messages are not on its disk, and sends that wait for the sync fail',
    remedy: 'check the disk; if it does not recover, stop this broker while another replica is in sync',
  },
  'acknowledgement-overdue': {
    severity: 'critical',
    section: 'work-that-waits',
    what: 'the master {address} of {name} has waited {seconds} s for its log to be acknowledged',
    why: 'new messages cannot be consumed, and sends that wait for replicas fail',
    remedy:
      '{$haStatus} shows which slave is behind; start or reconnect it, or start the controllers, which then remove it',
  },
  'dispatch-overdue': {
    severity: 'critical',
    section: 'work-that-waits',
    what: 'the master {address} of {name} has added no stored message to its queues for {seconds} s',
    why: 'new messages cannot be consumed, and sends will soon wait',
    remedy: 'read its log, and check its disk and {$listDamage}',
  },
  'timers-overdue': {
    severity: 'major',
    section: 'work-that-waits',
    what: 'delayed messages in {name} are {seconds} s overdue',
    why: 'timer messages, delay levels or retries are delivered late',
    remedy: 'read the log of the master; check its clock, its load and {$brokerStatus}',
  },
  'state-replaying': {
    severity: 'minor',
    section: 'work-that-waits',
    what: '{address} is replaying its log for {state}, with {count} {count|record|records} left',
    why: 'until it has finished, it does not join the SyncStateSet, and as master it delays that work; sends do not wait',
    remedy: 'wait; its log shows the progress every 10 s',
  },
  'proxy-down': {
    severity: 'major',
    section: 'other-findings',
    what: 'the proxy {proxy} does not respond: {problem}',
    why: 'its clients fail unless a load balancer moves them to another proxy',
    remedy: 'start it; if it is running, check that this address is its remotingListenPort, not its gRPC port',
  },
  'proxy-full': {
    severity: 'major',
    section: 'other-findings',
    what: 'the proxy {proxy} rejects new connections: it has reached the limit {limit}',
    why: 'clients that are not connected yet fail, unless a load balancer moves them to another proxy',
    remedy:
      'raise the limit (openFiles is that of file descriptors: ulimit -n, or LimitNOFILE), add a proxy, or find the client that leaks connections',
  },
  'proxy-address-unusable': {
    severity: 'minor',
    section: 'failing-sends',
    what: 'the proxy {proxy} sends its clients to {advertised}, which does not work from here: {problem}',
    why: 'unless it works for applications, remoting clients get routes, but can neither send nor consume',
    remedy: "check its remotingAccessAddr and remotingAccessPort, or repeat this check on an application's machine",
  },
  'proxy-grpc-unusable': {
    severity: 'minor',
    section: 'failing-sends',
    what: 'the gRPC port {port} of the proxy {proxy} does not work from here: {problem}',
    why: 'unless it works for applications, 5.x clients cannot connect to it',
    remedy: "check its grpcServerPort and the firewall, or repeat this check on an application's machine",
  },
} as const;
