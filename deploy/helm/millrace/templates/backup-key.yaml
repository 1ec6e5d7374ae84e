{{- if and (include "millrace.backupSecret" .) (not (.Values.backup).secretName) }}
{{- $name := include "millrace.backupSecret" . }}
{{- $installed := lookup "v1" "Secret" .Release.Namespace $name | dig "data" "backup.keys" "" }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "millrace.selector" . | nindent 4 }}
  annotations:
    # Backups outlive the release.
    helm.sh/resource-policy: keep
# A tool that only renders templates gets a new key each time, and must not replace the installed one.
immutable: true
data:
  backup.keys: {{ $installed | default (randBytes 32 | printf "%s\n" | b64enc) }}
{{- end }}
