{{- $pod := include "batonmq.podTemplate" (dict "root" . "id" "test" "component" "test" "values" .Values.test) | fromYaml }}
{{- $metadata := include "batonmq.metadata" (dict "root" . "id" "test" "component" "test") | fromYaml }}
apiVersion: v1
kind: Pod
metadata: {{ merge (dict "annotations" (dict "helm.sh/hook" "test")) $pod.metadata $metadata | toYaml | nindent 2 }}
spec: {{ toYaml $pod.spec | nindent 2 }}

{{- define "batonmq.pod.test" -}}
{{- $values := .root.Values }}
{{- /* The test reads the cluster credentials from a broker's Secrets. */}}
{{- $broker := dict "root" .root "id" (first $values.brokers.groups) "values" (omit $values.brokers "storage") "conf" true }}
{{- $nameServers := include "batonmq.controllers" (list .root 9876 false) }}
{{- $proxy := printf "%s:8080" (include "batonmq.proxyHost" .root) }}
{{- /* A proxy that advertises an external address would route the test out of the cluster. */}}
{{- $usesProxy := and (gt (int $values.proxy.replicas) 0) (not (include "batonmq.advertisesOtherAddress" .root)) }}
{{- include "batonmq.pod" . }}
  restartPolicy: Never
  containers:
    - {{- include "batonmq.container" . | nindent 6 }}
      command: [node, --eval, {{ .root.Files.Get "files/send-and-read.cjs" | toJson }}]
      env:
        - { name: NAMESRV_ADDR, value: {{ quote $nameServers }} }
        - { name: SEND_TO, value: {{ ternary $proxy $nameServers $usesProxy | quote }} }
        - { name: GROUPS, value: {{ join "," $values.brokers.groups | quote }} }
        {{- if include "batonmq.toolsTls" .root }}
        - { name: MQADMIN_TLS_CONFIG, value: /conf-tools/tls.properties }
        {{- end }}
      volumeMounts: {{ include "batonmq.mounts" $broker }}
  volumes: {{ include "batonmq.volumes" $broker }}
{{- end }}
