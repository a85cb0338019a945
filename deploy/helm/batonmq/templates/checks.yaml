{{- /* Rejects values that the schema allows, but that would not have the intended effect. */ -}}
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
  {{- range list $.Values.podPatch $values.podPatch | compact }}{{ range (.spec).volumes -}}
    {{- if and $values.storage.persistent (kindIs "map" .) (eq (toString .name) "store") -}}
      {{- fail (printf "a patch of the volume store has no effect with %s.storage.persistent" $component) -}}
    {{- end -}}
  {{- end }}{{ end -}}
{{- end -}}
{{- if and .Values.console.enabled .Values.console.servicePatch (not .Values.console.login) -}}
  {{- fail "console.servicePatch has no effect: the console has a Service only with console.login" -}}
{{- end -}}
{{- $inherits := false -}}
{{- range pick .Values "controllers" "brokers" "proxy" }}{{ $inherits = or $inherits (not (hasKey . "existingSecret")) }}{{ end -}}
{{- if and .Values.existingSecret (not $inherits) -}}
  {{- fail "existingSecret has no effect: controllers, brokers and proxy each name their own" -}}
{{- end -}}
{{- /* YAML reads 1.0 as 1, and 0123456 as an octal number. A date is safe. */ -}}
{{- if and (kindIs "float64" .Values.image.tag) (lt (int64 .Values.image.tag) 10000000) -}}
  {{- fail "image.tag was read as a number, which may have changed it: put it in quotes, or use --set-string" -}}
{{- end -}}
