{{- if .Values.console.enabled }}
{{- $part := dict "root" . "id" "console" "component" "console" "values" .Values.console "checksumOf" (include "batonmq.toolsTls" .) }}
{{- if .Values.console.login }}
{{ include "batonmq.service" (list $part dict (dict "name" "console" "port" 8088 "targetPort" "console")) }}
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
  template: {{ include "batonmq.podTemplate" $part | nindent 4 }}
{{- end }}

{{- define "batonmq.pod.console" -}}
{{- $command := list "mqconsole" "-n" (include "batonmq.controllers" (list .root 9876 false)) "-a" (include "batonmq.controllers" (list .root 9877 false)) }}
{{- if include "batonmq.toolsTls" .root }}{{ $command = concat $command (list "--tlsConfig" "/conf-tools/tls.properties") }}{{ end }}
{{- if .values.login }}
{{- $name := include "batonmq.name" (list .root "console") }}{{ $qualified := printf "%s.%s" $name .root.Release.Namespace }}
{{- $hosts := list $name $qualified (printf "%s.svc" $qualified) (printf "%s.svc.%s" $qualified .root.Values.clusterDomain) }}
{{- $command = concat $command (list "--login" "--host" "0.0.0.0" "--allowedHosts" (join "," $hosts)) }}
{{- end }}
{{- $isHttps := include "batonmq.consoleHasHttps" .root }}
{{- if $isHttps }}
{{- $command = concat $command (list "--httpsCert" "/etc/rocketmq/tls.crt" "--httpsKey" "/etc/rocketmq/tls.key") }}
{{- end }}
{{ include "batonmq.pod" . }}
  containers:
    - {{- include "batonmq.container" . | nindent 6 }}
      command: {{ concat $command .values.args | toJson }}
      ports: [{ name: console, containerPort: 8088 }]
      {{- if $isHttps }}
      readinessProbe: { httpGet: { scheme: HTTPS, path: /, port: console }, timeoutSeconds: 5 }
      {{- else if .values.login }}
      readinessProbe: { tcpSocket: { port: console } }
      {{- end }}
      volumeMounts: {{ include "batonmq.mounts" . }}
  volumes: {{ include "batonmq.volumes" . }}
{{- end }}
