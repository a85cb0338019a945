import { join } from 'node:path';
import { ResponseCode, decodeReply } from '@batonmq/remoting';
import { permissionDifferenceList, responseDifferenceList } from '../harness/differential/known-differences';
import { requiredPermissions } from '../harness/differential/permissions';
import { recordResponses, responseDifferences } from '../harness/differential/responses';
import { steps, type Responses } from '../harness/differential/steps';
import { removeTemporaryDirectory, temporaryDirectory } from '../harness/paths';
import { interopSuite } from '../support/interop-suite';

interopSuite('every request, sent to RocketMQ 5.5.0 and to BatonMQ', ['jdk', 'maven'], () => {
  let directory: string;
  let java: Responses;
  let ours: Responses;

  beforeAll(async () => {
    directory = await temporaryDirectory('differential');
    java = await recordResponses('java', join(directory, 'java'));
    ours = await recordResponses('batonmq', join(directory, 'batonmq'));
  });
  afterAll(() => removeTemporaryDirectory(directory));

  it("gets RocketMQ's response code and fields", () => {
    expect(responseDifferences(java, ours)).toEqual(responseDifferenceList);
  });

  it('gets responses that its declaration decodes', () => {
    for (const { name, type } of steps) {
      for (const response of [java.get(name)!, ours.get(name)!]) {
        if (response.code === ResponseCode.SUCCESS) expect(() => decodeReply(type, response)).not.toThrow();
      }
    }
  });

  it("requires RocketMQ's permissions", async () => {
    const required = await requiredPermissions(java, directory);
    expect(required.length).toBeGreaterThan(80);
    const different = required.filter((one) => one.ours !== one.java);
    expect(Object.fromEntries(different.map((one) => [one.name, [one.ours, one.java]]))).toEqual(
      permissionDifferenceList,
    );
  });
});
