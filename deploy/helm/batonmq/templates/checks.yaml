{{- /* Rejects values that the schema allows, but that would have no effect. */ -}}
{{- if eq (toString .Values.enabled) "false" -}}
  {{- fail (printf "enabled=false needs a parent chart whose dependency has `condition: %s.enabled`" .Chart.Name) -}}
{{- end -}}
{{- if not (include "batonmq.isSubchart" .) -}}
  {{- range $key, $_ := omit (.Values.global | default dict) "imageRegistry" "imagePullSecrets" -}}
    {{- fail (printf "global.%s has no effect: the chart reads only global.imageRegistry and global.imagePullSecrets" $key) -}}
  {{- end -}}
{{- end -}}
{{- range $component, $values := pick .Values "controllers" "brokers" -}}
  {{- if and $values.storage.className (not $values.storage.persistent) -}}
    {{- fail (printf "%s.storage.className has no effect without %[1]s.storage.persistent" $component) -}}
  {{- end -}}
{{- end -}}
{{- if and .Values.console.enabled .Values.console.servicePatch (not .Values.console.login) -}}
  {{- fail "console.servicePatch has no effect: the console has a Service only with console.login" -}}
{{- end -}}
