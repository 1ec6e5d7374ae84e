apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-nodes
  labels: {{- include "millrace.selector" . | nindent 4 }}
data:
  server.properties: |
    {{- $secret := include "millrace.secretSettings" . | splitList "\n" }}
    {{- range include "millrace.settings" . | trim | splitList "\n" }}
    {{- if not (has . $secret) }}{{ nindent 4 . }}{{ end }}
    {{- end }}
  client.properties: |
    security.protocol={{ include "millrace.protocol" . }}
    {{- if .Values.tls.secretName }}
    ssl.truststore.type=PEM
    ssl.truststore.location=/mnt/tls/ca.crt
    {{- end }}
  # Not part of the pods' checksum, so that a scale-out restarts nothing.
  pods: |
    {{- range $component := splitList " " (include "millrace.components" .) }}
    {{- range until (int (get $.Values (printf "%ss" $component)).replicas) }}
    {{ $.Release.Name }}-{{ $component }}-{{ . }}
    {{- end }}
    {{- end }}
  {{- (.Files.Glob "scripts/*").AsConfig | nindent 2 }}
