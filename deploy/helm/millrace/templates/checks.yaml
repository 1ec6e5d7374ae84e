{{- /* Rejects values that the schema cannot. Renders nothing. */}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,39}$" .Release.Name) }}
  {{- fail "the release name must begin with a letter, and have at most 40 letters, digits and hyphens" }}
{{- end }}
{{- with .Values }}
  {{- if and (not .controllers.separate) (gt (int .controllers.replicas) (int .brokers.replicas)) }}
    {{- fail "controllers.replicas exceeds brokers.replicas: lower it, or set controllers.separate" }}
  {{- end }}
  {{- if and .console.enabled (not (and .tls.secretName .auth.secretName)) }}
    {{- fail "the console requires tls.secretName and auth.secretName" }}
  {{- end }}
  {{- if and .external.enabled (not .auth.secretName) (not .external.allowUnauthenticated) }}
    {{- fail "outside access requires auth.secretName, or external.allowUnauthenticated" }}
  {{- end }}
  {{- if and .external.enabled (eq .external.type "LoadBalancer") (not (contains "{id}" .external.host)) }}
    {{- fail "load balancers require an external.host with {id}, such as kafka-{id}.example.com" }}
  {{- end }}
  {{- $store := .tiering.store | default (get .config "tier.store") | toString }}
  {{- if hasPrefix "file:" $store }}
    {{- $path := trimPrefix "file:" $store | clean | printf "%s/" }}
    {{- $mounted := false }}
    {{- range .extraVolumeMounts }}
      {{- $mounted = or $mounted (hasPrefix (clean .mountPath | printf "%s/") $path) }}
    {{- end }}
    {{- if not $mounted }}
      {{- fail "a file: store must be on a volume that all brokers share: add it to extraVolumes and extraVolumeMounts" }}
    {{- end }}
  {{- end }}
{{- end }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (printf "%s-broker" .Release.Name) }}
  {{- $layout := get .metadata.annotations "millrace.io/layout" }}
  {{- if ne $layout (include "millrace.layout" $) }}
    {{- fail (printf "a rolling update cannot change the installed layout (%s)" $layout) }}
  {{- end }}
  {{- $fewerBrokers := lt (int $.Values.brokers.replicas) (int .spec.replicas) }}
  {{- $fewerControllers := lt (int $.Values.controllers.replicas) (int (get .metadata.annotations "millrace.io/controllers")) }}
  {{- if and $fewerBrokers (not $.Values.allowScaleIn) }}
    {{- fail "run `millrace broker drain` for the brokers to be removed, then set allowScaleIn" }}
  {{- end }}
  {{- if $fewerControllers }}
    {{- fail "controllers.replicas cannot be lowered: the quorum could lose its majority" }}
  {{- end }}
{{- end }}
