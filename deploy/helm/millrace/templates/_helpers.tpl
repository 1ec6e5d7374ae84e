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
