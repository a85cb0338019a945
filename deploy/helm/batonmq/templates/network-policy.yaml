{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{ include "batonmq.metadata" (dict "root" . "id" "ingress" "component" "network") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{ include "batonmq.release" . | nindent 6 }}
  policyTypes: [Ingress]
  # Only the release's own pods and `trusted` reach the controllers (9877) and replication (10912). An empty `from` would admit everyone.
  ingress:
    - from:
        - podSelector:
            matchLabels: {{ include "batonmq.release" . | nindent 14 }}
    {{- with .Values.networkPolicy.clients }}
    - from: {{ toJson . }}
      ports: [{ port: 8080 }, { port: 8088 }, { port: 9876 }, { port: 10909 }, { port: 10911 }]
    {{- end }}
    {{- with .Values.networkPolicy.trusted }}
    - from: {{ toJson . }}
      ports: [{ port: 9876 }, { port: 9877 }, { port: 10909 }, { port: 10911 }, { port: 10912 }]
    {{- end }}
    {{- with .Values.networkPolicy.monitoring }}
    - from: {{ toJson . }}
      ports: [{ port: 9870 }]
    {{- end }}
{{- end }}
