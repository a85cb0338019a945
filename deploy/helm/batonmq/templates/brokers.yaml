{{- $ids := list "controller" "proxy" "proxies" "any-proxy" "balancer" "console" "tools" "test" }}
{{- range $group := .Values.brokers.groups }}
{{- range $isLearner := ternary (list false true) (list false) (gt (int $.Values.brokers.learners) 0) }}
{{- $id := ternary (printf "%s-learner" $group) $group $isLearner }}
{{- if has $id $ids }}{{ fail (printf "the name %s is taken: rename the group in brokers.groups" $id) }}{{ end }}
{{- $ids = append $ids $id }}
{{- $fixed := dict
  "brokerClusterName" $.Values.cluster
  "brokerName" $group
  "namesrvAddr" (include "batonmq.controllers" (list $ 9876 false))
  "enableControllerMode" true
  "controllerAddr" (include "batonmq.controllers" (list $ 9877 false)) }}
{{- if $isLearner }}{{ $_ := set $fixed "asyncLearner" true }}{{ end }}
{{- $defaults := dict "minInSyncReplicas" (ternary 2 1 (ge (int $.Values.brokers.replicas) 3)) }}
{{- /* Either key would turn the default acknowledgement off. */}}
{{- range list $.Values.properties $.Values.brokers.properties }}
{{- range $key, $value := . }}
{{- if and (has $key (list "inSyncReplicas" "haContinueWhenCutOff")) (not (kindIs "invalid" $value)) }}
{{- $_ := set $defaults "allAckInSyncStateSet" true }}
{{- end }}
{{- end }}
{{- end }}
{{- $conf := include "batonmq.conf" (list $ $.Values.brokers $defaults $fixed) }}
{{- $part := dict "root" $ "id" $id "component" "broker" "values" $.Values.brokers "conf" $conf }}
---
{{ include "batonmq.secret" $part }}
---
{{ include "batonmq.headless" (list $part (dict "name" "broker" "port" 10911)) }}
---
{{ include "batonmq.disruptionBudget" $part }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{ include "batonmq.metadata" $part | nindent 2 }}
spec:
  serviceName: {{ include "batonmq.name" (list $ $id) }}
  replicas: {{ ternary $.Values.brokers.learners $.Values.brokers.replicas $isLearner | int }}
  # After a full restart, the first pod cannot become ready until a replica that can be elected has started.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ include "batonmq.selector" $part | nindent 6 }}
  template: {{ include "batonmq.podTemplate" $part | nindent 4 }}
  {{- include "batonmq.claims" $part | nindent 2 }}
{{- end }}
{{- end }}

{{- define "batonmq.pod.broker" -}}
{{ include "batonmq.pod" . }}
  # Covers the preStop hook and request forwarding after the leadership transfer.
  terminationGracePeriodSeconds: {{ add .values.handOverSeconds 60 }}
  containers:
    - {{- include "batonmq.container" . | nindent 6 }}
      {{ include "batonmq.command" (list . "mqbroker" "--property brokerIP1=$POD_IP --property machineName=$NODE_NAME") }}
      {{- if .values.handOverSeconds }}
      lifecycle:
        preStop:
          exec:
            command: [mqshutdown, broker, --waitOnly, --operatorPort, '9870', --timeout, '{{ int .values.handOverSeconds }}']
      {{- end }}
      ports:
        - { name: fast, containerPort: 10909 }
        - { name: broker, containerPort: 10911 }
        - { name: ha, containerPort: 10912 }
        - { name: operator, containerPort: 9870 }
      volumeMounts: {{ include "batonmq.mounts" . }}
  volumes: {{ include "batonmq.volumes" . }}
{{- end }}
