{{/* The pod values of a part, as JSON: its own, or else the common ones. The balancer runs where the clients do. */}}
{{- define "batonmq.podValues" -}}
{{- $found := dict -}}
{{- range $key := list "nodeSelector" "tolerations" "affinity" "topologySpreadConstraints" "priorityClassName" "serviceAccountName" "podAnnotations" "podLabels" "env" -}}
{{- $isOwn := or (hasKey $.values $key) (eq $.component "balancer") -}}
{{- with index (ternary $.values $.root.Values $isOwn) $key }}{{ $_ := set $found $key . }}{{ end -}}
{{- end -}}
{{- toJson $found -}}
{{- end -}}

{{/*
A pod template, up to its containers. Any change to it restarts the pods, so it has no chart version, and only the
checksum of this part's own configuration.
*/}}
{{- define "batonmq.pod" -}}
{{- $own := include "batonmq.podValues" . | fromJson -}}
{{- $selector := include "batonmq.selector" . | fromYaml -}}
{{- $annotations := dict -}}
{{- with .conf | default .checksumOf }}{{ $_ := set $annotations "checksum/conf" (sha256sum .) }}{{ end -}}
{{- if .conf }}{{ $annotations = merge $annotations (dict "prometheus.io/scrape" "true" "prometheus.io/port" "9870") }}{{ end -}}
{{- $spec := omit $own "podAnnotations" "podLabels" "env" -}}
{{- if has .component (list "controller" "broker" "proxy") -}}
{{- $spread := .root.Values.spread }}{{ $members := dict "matchLabels" $selector -}}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $members -}}
{{- $rules := dict
  "required" (dict "requiredDuringSchedulingIgnoredDuringExecution" (list $term))
  "preferred" (dict "preferredDuringSchedulingIgnoredDuringExecution" (list (dict "weight" 100 "podAffinityTerm" $term))) -}}
{{- if and (ne $spread.machines "none") (not (dig "affinity" "podAntiAffinity" "" $spec)) -}}
{{- $_ := set $spec "affinity" (set ($spec.affinity | default dict) "podAntiAffinity" (get $rules $spread.machines)) -}}
{{- end -}}
{{- if and (ne $spread.zones "none") (not $spec.topologySpreadConstraints) -}}
{{- $otherwise := ternary "DoNotSchedule" "ScheduleAnyway" (eq $spread.zones "required") -}}
{{- $_ := set $spec "topologySpreadConstraints" (list (dict "maxSkew" 1 "topologyKey" "topology.kubernetes.io/zone" "whenUnsatisfiable" $otherwise "labelSelector" $members)) -}}
{{- end -}}
{{- end -}}
{{- with .root.Values.imagePullSecrets }}{{ $_ := set $spec "imagePullSecrets" . }}{{ end -}}
metadata:
  labels: {{ merge (dict "app.kubernetes.io/component" .component) $selector ($own.podLabels | default dict) | toYaml | nindent 4 }}
  annotations: {{ merge ($own.podAnnotations | default dict) $annotations | toYaml | nindent 4 }}
spec:
  securityContext:
    runAsNonRoot: true
    runAsUser: 3000
    runAsGroup: 3000
    fsGroup: 3000
    # Otherwise each start would visit every file of the store.
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: { type: RuntimeDefault }
  automountServiceAccountToken: false
  enableServiceLinks: false
  {{- with $spec }}{{ toYaml . | nindent 2 }}{{ end }}
{{- end -}}

{{/* What all containers have. The part may name another "image". */}}
{{- define "batonmq.container" -}}
{{- $image := .root.Values.image -}}
name: {{ .component }}
image: {{ .image | default (printf "%s:%s" $image.repository ($image.tag | default .root.Chart.AppVersion)) | quote }}
imagePullPolicy: {{ $image.pullPolicy }}
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: { drop: [ALL] }
resources: {{ toYaml (.values.resources | default dict) | nindent 2 }}
env:
  - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
  - { name: NODE_NAME, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
  {{- $env := (include "batonmq.podValues" . | fromJson).env | default list }}
  {{- $hasZone := false }}
  {{- range $env }}{{ $hasZone = or $hasZone (eq .name "ROCKETMQ_ZONE") }}{{ end }}
  {{- if not $hasZone }}
  - { name: ROCKETMQ_ZONE, valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } } }
  {{- end }}
  {{- with $env }}{{ toYaml . | nindent 2 }}{{ end }}
{{- if .conf }}
# Liveness never depends on other nodes. The hour is for the recovery of a large store.
startupProbe: { httpGet: { path: /healthz, port: operator }, failureThreshold: 720, periodSeconds: 5, timeoutSeconds: 5 }
livenessProbe: { httpGet: { path: /healthz, port: operator }, failureThreshold: 6, timeoutSeconds: 5 }
readinessProbe: { httpGet: { path: /readyz, port: operator }, periodSeconds: 5, timeoutSeconds: 5 }
{{- end }}
{{- end -}}

{{/* The volumes of a part that runs the BatonMQ image, as JSON, by mount path. */}}
{{- define "batonmq.volumesByPath" -}}
{{- $all := dict -}}
{{- if .conf -}}
{{- $_ := set $all "/conf" (dict "name" "conf" "secret" (dict "secretName" (include "batonmq.name" (list .root .id)))) -}}
{{- end -}}
{{- with include "batonmq.existingSecret" . -}}
{{- $_ := set $all "/conf-secret" (dict "name" "conf-secret" "secret" (dict "secretName" .)) -}}
{{- $_ := set $all "/conf-merged" (dict "name" "conf-merged" "emptyDir" (dict "medium" "Memory")) -}}
{{- end -}}
{{- with .root.Values.tlsSecret }}{{ $_ := set $all "/etc/rocketmq" (dict "name" "tls" "secret" (dict "secretName" .)) }}{{ end -}}
{{- toJson $all -}}
{{- end -}}

{{- define "batonmq.mounts" -}}
{{- $mounts := list -}}
{{- if .values.storage }}{{ $mounts = list (dict "name" "store" "mountPath" "/home/rocketmq/store") }}{{ end -}}
{{- range $path, $volume := include "batonmq.volumesByPath" . | fromJson -}}
{{- $mounts = append $mounts (dict "name" $volume.name "mountPath" $path "readOnly" (hasKey $volume "secret")) -}}
{{- end -}}
{{- toJson $mounts -}}
{{- end -}}

{{- define "batonmq.volumes" -}}
{{- $volumes := list -}}
{{- range include "batonmq.volumesByPath" . | fromJson }}{{ $volumes = append $volumes . }}{{ end -}}
{{- toJson $volumes -}}
{{- end -}}
