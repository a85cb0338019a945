{{/* Merges a patch into a map, in place: (list target patch). values.yaml has the rules. */}}
{{- define "batonmq.merge" -}}
{{- $target := index . 0 -}}
{{- $identities := dict
  "containers" (list "name")
  "initContainers" (list "name")
  "env" (list "name")
  "volumes" (list "name")
  "imagePullSecrets" (list "name")
  "volumeMounts" (list "mountPath")
  "ports" (list "name" "port" "containerPort") -}}
{{- range $field, $value := index . 1 -}}
  {{- if hasPrefix "$" $field -}}
    {{- fail (printf "the directive %s is supported only to remove a field, as in `affinity: {$patch: delete}`" $field) -}}
  {{- else if or (kindIs "invalid" $value) (deepEqual $value (dict "$patch" "delete")) -}}
    {{- $_ := unset $target $field -}}
  {{- else if kindIs "map" $value -}}
    {{- $_ := set $target $field (get $target $field | default dict) -}}
    {{- include "batonmq.merge" (list (get $target $field) $value) -}}
  {{- else if and (kindIs "slice" $value) (hasKey $identities $field) -}}
    {{- range $value }}{{ include "batonmq.mergeItem" (list $target $field . (get $identities $field)) }}{{ end -}}
  {{- else -}}
    {{- $_ := set $target $field $value -}}
  {{- end -}}
{{- end -}}
{{- end -}}

{{/* Merges an item into a list, by the first identifying key that the item has: (list target field item keys) */}}
{{- define "batonmq.mergeItem" -}}
{{- $target := index . 0 }}{{ $field := index . 1 }}{{ $item := index . 2 }}{{ $keys := index . 3 -}}
{{- $key := "" -}}
{{- range reverse $keys }}{{ if hasKey $item . }}{{ $key = . }}{{ end }}{{ end -}}
{{- if not $key }}{{ fail (printf "each item of %s in a patch needs a %s" $field (join " or " $keys)) }}{{ end -}}
{{- $items := get $target $field | default list -}}
{{- $found := dict -}}
{{- range $items }}{{ if eq (get . $key | toString) (get $item $key | toString) }}{{ $found = . }}{{ end }}{{ end -}}
{{- if not $found }}{{ $_ := set $target $field (append $items $found) }}{{ end -}}
{{- /* A variable or a volume has only one source, so it is replaced. */ -}}
{{- if has $field (list "env" "volumes") }}{{ range keys $found }}{{ $_ := unset $found . }}{{ end }}{{ end -}}
{{- include "batonmq.merge" (list $found $item) -}}
{{- end -}}

{{/* A pod template or a Service after its patches: (list yaml patch...) */}}
{{- define "batonmq.patched" -}}
{{- $object := first . | fromYaml -}}
{{- with $object.Error }}{{ fail . }}{{ end -}}
{{- $selected := pick $object.metadata.labels "app.kubernetes.io/name" "app.kubernetes.io/instance" "batonmq/part" -}}
{{- range rest . | compact }}{{ include "batonmq.merge" (list $object .) }}{{ end -}}
{{- range $label, $value := $selected -}}
  {{- if ne (get $object.metadata.labels $label) $value }}{{ fail (printf "the chart sets the label %s: remove it from the patch" $label) }}{{ end -}}
{{- end -}}
{{- range $object.spec.containers -}}
  {{- if not .image -}}
    {{- fail (printf "a patch adds the container %s without an image: the chart's container is named %s" .name (first $object.spec.containers).name) -}}
  {{- end -}}
{{- end -}}
{{- if and (eq (toString $object.spec.clusterIP) "None") (has $object.spec.type (list "NodePort" "LoadBalancer")) -}}
  {{- fail (printf "the Service %s is headless and cannot be exposed: use proxy.servicePatch" $object.metadata.name) -}}
{{- end -}}
{{- toYaml $object -}}
{{- end -}}
