import type { Host } from '@batonmq/host';
import { RELEASE } from '@batonmq/host/internals';
import type { Labels } from '@batonmq/metrics';
import { getStringFromEnv } from '@opentelemetry/core';
import { detectResources, envDetector, resourceFromAttributes, type Resource } from '@opentelemetry/resources';

/**
 * Identifies this process as the only writer of its series, which OTLP requires: the replicas of a group have the same
 * labels. `OTEL_SERVICE_NAME` and `OTEL_RESOURCE_ATTRIBUTES` take precedence.
 * @param labels those of every series; `node_type` names the service
 */
export function resourceOf(
  { machine, random, log }: Pick<Host, 'machine' | 'random' | 'log'>,
  labels: Labels,
): Resource {
  const nodeType = labels['node_type'];
  const own = resourceFromAttributes({
    'service.name': nodeType === undefined ? 'batonmq' : `batonmq-${nodeType}`,
    'service.version': RELEASE,
    // Containers can have the same host name and the same process id.
    'service.instance.id': `${machine.hostName}-${random.bytes(6).toString('hex')}`,
    'host.name': machine.hostName,
    'process.pid': machine.pid,
  });

  const configured = detectResources({ detectors: [envDetector] });
  // The SDK discards the whole variable if one entry is malformed, and does not tell its caller.
  const text = getStringFromEnv('OTEL_RESOURCE_ATTRIBUTES');
  if (text !== undefined && !Object.keys(configured.attributes).some((name) => text.includes(name))) {
    const hint = 'write name=value,name=value, and percent-encode any other "," or "=", and "%"';
    log.warn({ hint }, 'ignoring OTEL_RESOURCE_ATTRIBUTES, which is malformed');
  }
  return own.merge(configured);
}
