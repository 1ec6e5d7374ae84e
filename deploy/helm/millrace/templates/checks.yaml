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
  {{- if not (or .auth.secretName .auth.allowUnauthenticated .external.allowUnauthenticated) }}
    {{- fail "set auth.secretName to a secret with users, or auth.allowUnauthenticated=true to give every pod full access. A release without users needs the latter to upgrade" }}
  {{- end }}
  {{- if and .external.enabled (eq .external.type "LoadBalancer") (not (contains "{id}" .external.host)) }}
    {{- fail "load balancers require an external.host with {id}, such as kafka-{id}.example.com" }}
  {{- end }}
  {{- if and .external.enabled (ne .external.type "LoadBalancer") (or .external.loadBalancerSourceRanges .external.loadBalancerClass) }}
    {{- fail "external.loadBalancerSourceRanges and loadBalancerClass require external.type LoadBalancer" }}
  {{- end }}
  {{- range $key, $_ := .podLabels }}
    {{- if regexMatch "^app.kubernetes.io/(name|instance|component)$" $key }}
      {{- fail (printf "podLabels: the chart manages %s" $key) }}
    {{- end }}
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
  {{- $users := include "millrace.nodeUsers" $ | splitList " " }}
  {{- $installedUsers := dig "annotations" "millrace.io/node-users" "millrace" .spec.template.metadata }}
  {{- if and $.Values.auth.secretName (ne $installedUsers (join " " $users)) }}
    {{- $keys := lookup "v1" "Secret" $.Release.Namespace $.Values.auth.secretName | dig "data" dict }}
    {{- range $users }}
      {{- if not (hasKey $keys .) }}
        {{- fail (printf "auth.nodeUsers: the secret %s has no key %s; add it first" $.Values.auth.secretName .) }}
      {{- end }}
    {{- end }}
    {{- range (lookup "v1" "Pod" $.Release.Namespace "").items }}
      {{- $running := dig "annotations" "millrace.io/node-users" "millrace" .metadata | splitList " " }}
      {{- $ours := eq (dig "subdomain" "" .spec) (printf "%s-nodes" $.Release.Name) }}
      {{- if and $ours (not (and (has (first $users) $running) (has (first $running) $users))) }}
        {{- fail (printf "auth.nodeUsers: pod %s has %v and would be cut off. Rotate in three upgrades, and wait for each rollout: {OLD,NEW}, {NEW,OLD}, {NEW}" .metadata.name $running) }}
      {{- end }}
    {{- end }}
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
