{{/* The settings that all nodes share. scripts/start adds those of each pod. */}}
{{- define "millrace.settings" -}}
{{- $protocol := include "millrace.protocol" . }}
{{- $controllers := list }}
{{- range until (int .Values.controllers.replicas) }}
  {{- $component := ternary "controller" "broker" $.Values.controllers.separate }}
  {{- $controllers = append $controllers (printf "%s-%s-%d.%s:9093" $.Release.Name $component . (include "millrace.domain" $)) }}
{{- end }}
{{- $managed := dict
  "controller.quorum.bootstrap.servers" (join "," $controllers)
  "controller.listener.names" "CONTROLLER"
  "inter.broker.listener.name" "INTERNAL"
  "listener.security.protocol.map" (replace "*" $protocol "CLIENT:*,EXTERNAL:*,INTERNAL:*,CONTROLLER:*")
  "log.dirs" "/var/lib/kafka/data/log"
  "metrics.listener" ":9404" }}
{{- $factor := min 3 .Values.brokers.replicas }}
{{- $defaults := dict
  "default.replication.factor" $factor
  "offsets.topic.replication.factor" $factor
  "transaction.state.log.replication.factor" $factor
  "transaction.state.log.min.isr" (max 1 (sub $factor 1))
  "min.insync.replicas" (max 1 (sub $factor 1)) }}
{{- if .Values.tls.secretName }}
  {{- $managed = merge $managed (dict
    "ssl.keystore.type" "PEM" "ssl.keystore.location" "/tmp/node.pem"
    "ssl.truststore.type" "PEM" "ssl.truststore.location" "/mnt/tls/ca.crt") }}
{{- end }}
{{- if .Values.auth.secretName }}
  {{- $nodeUsers := include "millrace.nodeUsers" . | splitList " " }}
  {{- /* Nodes use PLAIN: SCRAM credentials are in the metadata log, which they must first fetch. */}}
  {{- $managed = merge $managed (dict
    "sasl.mechanism.inter.broker.protocol" "PLAIN" "listener.name.internal.sasl.enabled.mechanisms" "PLAIN"
    "sasl.mechanism.controller.protocol" "PLAIN" "listener.name.controller.sasl.enabled.mechanisms" "PLAIN"
    "super.users" (concat $nodeUsers .Values.auth.superUsers | join ";User:" | print "User:" | replace "User:User:" "User:")) }}
  {{- $defaults = merge $defaults (dict
    "sasl.enabled.mechanisms" "SCRAM-SHA-512,SCRAM-SHA-256"
    "authorizer.class.name" "org.apache.kafka.metadata.authorizer.StandardAuthorizer") }}
{{- end }}
{{- if include "millrace.backupSecret" . }}
  {{- $_ := set $managed "backup.key.file" "/mnt/backup-key/backup.keys" }}
{{- end }}
{{- with .Values.tiering.store }}
  {{- $_ := set $managed "tier.store" . }}
{{- end }}
{{- if .Values.console.enabled }}
  {{- $name := printf "%s-console" .Release.Name }}
  {{- $service := printf "%s.%s.svc" $name .Release.Namespace }}
  {{- $hosts := concat (list "localhost" $name $service (printf "%s.%s" $service .Values.clusterDomain)) .Values.console.hostNames }}
  {{- $_ := set $managed "console.host.names" (join "," $hosts) }}
{{- end }}
{{- $reserved := list "node.id" "broker.id" "process.roles" "listeners" "advertised.listeners" "controller.quorum.voters"
  "log.dir" "metadata.log.dir" "metrics.ssl.listener.name" "console.listener" }}
{{- range $key, $value := .Values.config }}
  {{- if or (hasKey $managed $key) (has $key $reserved) }}
    {{- fail (printf "config: the chart manages %s" $key) }}
  {{- end }}
  {{- if and (kindIs "float64" $value) (ge $value 9007199254740992.0) }}
    {{- fail (printf "config: quote the value of %s, because Helm rounds numbers of this size" $key) }}
  {{- end }}
  {{- $_ := set $defaults $key $value }}
{{- end }}
{{- /* JSON's escapes are valid in a properties file, and its large numbers have no exponent. */}}
{{- range $key, $value := merge $defaults $managed }}
{{ $key }}={{ toJson $value | trimPrefix "\"" | trimSuffix "\"" }}
{{- end }}
{{- end }}

{{/* The lines that may hold a credential: by the setting's name, or within its value. */}}
{{- define "millrace.secretSettings" -}}
{{- $names := `passw|passphrase|secret|jaas|credential|(keystore|private|api|access|account).?key|header|user.?info|connection.?string` }}
{{- $assignments := `(password|pwd|\bpass|secret|token|keys?|\bsig|signature|licen[cs]e|authorization)=` }}
{{- range include "millrace.settings" . | splitList "\n" }}
  {{- if regexMatch (printf `(?i)^[^=]*(%s)|%s|://.*@|PRIVATE KEY` $names $assignments) . }}{{ println . }}{{ end }}
{{- end }}
{{- end }}
