{{- if and .Values.balancer.enabled (gt (int .Values.proxy.replicas) 0) }}
{{- $domain := printf ".%s.svc.%s" .Release.Namespace .Values.clusterDomain }}
{{- $file := .Files.Get "files/haproxy.cfg"
  | replace "${PROXIES}" (print (include "batonmq.name" (list . "proxies")) $domain)
  | replace "${ANY_PROXY}" (print (include "batonmq.name" (list . "any-proxy")) $domain) }}
{{- $part := dict "root" . "id" "balancer" "component" "balancer" "values" .Values.balancer "container" "haproxy" "image" .Values.balancer.image "checksumOf" $file }}
{{- $proxies := dict "root" . "id" "proxy" "component" "proxy" "values" .Values.balancer }}
{{- $port := dict "name" "clients" "port" 8080 }}
# Lists unready proxies too. HAProxy prefers the ready ones, and needs the others while there is none.
{{ include "batonmq.service" (list (set $proxies "name" "proxies") (dict "clusterIP" "None" "publishNotReadyAddresses" true) $port) }}
---
# The same proxies behind an address that never changes, for when the DNS is out of date.
{{ include "batonmq.service" (list (set $proxies "name" "any-proxy") (dict "publishNotReadyAddresses" true) $port) }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{ include "batonmq.metadata" $part | nindent 2 }}
data:
  haproxy.cfg: | {{- $file | trimSuffix "\n" | nindent 4 }}
---
# A Service alone keeps sending to the pods of a dead node for most of a minute, and never closes their connections.
apiVersion: apps/v1
kind: DaemonSet
metadata: {{ include "batonmq.metadata" $part | nindent 2 }}
spec:
  updateStrategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } }
  selector:
    matchLabels: {{ include "batonmq.selector" $part | nindent 6 }}
  template: {{ include "batonmq.podTemplate" $part | nindent 4 }}
{{- end }}

{{- define "batonmq.pod.balancer" -}}
{{ include "batonmq.pod" . }}
  containers:
    - {{- include "batonmq.container" . | nindent 6 }}
      command: [haproxy, -W, -db, -f, /conf/haproxy.cfg]
      ports: [{ name: clients, containerPort: 8080 }, { name: health, containerPort: 8404 }]
      # A Service sends new connections to a stopping pod for a moment.
      lifecycle: { preStop: { exec: { command: [sleep, '5'] } } }
      livenessProbe: { httpGet: { path: /healthz, port: health }, failureThreshold: 3, timeoutSeconds: 5 }
      readinessProbe: { tcpSocket: { port: clients }, initialDelaySeconds: 3 }
      volumeMounts: [{ name: conf, mountPath: /conf, readOnly: true }]
  volumes: [{ name: conf, configMap: { name: {{ include "batonmq.name" (list .root "balancer") }} } }]
{{- end }}
