{{- if .Values.console.enabled }}
{{- $part := dict "root" . "id" "console" "component" "console" "values" .Values.console }}
{{- $command := list "mqconsole" "-n" (include "batonmq.controllers" (list . 9876 false)) "-a" (include "batonmq.controllers" (list . 9877 false)) }}
{{- if .Values.console.login }}
{{- $name := include "batonmq.name" (list . "console") }}{{ $qualified := printf "%s.%s" $name .Release.Namespace }}
{{- $hosts := list $name $qualified (printf "%s.svc" $qualified) (printf "%s.svc.%s" $qualified .Values.clusterDomain) }}
{{- $command = concat $command (list "--login" "--host" "0.0.0.0" "--allowedHosts" (join "," $hosts)) }}
apiVersion: v1
kind: Service
metadata: {{ include "batonmq.metadata" $part | nindent 2 }}
spec:
  selector: {{ include "batonmq.selector" $part | nindent 4 }}
  ports: [{ name: console, port: 8088 }]
{{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{ include "batonmq.metadata" $part | nindent 2 }}
spec:
  # Sessions are kept in memory.
  replicas: 1
  selector:
    matchLabels: {{ include "batonmq.selector" $part | nindent 6 }}
  template:
    {{- include "batonmq.pod" $part | nindent 4 }}
      containers:
        - {{- include "batonmq.container" $part | nindent 10 }}
          command: {{ concat $command .Values.console.args | toJson }}
          ports: [{ name: console, containerPort: 8088 }]
          {{- if .Values.console.login }}
          readinessProbe: { tcpSocket: { port: console } }
          {{- end }}
          volumeMounts: {{ include "batonmq.mounts" $part }}
      volumes: {{ include "batonmq.volumes" $part }}
{{- end }}
