{{- with include "millrace.secretSettings" . }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $.Release.Name }}-node-settings
  labels: {{- include "millrace.selector" $ | nindent 4 }}
data:
  server.properties: {{ b64enc . }}
{{- end }}
