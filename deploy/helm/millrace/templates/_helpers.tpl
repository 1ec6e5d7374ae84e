{{- define "millrace.selector" -}}
app.kubernetes.io/name: millrace
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* The DNS domain of the pods. */}}
{{- define "millrace.domain" -}}
{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The StatefulSets. All brokers are in one, because two would roll at the same time. */}}
{{- define "millrace.components" -}}
broker{{ if .Values.controllers.separate }} controller{{ end }}
{{- end }}

{{- define "millrace.clusterId" -}}
{{ .Values.clusterId | default (printf "%s/%s" .Release.Namespace .Release.Name | sha256sum | trunc 21 | printf "%sA") }}
{{- end }}

{{- define "millrace.protocol" -}}
{{ if .Values.auth.secretName }}SASL_{{ end }}{{ if .Values.tls.secretName }}SSL{{ else }}PLAINTEXT{{ end }}
{{- end }}

{{/* The values that old and new pods must agree on during a rolling update. */}}
{{- define "millrace.layout" -}}
separate={{ .Values.controllers.separate }} protocol={{ include "millrace.protocol" . }} clusterId={{ include "millrace.clusterId" . }}
{{- end }}

{{- define "millrace.image" -}}
{{ required "set image.repository" .Values.image.repository }}
{{- with .Values.image.digest }}@{{ . }}{{ else }}:{{ .Values.image.tag | default .Chart.AppVersion | toJson | trimAll `"` }}{{ end }}
{{- end }}

{{/* The default is for `helm upgrade --reuse-values` from a chart without this value. */}}
{{- define "millrace.nodeUsers" -}}
{{ .Values.auth.nodeUsers | default (list "millrace") | join " " }}
{{- end }}

{{/* The secret with the key of the users in backups. Empty if the nodes have another key, or no users. */}}
{{- define "millrace.backupSecret" -}}
{{- $tiered := or .Values.tiering.store (hasKey .Values.config "tier.store") }}
{{- $own := or (hasKey .Values.config "backup.key.file") (and $tiered (hasKey .Values.config "tier.encryption.key.file"))
  (regexMatch "KAFKA_(BACKUP|TIER_ENCRYPTION)_KEY_FILE" (toJson .Values.extraEnv)) }}
{{- if (.Values.backup).secretName }}{{ .Values.backup.secretName }}
{{- else if and .Values.auth.secretName (not $own) }}{{ .Release.Name }}-backup-key
{{- end }}
{{- end }}
