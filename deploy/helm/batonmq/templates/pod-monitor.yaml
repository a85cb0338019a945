{{- if .Values.podMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {{ include "batonmq.metadata" (dict "root" . "id" "metrics" "component" "metrics" "labels" .Values.podMonitor.labels) | nindent 2 }}
spec:
  selector:
    matchLabels: {{ include "batonmq.release" . | nindent 6 }}
  # The alert rules expect a job whose name starts with batonmq.
  jobLabel: app.kubernetes.io/name
  podMetricsEndpoints:
    - { port: operator, path: /metrics, interval: {{ quote .Values.podMonitor.interval }} }
{{- end }}
