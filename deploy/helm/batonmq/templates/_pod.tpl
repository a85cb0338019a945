{{/*
The pod template of a part: "batonmq.pod.<component>" after its patches. The balancer and the test run where the clients
do, so the common patch, which may select the servers' nodes, is not for them.
*/}}
{{- define "batonmq.podTemplate" -}}
{{- $common := ternary dict .root.Values.podPatch (has .component (list "balancer" "test")) -}}
{{- include "batonmq.patched" (list (include (print "batonmq.pod." .component) .) $common .values.podPatch) -}}
{{- end -}}

{{/*
A pod template, up to its containers. Any change to it restarts the pods, so it has no chart version, and only the
checksum of this part's own configuration.
*/}}
{{- define "batonmq.pod" -}}
{{- $values := .root.Values -}}
metadata:
  labels: {{ include "batonmq.selector" . | nindent 4 }}
    app.kubernetes.io/component: {{ .component }}
  {{- with .conf | default .checksumOf }}
  annotations:
    checksum/conf: {{ sha256sum . | quote }}
  {{- end }}
  {{- if .conf }}
    prometheus.io/scrape: 'true'
    prometheus.io/port: '9870'
  {{- end }}
spec:
  securityContext:
    runAsNonRoot: true
    {{- if and $values.userId (ne (toString $values.userId) "auto") }}
    runAsUser: {{ int64 $values.userId }}
    runAsGroup: {{ int64 $values.userId }}
    fsGroup: {{ int64 $values.userId }}
    {{- end }}
    # Otherwise each start would visit every file of the store.
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: { type: RuntimeDefault }
  automountServiceAccountToken: false
  enableServiceLinks: false
  {{- with concat (($values.global).imagePullSecrets | default list) ($values.imagePullSecrets | default list) }}
  {{- $secrets := list }}
  {{- range . }}{{ $secrets = append $secrets (ternary (dict "name" .) . (kindIs "string" .)) }}{{ end }}
  imagePullSecrets: {{ uniq $secrets | toJson }}
  {{- end }}
  {{- if .conf }}{{ include "batonmq.spread" . | nindent 2 }}{{ end }}
{{- end -}}

{{/* Keeps the pods of a part apart. */}}
{{- define "batonmq.spread" -}}
{{- $spread := .root.Values.spread -}}
{{- $members := dict "matchLabels" (include "batonmq.selector" . | fromYaml) -}}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $members | toJson -}}
{{- if ne $spread.machines "none" }}
affinity:
  podAntiAffinity:
    {{- if eq $spread.machines "required" }}
    requiredDuringSchedulingIgnoredDuringExecution: [{{ $term }}]
    {{- else }}
    preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm: {{ $term }} }]
    {{- end }}
{{- end }}
{{- if ne $spread.zones "none" }}
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" (eq $spread.zones "required") }}
    labelSelector: {{ toJson $members }}
{{- end }}
{{- end -}}

{{/* The image of a part, which may name another "image". As in Docker, a registry has a dot or a port, or is localhost. */}}
{{- define "batonmq.image" -}}
{{- $image := .image | default (printf "%s:%s" .root.Values.image.repository (include "batonmq.tag" .root)) -}}
{{- with (.root.Values.global).imageRegistry -}}
{{- $image = printf "%s/%s" (trimSuffix "/" .) (regexReplaceAll "^([^/]*[.:][^/]*|localhost)/" $image "") -}}
{{- end -}}
{{- $image -}}
{{- end -}}

{{/* What all containers have. Those of the BatonMQ image have the same name, so that one patch can address them. */}}
{{- define "batonmq.container" -}}
name: {{ .container | default "batonmq" }}
image: {{ include "batonmq.image" . | quote }}
imagePullPolicy: {{ .root.Values.image.pullPolicy }}
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: { drop: [ALL] }
resources: {{ toJson (.values.resources | default dict) }}
{{- if .conf }}
env:
  # Services and network policies decide who may connect.
  - { name: BATONMQ_BIND_ADDRESS, value: 0.0.0.0 }
  - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
  - { name: NODE_NAME, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
  - { name: ROCKETMQ_ZONE, valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } } }
  {{- if include "batonmq.toolsTls" .root }}
  - { name: MQADMIN_TLS_CONFIG, value: /conf-tools/tls.properties }
  {{- end }}
{{- /*
All proxies are unready while no group has a master, and clients must still reach them then. The balancer gets all
proxies and checks them itself. Without it, a proxy joins the Service once a master has answered, and stays while it lives.
*/}}
{{- $staysReady := and (eq .component "proxy") (not .root.Values.balancer.enabled) }}
# Liveness never depends on other nodes. The hour is for the recovery of a large store.
startupProbe: { httpGet: { path: {{ ternary "/readyz" "/healthz" $staysReady }}, port: operator }, failureThreshold: 720, periodSeconds: 5, timeoutSeconds: 5 }
livenessProbe: { httpGet: { path: /healthz, port: operator }, failureThreshold: 6, timeoutSeconds: 5 }
readinessProbe: { httpGet: { path: {{ ternary "/healthz" "/readyz" $staysReady }}, port: operator }, periodSeconds: 5, timeoutSeconds: 5 }
{{- end }}
{{- end -}}

{{/* The Secrets of a part that runs the BatonMQ image, as JSON, by mount path. */}}
{{- define "batonmq.secretsByPath" -}}
{{- $all := dict -}}
{{- if .conf }}{{ $_ := set $all "/conf" (include "batonmq.name" (list .root .id)) }}{{ end -}}
{{- with include "batonmq.existingSecret" . }}{{ $_ := set $all "/conf-secret" . }}{{ end -}}
{{- if include "batonmq.toolsTls" .root }}{{ $_ := set $all "/conf-tools" (include "batonmq.name" (list .root "tools")) }}{{ end -}}
{{- with .root.Values.tlsSecret }}{{ $_ := set $all "/etc/rocketmq" . }}{{ end -}}
{{- toJson $all -}}
{{- end -}}

{{- define "batonmq.mounts" -}}
{{- $mounts := list -}}
{{- if .values.storage }}{{ $mounts = list (dict "name" "store" "mountPath" "/home/rocketmq/store") }}{{ end -}}
{{- range $path, $secret := include "batonmq.secretsByPath" . | fromJson -}}
{{- $mounts = append $mounts (dict "name" (base $path) "mountPath" $path "readOnly" true) -}}
{{- end -}}
{{- toJson $mounts -}}
{{- end -}}

{{- define "batonmq.volumes" -}}
{{- $volumes := list -}}
{{- with .values.storage -}}
{{- if not .persistent }}{{ $volumes = list (dict "name" "store" "emptyDir" (dict "sizeLimit" .size)) }}{{ end -}}
{{- end -}}
{{- range $path, $secret := include "batonmq.secretsByPath" . | fromJson -}}
{{- $volumes = append $volumes (dict "name" (base $path) "secret" (dict "secretName" $secret)) -}}
{{- end -}}
{{- toJson $volumes -}}
{{- end -}}
