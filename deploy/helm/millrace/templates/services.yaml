apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  labels: {{- include "millrace.selector" . | nindent 4 }}
spec:
  clusterIP: None
  # Nodes must find each other in order to become ready.
  publishNotReadyAddresses: true
  selector: {{- include "millrace.selector" . | nindent 4 }}
  ports:
    - {name: tcp-internal, port: 9091}
    - {name: tcp-client, port: 9092}
    - {name: tcp-controller, port: 9093}
    - {name: metrics, port: 9404}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "millrace.selector" . | nindent 4 }}
spec:
  selector: {{- include "millrace.selector" . | nindent 4 }}
    app.kubernetes.io/component: broker
  ports:
    - {name: tcp-client, port: 9092}
{{- if .Values.console.enabled }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-console
  labels: {{- include "millrace.selector" . | nindent 4 }}
spec:
  # Console sessions are local to a node.
  sessionAffinity: ClientIP
  selector: {{- include "millrace.selector" . | nindent 4 }}
    app.kubernetes.io/component: broker
  ports:
    - {name: https, port: 9292}
{{- end }}
{{- if .Values.external.enabled }}
{{- range $id := until (int .Values.brokers.replicas) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $.Release.Name }}-external-{{ $id }}
  labels: {{- include "millrace.selector" $ | nindent 4 }}
  annotations: {{ toJson $.Values.external.annotations | replace "{id}" (toString $id) }}
spec:
  type: {{ $.Values.external.type }}
  {{- range $key, $value := pick $.Values.external "loadBalancerSourceRanges" "loadBalancerClass" "externalTrafficPolicy" }}
  {{- if $value }}
  {{ $key }}: {{ toJson $value }}
  {{- end }}
  {{- end }}
  # A broker may lead partitions while it catches up or waits to stop.
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: {{ $.Release.Name }}-broker-{{ $id }}
  ports:
    - name: tcp-external
      port: 9094
      {{- if eq $.Values.external.type "NodePort" }}
      nodePort: {{ add $.Values.external.firstNodePort $id }}
      {{- end }}
{{- end }}
{{- end }}
