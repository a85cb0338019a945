import { join } from 'node:path';
import { ResponseCode, decodeReply } from '@batonmq/remoting';
import {
  permissionDifferenceList,
  requiredFieldList,
  responseDifferenceList,
  sentRequestDifferenceList,
} from './support/differential/known-differences';
import { onlyRequiredByUs } from './support/differential/omissions';
import { requiredPermissions } from './support/differential/permissions';
import { record, responseDifferences, type Recording } from './support/differential/responses';
import { sentRequestDifferences } from './support/differential/sent-requests';
import { steps } from './support/differential/steps';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { interopSuite } from '../../harness/jest/interop-suite';

interopSuite('every request, sent to RocketMQ 5.5.1 and to BatonMQ', ['jdk', 'maven'], () => {
  let directory: string;
  let java: Recording;
  let ours: Recording;

  beforeAll(async () => {
    directory = await temporaryDirectory('differential');
    java = await record('java', join(directory, 'java'));
    ours = await record('batonmq', join(directory, 'batonmq'));
  });
  afterAll(() => removeTemporaryDirectory(directory));

  it("gets RocketMQ's response code and fields", () => {
    expect(responseDifferences(java.responses, ours.responses)).toEqual(responseDifferenceList);
  });

  it("makes the broker send RocketMQ's requests to a client, with their headers and properties", () => {
    expect(java.sentRequests.size).toBe(8);
    expect(sentRequestDifferences(java.sentRequests, ours.sentRequests)).toEqual(sentRequestDifferenceList);
  });

  it('may leave out each field that RocketMQ does not need, if it comes from a producer or consumer', () => {
    expect(java.omissions.size).toBeGreaterThan(200);
    expect(onlyRequiredByUs(java.omissions, ours.omissions)).toEqual(requiredFieldList);
  });

  it('gets responses that its declaration decodes', () => {
    for (const { name, type } of steps) {
      for (const response of [java.responses.get(name)!, ours.responses.get(name)!]) {
        if (response.code === ResponseCode.SUCCESS) expect(() => decodeReply(type, response)).not.toThrow();
      }
    }
  });

  it("requires RocketMQ's permissions", async () => {
    const required = await requiredPermissions(java.responses, directory);
    expect(required.length).toBeGreaterThan(80);
    const different = required.filter((one) => one.ours !== one.java);
    expect(Object.fromEntries(different.map((one) => [one.name, [one.ours, one.java]]))).toEqual(
      permissionDifferenceList,
    );
  });
});
