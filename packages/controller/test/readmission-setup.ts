import { controllerPeers } from '@batonmq/config';
import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { VirtualTime } from '@batonmq/simulator';
import type { ControllerMember } from '../src/consensus';
import { Readmission, type RaftMembership } from '../src/raft/readmission';
import { readSettings } from '../src/shell/controller-configuration';
import { FakeClient } from './fake-client';

type Status = ReturnType<RaftMembership['status']>;

/** The `Readmission` of n0, one of the voters n0, n1 and n2, on a fake Raft node. */
export class ReadmissionSetup extends VirtualTime {
  readonly client = new FakeClient();
  /** The changes of members, in the order in which they were committed. */
  readonly changes: string[] = [];
  readonly members: ControllerMember[] = [];
  readonly isBlank = jest.fn(() => true);
  readonly membership = {
    status: () => this.status,
    removeMember: jest.fn((id: string) => this.commit(`remove ${id}`)),
    addLearner: jest.fn(({ address }: { address: string }) => this.commit(`learner ${address}`)),
    addVoter: jest.fn(({ address }: { address: string }) => this.commit(`voter ${address}`)),
  };
  readonly readmission = this.create();
  private isChanging = false;
  private status: Status = {
    role: 'leader',
    term: 1,
    leaderId: 'n0',
    ready: true,
    configuration: { voters: ['n0', 'n1', 'n2'], learners: [] },
    isFounding: false,
    followers: [],
  };

  become(change: Partial<Status>): void {
    this.status = { ...this.status, ...change };
  }

  /** Lets another controller report its metadata; by default an empty log. */
  report(id: string, fields = {}): void {
    const header = { group: 'g', selfId: id, lastIndex: 0, ...fields };
    this.client.on(`${id}:9878`, Requests.ControllerGetMetadataInfo, { code: ResponseCode.SUCCESS, header });
  }

  create(host = this.host, controllerDLegerPeers = 'n0-n0:9878;n1-n1:9878;n2-n2:9878'): Readmission {
    const keys = { controllerDLegerGroup: 'g', controllerDLegerPeers, controllerDLegerSelfId: 'n0' };
    return new Readmission(host, {
      group: controllerPeers(readSettings(host, keys)),
      membership: this.membership,
      client: this.client.asRemotingClient(),
      members: () => this.members,
      raftAddressOf: (peer) => peer.host,
      isBlank: this.isBlank,
      markerPath: '/returning',
    });
  }

  private async commit(change: string): Promise<void> {
    if (this.isChanging) throw new Error('another change is in progress');
    this.isChanging = true;
    await this.sleep(1);
    this.isChanging = false;
    this.changes.push(change);
  }
}
