{{- $fixed := dict
  "kvConfigPath" "/home/rocketmq/store/kvConfig.json"
  "enableControllerInNamesrv" true
  "controllerDLegerGroup" (include "batonmq.instance" .)
  "controllerDLegerPeers" (include "batonmq.controllers" (list . 9877 true))
  "controllerStorePath" "/home/rocketmq/store/controller" }}
{{- $conf := include "batonmq.conf" (list . .Values.controllers dict $fixed) }}
{{- $part := dict "root" . "id" "controller" "component" "controller" "values" .Values.controllers "conf" $conf }}
{{ include "batonmq.secret" $part }}
---
{{ include "batonmq.headless" (list $part (dict "name" "namesrv" "port" 9876) (dict "name" "controller" "port" 9877)) }}
---
{{ include "batonmq.disruptionBudget" $part }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{ include "batonmq.metadata" $part | nindent 2 }}
spec:
  serviceName: {{ include "batonmq.name" (list . "controller") }}
  replicas: {{ int .Values.controllers.replicas }}
  # Readiness requires a quorum, so an ordered start would never finish.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ include "batonmq.selector" $part | nindent 6 }}
  template: {{ include "batonmq.podTemplate" $part | nindent 4 }}
  {{- include "batonmq.claims" $part | nindent 2 }}

{{- define "batonmq.pod.controller" -}}
{{ include "batonmq.pod" . }}
  terminationGracePeriodSeconds: 90
  containers:
    - {{- include "batonmq.container" . | nindent 6 }}
      # The pod ordinal is the controller id.
      {{ include "batonmq.command" (list . "mqnamesrv" "--property controllerDLegerSelfId=n${HOSTNAME##*-} --property machineName=$NODE_NAME") }}
      # With fewer than three controllers, stopping one never becomes safe.
      {{- if ge (int .values.replicas) 3 }}
      lifecycle:
        preStop: { exec: { command: [mqshutdown, namesrv, --waitOnly, --operatorPort, '9870', --timeout, '60'] } }
      {{- end }}
      ports:
        - { name: namesrv, containerPort: 9876 }
        - { name: controller, containerPort: 9877 }
        - { name: operator, containerPort: 9870 }
      volumeMounts: {{ include "batonmq.mounts" . }}
  volumes: {{ include "batonmq.volumes" . }}
{{- end }}
