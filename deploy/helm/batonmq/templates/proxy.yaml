{{- if gt (int .Values.proxy.replicas) 0 }}
{{- $name := include "batonmq.name" (list . "proxy") }}
{{- $part := list . "proxy" }}
apiVersion: v1
kind: Service
metadata: { name: {{ $name }} }
spec:
  type: {{ .Values.proxy.service.type }}
  selector: {{ include "batonmq.selector" $part | nindent 4 }}
  ports:
    - { name: grpc, port: 8081 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: {{ $name }} }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { {{- include "batonmq.selector" $part | replace "\n" ", " -}} } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: {{ $name }} }
spec:
  replicas: {{ .Values.proxy.replicas }}
  selector: { matchLabels: { {{- include "batonmq.selector" $part | replace "\n" ", " -}} } }
  template:
    metadata: {{ include "batonmq.podMetadata" $part | nindent 6 }}
    spec:
      {{- include "batonmq.pod" $part | nindent 6 }}
      terminationGracePeriodSeconds: 45
      containers:
        - name: proxy
          {{- include "batonmq.container" . | nindent 10 }}
          command: [mqproxy, -c, /conf/proxy.conf]
          ports:
            - { name: grpc, containerPort: 8081 }
            - { name: operator, containerPort: 9870 }
          resources: {{ toYaml .Values.proxy.resources | nindent 12 }}
          volumeMounts: {{ include "batonmq.mounts" . | nindent 12 }}
      volumes: {{ include "batonmq.volumes" . | nindent 8 }}
{{- end }}
