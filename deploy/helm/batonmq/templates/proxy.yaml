{{- if gt (int .Values.proxy.replicas) 0 }}
{{- /* deploy/conf/zones/proxy.conf explains the times. */}}
{{- $defaults := dict
  "remotingAccessAddr" (printf "%s.%s.svc" (include "batonmq.name" (list . "proxy")) .Release.Namespace)
  "defaultInvisibleTimeMills" 10000
  "renewAheadTimeMillis" 5000
  "renewSchedulePeriodMillis" 1000
  "grpcClientConsumerMaxLongPollingTimeoutMillis" 5000 }}
{{- $fixed := dict "rocketMQClusterName" .Values.cluster "namesrvAddr" (include "batonmq.controllers" (list . 9876 false)) }}
{{- $conf := include "batonmq.conf" (list . .Values.proxy $defaults $fixed) }}
{{- $part := dict "root" . "id" "proxy" "component" "proxy" "values" .Values.proxy "conf" $conf }}
{{- $service := .Values.proxy.service }}
{{ include "batonmq.secret" $part }}
---
apiVersion: v1
kind: Service
metadata: {{ include "batonmq.metadata" $part | nindent 2 }}
  annotations: {{ toJson ($service.annotations | default dict) }}
spec:
  type: {{ $service.type }}
  selector: {{ include "batonmq.selector" (dict "root" . "id" (ternary "balancer" "proxy" .Values.balancer.enabled)) | nindent 4 }}
  {{- if .Values.balancer.enabled }}
  # A client uses the balancer of its own node, so that the failure of another node cannot take its balancer away.
  internalTrafficPolicy: Local
  {{- if ne $service.type "ClusterIP" }}
  externalTrafficPolicy: Local
  {{- end }}
  {{- end }}
  # The proxy serves both protocols on one port.
  ports:
    - { name: remoting, port: 8080, targetPort: clients }
    - { name: grpc, port: 8081, targetPort: clients }
---
{{ include "batonmq.disruptionBudget" $part }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{ include "batonmq.metadata" $part | nindent 2 }}
spec:
  replicas: {{ int .Values.proxy.replicas }}
  # An additional pod may find no node that the anti-affinity allows.
  strategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 1 } }
  # Time for the balancers to find a new pod in the DNS before the next one stops.
  minReadySeconds: 35
  selector:
    matchLabels: {{ include "batonmq.selector" $part | nindent 6 }}
  template:
    {{- include "batonmq.pod" $part | nindent 4 }}
      terminationGracePeriodSeconds: 45
      containers:
        - {{- include "batonmq.container" $part | nindent 10 }}
          {{ include "batonmq.command" (list $part "mqproxy" "") }}
          # A Service sends new connections to a stopping pod for a moment.
          lifecycle: { preStop: { exec: { command: [sleep, '5'] } } }
          ports:
            - { name: clients, containerPort: 8080 }
            - { name: operator, containerPort: 9870 }
          volumeMounts: {{ include "batonmq.mounts" $part }}
      volumes: {{ include "batonmq.volumes" $part }}
{{- end }}
