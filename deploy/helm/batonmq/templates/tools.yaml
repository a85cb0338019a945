{{- with include "batonmq.toolsTls" . }}
apiVersion: v1
kind: Secret
metadata: {{ include "batonmq.metadata" (dict "root" $ "id" "tools" "component" "tools") | nindent 2 }}
stringData:
  tls.properties: | {{- trimSuffix "\n" . | nindent 4 }}
{{- end }}
