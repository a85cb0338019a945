{{/*
Most templates take a "part": (dict "root" $ "id" "broker-a" "component" "broker" "values" .Values.brokers).
The id names its objects and selects its pods. A server also has "conf", the text of its configuration file.
*/}}

{{/* Object name of an id: (list $ "broker-a"). A StatefulSet cannot create pods if its name is longer than 52. */}}
{{- define "batonmq.name" -}}
{{- $root := index . 0 -}}
{{- $name := printf "%s-%s" ($root.Values.fullnameOverride | default $root.Release.Name) (index . 1) -}}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,51}$" $name) -}}
{{- fail (printf "the name %s must be a DNS label of at most 52 characters that starts with a letter: set fullnameOverride" $name) -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{- define "batonmq.release" -}}
app.kubernetes.io/name: batonmq
app.kubernetes.io/instance: {{ .Release.Name | quote }}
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
  "app.kubernetes.io/version" (.root.Values.image.tag | default $chart.AppVersion | splitList "@" | first | trunc 63 | trimAll "-_.")
  "app.kubernetes.io/managed-by" .root.Release.Service
  "helm.sh/chart" (printf "%s-%s" $chart.Name $chart.Version | replace "+" "_") -}}
name: {{ include "batonmq.name" (list .root (.name | default .id)) }}
namespace: {{ .root.Release.Namespace | quote }}
labels: {{ merge $labels (include "batonmq.release" .root | fromYaml) (.labels | default dict) .root.Values.commonLabels | toYaml | nindent 2 }}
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

{{/* A headless Service. Pods must resolve each other before they can become ready, unless the part has "readyOnly". */}}
{{- define "batonmq.headless" -}}
apiVersion: v1
kind: Service
metadata: {{ include "batonmq.metadata" . | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: {{ not .readyOnly }}
  selector: {{ include "batonmq.selector" . | nindent 4 }}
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
{{- define "batonmq.disk" -}}
- metadata: { name: store }
  spec:
    accessModes: [ReadWriteOnce]
    {{- with .values.storage.className }}
    storageClassName: {{ quote . }}
    {{- end }}
    resources: { requests: { storage: {{ quote .values.storage.size }} } }
{{- end -}}
