{{- $fixed := dict
  "kvConfigPath" "/home/rocketmq/store/kvConfig.json"
  "enableControllerInNamesrv" true
  "controllerDLegerGroup" .Release.Name
  "controllerDLegerPeers" (include "batonmq.controllers" (list . 9877 true))
  "controllerStorePath" "/home/rocketmq/store/controller" }}
{{- $conf := include "batonmq.conf" (list . .Values.controllers dict $fixed) }}
{{- $part := dict "root" . "id" "controller" "component" "controller" "values" .Values.controllers "conf" $conf }}
{{ include "batonmq.secret" $part }}
---
{{ include "batonmq.headless" $part }}
  ports: [{ name: namesrv, port: 9876 }, { name: controller, port: 9877 }]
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
  template:
    {{- include "batonmq.pod" $part | nindent 4 }}
      terminationGracePeriodSeconds: 90
      containers:
        - {{- include "batonmq.container" $part | nindent 10 }}
          # The pod ordinal is the controller id.
          {{ include "batonmq.command" (list $part "mqnamesrv" "--property controllerDLegerSelfId=n${HOSTNAME##*-} --property machineName=$NODE_NAME") }}
          lifecycle:
            preStop: { exec: { command: [mqshutdown, namesrv, --operatorPort, '9870', --timeout, '60'] } }
          ports:
            - { name: namesrv, containerPort: 9876 }
            - { name: controller, containerPort: 9877 }
            - { name: operator, containerPort: 9870 }
          volumeMounts: {{ include "batonmq.mounts" $part }}
      volumes: {{ include "batonmq.volumes" $part }}
  volumeClaimTemplates: {{ include "batonmq.disk" $part | nindent 4 }}
