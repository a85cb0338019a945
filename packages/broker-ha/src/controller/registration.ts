import type { Host } from '@batonmq/host';
import { parentDirectory } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type RemotingCommand } from '@batonmq/remoting';
import type { RoleAssignment } from '../core/role-machine';
import { HaError } from '../errors';
import type { HaOptions } from '../options';
import type { ControllerClient } from './controller-client';
import { IdentityFile } from './identity-file';
import { applyIdRequest, assignmentOf, foreignStoreRequest, nextIdRequest, registerRequest } from './requests';

/** Obtains the broker's permanent id and registers its address with the controller. */
export class Registration {
  private readonly file: IdentityFile;

  constructor(
    private readonly host: Pick<Host, 'files' | 'checksums' | 'clock' | 'log'>,
    private readonly options: HaOptions,
    private readonly controller: ControllerClient,
  ) {
    this.file = new IdentityFile(host, options.storePathBrokerIdentity);
  }

  /** @throws HaError HA_IDENTITY_MISMATCH if the store belongs to another group; HostError if no id could be stored */
  checkIdentity(): void {
    const granted = this.file.read();
    const known = granted ?? this.file.readTemporary();
    if (known !== undefined) this.check(known);
    if (granted === undefined) this.host.files.checkWritable?.(parentDirectory(this.options.storePathBrokerIdentity));
  }

  /** Never rejects: the broker's own error says the same, and must not be replaced. */
  async reportForeignStore(): Promise<void> {
    await this.controller.callOnce(foreignStoreRequest(this.options, this.host.clock.wallMs())).catch(() => {});
    this.controller.closeConnections();
  }

  /** Whether an id has been granted. @throws HaError HA_IDENTITY_MISMATCH */
  hasIdentity(): boolean {
    return this.file.read() !== undefined;
  }

  /**
   * Reads the id from the identity file, or applies for one. If the response is lost, the temporary file is kept so
   * that the retry uses the same check code (RocketMQ deletes it and wastes the id).
   * @throws HaError HA_IDENTITY_MISMATCH, HA_CONTROLLER; try again
   */
  async obtainId(): Promise<number> {
    const known = this.file.read();
    if (known !== undefined) {
      this.check(known);
      this.file.write(known);
      return known.id;
    }
    const temporary = this.file.readTemporary() ?? (await this.reserve());
    this.check(temporary);
    const response = await this.controller.call(applyIdRequest(this.options, temporary.id, temporary.checkCode));
    if (response.code !== ResponseCode.SUCCESS) {
      if (response.code === ResponseCode.CONTROLLER_BROKER_ID_INVALID) this.file.removeTemporary();
      throw rejected('apply for a broker id', response);
    }
    this.file.write(temporary);
    this.file.removeTemporary();
    return temporary.id;
  }

  /**
   * @param isRepeated whether this process has registered before, so that the controller does not assume a restart
   * @returns the role assignment, if there is a live master
   * @throws HaError HA_CONTROLLER
   */
  async register(id: number, isRepeated: boolean): Promise<RoleAssignment | undefined> {
    const request = registerRequest(this.options, id, this.host.clock.wallMs(), isRepeated);
    const response = await this.controller.call(request);
    if (response.code !== ResponseCode.SUCCESS) throw rejected('register at the controller', response);
    const assignment = assignmentOf(response);
    return assignment.masterId === undefined ? undefined : assignment;
  }

  private async reserve(): Promise<{ id: number; checkCode: string; clusterName: string; brokerName: string }> {
    const { brokerClusterName: clusterName, brokerName, brokerAddr } = this.options;
    const response = await this.controller.call(nextIdRequest(this.options));
    if (response.code !== ResponseCode.SUCCESS) throw rejected('get a broker id', response);
    const { nextBrokerId: id } = Requests.ControllerGetNextBrokerId.response.header.of(response);
    const temporary = { clusterName, brokerName, id, checkCode: `${brokerAddr};${this.host.clock.wallMs()}` };
    this.file.writeTemporary(temporary);
    return temporary;
  }

  private check(found: { clusterName: string; brokerName: string }): void {
    const { brokerClusterName, brokerName, storePathBrokerIdentity } = this.options;
    if (found.clusterName === brokerClusterName && found.brokerName === brokerName) return;
    const text = `${storePathBrokerIdentity} belongs to ${found.clusterName}/${found.brokerName}, not to ${brokerClusterName}/${brokerName}`;
    throw new HaError('HA_IDENTITY_MISMATCH', text, {
      hint: 'correct brokerClusterName and brokerName, or use another storePathRootDir',
    });
  }
}

function rejected(what: string, response: RemotingCommand): HaError {
  const hint =
    response.code === ResponseCode.CONTROLLER_BROKER_NEED_TO_BE_REGISTERED
      ? 'the controller does not know this id; was its data lost, or the id cleaned? Keep this store, check controllerAddr, and run mqadmin doctor. See "Lost controller quorum" and "An empty broker has taken over" in docs/operations/manual.md'
      : undefined;
  return new HaError('HA_CONTROLLER', `cannot ${what}: ${response.code} ${response.remark ?? ''}`.trim(), { hint });
}
