{{/*
A properties file: (list $ .Values.brokers defaults fixed). The chart's objects depend on the fixed keys and the ports.
Not `merge`, which would not let false, 0 or "" override a value. Null restores the chart's default, if it has one.
*/}}
{{- define "batonmq.conf" -}}
{{- $root := index . 0 }}{{ $fixed := set (index . 3) "operatorPort" 9870 -}}
{{- $defaults := merge (index . 2) (include "batonmq.tlsDefaults" $root | fromYaml) -}}
{{- $keys := deepCopy $defaults -}}
{{- $reserved := list "listenPort" "haListenPort" "remotingListenPort" "enableRemotingLocalProxyGrpc" "storePathRootDir" "brokerIP1" "machineName" "controllerDLegerSelfId" "asyncLearner" -}}
{{- range $properties := list $root.Values.properties (index . 1).properties -}}
{{- range $key, $value := $properties -}}
{{- if or (hasKey $fixed $key) (has $key $reserved) }}{{ fail (printf "the chart sets %s: remove it from properties" $key) }}{{ end -}}
{{- if and (kindIs "invalid" $value) (hasKey $defaults $key) }}{{ $value = get $defaults $key }}{{ end -}}
{{- $_ := set $keys $key $value -}}
{{- end -}}
{{- end -}}
{{- range $key, $value := $fixed }}{{ $_ := set $keys $key $value }}{{ end -}}
{{- include "batonmq.properties" $keys -}}
{{- end -}}

{{- define "batonmq.properties" -}}
{{- range $key, $value := . -}}
{{- if not (kindIs "invalid" $value) }}{{ $key }}={{ include "batonmq.value" (list $key $value) }}
{{ end -}}
{{- end -}}
{{- end -}}

{{/* Helm reads every number of a values file as a float, and would print 8388608 as 8.388608e+06. */}}
{{- define "batonmq.value" -}}
{{- $value := index . 1 -}}
{{- if kindIs "string" $value -}}
{{- $value | replace "\\" "\\\\" | replace "\n" "\\n" | replace "\r" "\\r" -}}
{{- else if and (kindIs "float64" $value) (or (ge $value 9007199254740992.0) (le $value -9007199254740992.0)) -}}
{{- fail (printf "%s is too large for Helm to keep exactly: put it in quotes" (index . 0)) -}}
{{- else -}}
{{- toJson $value -}}
{{- end -}}
{{- end -}}

{{/* Each part has its own Secret, so that its pods can read no other's keys. */}}
{{- define "batonmq.secret" -}}
apiVersion: v1
kind: Secret
metadata: {{ include "batonmq.metadata" . | nindent 2 }}
stringData:
  server.conf: | {{- .conf | trimSuffix "\n" | nindent 4 }}
{{- end -}}

{{- define "batonmq.existingSecret" -}}
{{- if .conf }}{{ ternary .values.existingSecret .root.Values.existingSecret (hasKey .values "existingSecret") }}{{ end -}}
{{- end -}}

{{/*
The command of a server: (list part "mqbroker" "--property ..."). The existing Secret is appended in /dev/shm, which is
memory that every pod has. An emptyDir would make `kubectl drain` refuse the node. The copy is read-only like its
sources, so that a server reports that a restart undoes an update. It survives a restart of the container.
The chart's lines for the keys of the Secret are left out, because a server reports a key that has two values.
*/}}
{{- define "batonmq.command" -}}
{{- $script := printf "exec %s -c /conf/server.conf %s" (index . 1) (index . 2) -}}
{{- if include "batonmq.existingSecret" (index . 0) -}}
{{- $own := `while IFS= read -r line; do found=0; LC_ALL=C sed -n "/^[^#!/;[:alnum:]]*${line%%=*}[^[:alnum:]._-]/q9" /conf-secret/* || found=$?; [ $found = 9 ] || printf '%s\n' "$line"; done </conf/server.conf` -}}
{{- $append := printf `set -e; (umask 077; mkdir -p /dev/shm/conf; chmod -R u+w /dev/shm/conf; { %s; for file in /conf-secret/*; do cat "$file"; echo; done; } >/dev/shm/conf/server.conf; chmod -R a-w /dev/shm/conf)` $own -}}
{{- $script = printf "%s; exec %s -c /dev/shm/conf/server.conf %s" $append (index . 1) (index . 2) -}}
{{- end -}}
command: [sh, -c, {{ trim $script | quote }}]
{{- end -}}
