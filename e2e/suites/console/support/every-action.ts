const topic = { readQueueNums: 1, writeQueueNums: 1, perm: 6 };
const group = { consumeEnable: false, consumeBroadcastEnable: false, consumeMessageOrderly: false, retryMaxTimes: 1 };
const letters = [{ messageId: 'A1', deadSinceMs: 1 }];

/** A valid request for each action of the console, on the data of the security suite. */
export const everyAction = (brokerId: number, masterEpoch: number) => ({
  switchMaster: { cluster: 'DefaultCluster', brokerName: 'broker-a', brokerId, masterEpoch },
  createTopic: { name: 'new', cluster: 'DefaultCluster', messageType: 'NORMAL', ...topic },
  updateTopic: { name: 'orders', ...topic },
  setRetention: { name: 'orders', hours: 1 },
  deleteTopic: { name: 'orders' },
  createGroup: { name: 'new', cluster: 'DefaultCluster', ...group },
  updateGroup: { name: 'billing', ...group },
  deleteGroup: { name: 'billing' },
  resetOffsets: { group: 'billing', topic: 'orders', to: 0 },
  sendMessage: { topic: 'orders', body: 'forged', keys: [], properties: {}, trace: false },
  // Without a topic, a redrive ends before it needs a permission, because no member of the group is online.
  redrive: { group: 'refunds', letters, topic: 'payments' },
  discardDeadLetters: { group: 'refunds', letters },
  createUser: { username: 'new', password: 'new', userType: 'Normal' },
  updateUser: { username: 'admin', userType: 'Normal', userStatus: 'disable' },
  deleteUser: { username: 'admin' },
  savePolicy: { username: 'viewer', resource: '*', decision: 'Allow', actions: ['All'], sourceIps: [] },
  updatePolicy: { username: 'viewer', resource: 'Topic:*', actions: ['All'] },
  saveQuota: { username: '*', sentMessages: 1, sentBytes: 1, readBytes: 1, changes: 1 },
  deleteQuota: { username: '*' },
  deletePolicy: { username: 'viewer', resource: 'Topic:*' },
});
