{{- if gt (int .Values.proxy.replicas) 0 }}
{{- /* deploy/conf/zones/proxy.conf explains the times. */}}
{{- $defaults := dict
  "remotingAccessAddr" (include "batonmq.proxyHost" .)
  "defaultInvisibleTimeMills" 10000
  "renewAheadTimeMillis" 5000
  "renewSchedulePeriodMillis" 1000
  "grpcClientConsumerMaxLongPollingTimeoutMillis" 5000 }}
{{- $fixed := dict "rocketMQClusterName" .Values.cluster "namesrvAddr" (include "batonmq.controllers" (list . 9876 false)) }}
{{- $conf := include "batonmq.conf" (list . .Values.proxy $defaults $fixed) }}
{{- $part := dict "root" . "id" "proxy" "component" "proxy" "values" .Values.proxy "conf" $conf }}
{{ include "batonmq.secret" $part }}
---
{{- $front := dict "root" . "id" "proxy" "name" "proxy" "component" "proxy" "values" .Values.proxy }}
{{- $spec := dict }}
{{- if .Values.balancer.enabled }}
{{- /* A client uses the balancer of its own node, so that the failure of another node cannot take its balancer away. */}}
{{- $_ := set $front "id" "balancer" }}
{{- $_ := set $spec "internalTrafficPolicy" "Local" }}
{{- if include "batonmq.isExposed" . }}{{ $_ := set $spec "externalTrafficPolicy" "Local" }}{{ end }}
{{- end }}
# The proxy serves both protocols on one port.
{{- $service := include "batonmq.service" (list $front $spec
  (dict "name" "remoting" "port" 8080 "targetPort" "clients")
  (dict "name" "grpc" "port" 8081 "targetPort" "clients")) }}
{{- $port := int (first (fromYaml $service).spec.ports).port }}
{{- if and (ne $port 8080) (not (contains "remotingAccessPort=" $conf)) }}
{{- fail (printf "routes would still name the port 8080: set proxy.properties.remotingAccessPort=%d" $port) }}
{{- end }}
{{ $service }}
---
{{ include "batonmq.disruptionBudget" $part }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{ include "batonmq.metadata" $part | nindent 2 }}
spec:
  replicas: {{ int .Values.proxy.replicas }}
  # An additional pod may find no node with room, or none that the anti-affinity allows. A single proxy still waits for it.
  {{- $waits := and (eq (int .Values.proxy.replicas) 1) (ne .Values.spread.machines "required") }}
  strategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: {{ ternary 0 1 $waits }} } }
  selector:
    matchLabels: {{ include "batonmq.selector" $part | nindent 6 }}
  template: {{ include "batonmq.podTemplate" $part | nindent 4 }}
{{- end }}

{{- define "batonmq.pod.proxy" -}}
{{- /*
A deleted proxy keeps serving until new connections go to its replacement. A Service needs a moment for that, and the
balancers need the 30 s for which the DNS is cached. Unlike minReadySeconds, this also applies to evictions.
*/}}
{{- $seconds := ternary 35 5 .root.Values.balancer.enabled }}
{{ include "batonmq.pod" . }}
  terminationGracePeriodSeconds: {{ add $seconds 40 }}
  containers:
    - {{- include "batonmq.container" . | nindent 6 }}
      {{ include "batonmq.command" (list . "mqproxy" "") }}
      lifecycle: { preStop: { exec: { command: [sleep, '{{ $seconds }}'] } } }
      ports:
        - { name: clients, containerPort: 8080 }
        - { name: operator, containerPort: 9870 }
      volumeMounts: {{ include "batonmq.mounts" . }}
  volumes: {{ include "batonmq.volumes" . }}
{{- end }}
