{{/* The keys that tlsSecret implies, as YAML. `properties` override them. */}}
{{- define "batonmq.tlsDefaults" -}}
{{- if .Values.tlsSecret -}}
tls.server.mode: enforcing
tls.enable: true
tls.client.authServer: true
{{- range list "server" "client" }}
tls.{{ . }}.certPath: /etc/rocketmq/tls.crt
tls.{{ . }}.keyPath: /etc/rocketmq/tls.key
tls.{{ . }}.trustCertPath: /etc/rocketmq/ca.crt
{{- end }}
{{- end -}}
{{- end -}}

{{/*
The TLS properties of the console, the test and mqadmin, or nothing if they use plaintext. They connect as the brokers do.
*/}}
{{- define "batonmq.toolsTls" -}}
{{- $keys := include "batonmq.tlsDefaults" . | fromYaml -}}
{{- range list .Values.properties .Values.brokers.properties -}}
{{- range $key, $value := . }}{{ $_ := set $keys $key $value }}{{ end -}}
{{- end -}}
{{- if or (eq (get $keys "tls.enable" | toString) "true") (eq (get $keys "tls.server.mode" | toString) "enforcing") -}}
{{- $client := dict "tls.enable" true -}}
{{- range $key, $value := $keys -}}
{{- if regexMatch "^tls\\.(client\\.|test\\.|protocols|ciphers)" $key }}{{ $_ := set $client $key $value }}{{ end -}}
{{- end -}}
{{- include "batonmq.properties" $client -}}
{{- end -}}
{{- end -}}

{{/* Not empty if the console serves HTTPS. Without a login it takes no password, and listens only on loopback. */}}
{{- define "batonmq.consoleHasHttps" -}}
{{- if and .Values.tlsSecret .Values.console.login }}true{{ end -}}
{{- end -}}
