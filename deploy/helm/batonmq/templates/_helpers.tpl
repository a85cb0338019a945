{{/*
Most templates take a "part": (dict "root" $ "id" "broker-a" "component" "broker" "values" .Values.brokers).
The id names its objects and selects its pods. A server also has "conf", the text of its configuration file.
*/}}

{{- define "batonmq.isSubchart" -}}
{{- if contains "/charts/" .Template.BasePath }}true{{ end -}}
{{- end -}}

{{/* A subchart adds its name or alias, to keep its objects and selectors apart from the others of the release. */}}
{{- define "batonmq.instance" -}}
{{ .Release.Name }}{{ if include "batonmq.isSubchart" . }}-{{ lower .Chart.Name }}{{ end }}
{{- end -}}

{{- define "batonmq.tag" -}}
{{- include "batonmq.value" (list "image.tag" (.Values.image.tag | default .Chart.AppVersion)) -}}
{{- end -}}

{{/* Object name of an id: (list $ "broker-a"). A StatefulSet cannot create pods if its name is longer than 52. */}}
{{- define "batonmq.name" -}}
{{- $root := index . 0 -}}
{{- $name := printf "%s-%s" ($root.Values.fullnameOverride | default (include "batonmq.instance" $root)) (index . 1) -}}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,51}$" $name) -}}
{{- fail (printf "the name %s must be a DNS label of at most 52 characters that starts with a letter: set fullnameOverride" $name) -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{- define "batonmq.release" -}}
app.kubernetes.io/name: batonmq
app.kubernetes.io/instance: {{ include "batonmq.instance" . | quote }}
{{- end -}}

{{- define "batonmq.selector" -}}
{{ include "batonmq.release" .root }}
batonmq/part: {{ .id | quote }}
{{- end -}}

{{/* Name, namespace and labels of an object. The part may have "name" in place of the id, and more "labels". */}}
{{- define "batonmq.metadata" -}}
{{- $chart := .root.Chart -}}
{{- $labels := dict
  "app.kubernetes.io/component" .component
  "app.kubernetes.io/version" (include "batonmq.tag" .root | splitList "@" | first | trunc 63 | trimAll "-_.")
  "app.kubernetes.io/managed-by" .root.Release.Service
  "helm.sh/chart" (printf "%s-%s" $chart.Name $chart.Version | replace "+" "_") -}}
{{- $labels = merge $labels (include "batonmq.release" .root | fromYaml) -}}
{{- range $label, $value := merge dict (.labels | default dict) (.root.Values.commonLabels | default dict) -}}
{{- if hasKey $labels $label }}{{ fail (printf "the chart sets the label %s: remove it from the values" $label) }}{{ end -}}
{{- $_ := set $labels $label $value -}}
{{- end -}}
name: {{ include "batonmq.name" (list .root (.name | default .id)) }}
namespace: {{ .root.Release.Namespace | quote }}
labels: {{ toYaml $labels | nindent 2 }}
{{- end -}}

{{/* Controller addresses for a port, optionally with peer ids: (list $ 9877 true) */}}
{{- define "batonmq.controllers" -}}
{{- $root := index . 0 }}{{ $port := index . 1 }}{{ $id := index . 2 -}}
{{- $name := include "batonmq.name" (list $root "controller") -}}
{{- $all := list -}}
{{- range $i := until (int $root.Values.controllers.replicas) -}}
{{- $before := ternary (printf "n%d-" $i) "" $id -}}
{{- $all = append $all (printf "%s%s-%d.%s.%s.svc:%d" $before $name $i $name $root.Release.Namespace $port) -}}
{{- end -}}
{{- join ";" $all -}}
{{- end -}}

{{- define "batonmq.proxyHost" -}}
{{ include "batonmq.name" (list . "proxy") }}.{{ .Release.Namespace }}.svc
{{- end -}}

{{- define "batonmq.advertisesOtherAddress" -}}
{{- range list .Values.properties .Values.proxy.properties | compact }}{{ if or .remotingAccessAddr .remotingAccessPort }}true{{ end }}{{ end -}}
{{- end -}}

{{- define "batonmq.isExposed" -}}
{{- if has ((.Values.proxy.servicePatch).spec).type (list "NodePort" "LoadBalancer") }}true{{ end -}}
{{- end -}}

{{/* A Service of a part's pods, after its patch: (list part spec port...) */}}
{{- define "batonmq.service" -}}
{{- $part := index . 0 -}}
{{- $spec := merge (dict "selector" (include "batonmq.selector" $part | fromYaml) "ports" (slice . 2)) (index . 1) -}}
{{- $service := dict "apiVersion" "v1" "kind" "Service" "metadata" (include "batonmq.metadata" $part | fromYaml) "spec" $spec -}}
{{- include "batonmq.patched" (list (toYaml $service) $part.values.servicePatch) -}}
{{- end -}}

{{/* The Service of a StatefulSet: (list part port...). Pods must resolve each other before they can become ready. */}}
{{- define "batonmq.headless" -}}
{{- include "batonmq.service" (concat (list (first .) (dict "clusterIP" "None" "publishNotReadyAddresses" true)) (rest .)) -}}
{{- end -}}

{{- define "batonmq.disruptionBudget" -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{ include "batonmq.metadata" . | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ include "batonmq.selector" . | nindent 6 }}
{{- end -}}

{{/* The claim has no labels, because a StatefulSet cannot change them. */}}
{{- define "batonmq.claims" -}}
{{- if .values.storage.persistent -}}
volumeClaimTemplates:
  - metadata: { name: store }
    spec:
      accessModes: [ReadWriteOnce]
      {{- with .values.storage.className }}
      storageClassName: {{ quote . }}
      {{- end }}
      resources: { requests: { storage: {{ quote .values.storage.size }} } }
{{- end -}}
{{- end -}}
