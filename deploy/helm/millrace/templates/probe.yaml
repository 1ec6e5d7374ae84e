{{- if (.Values.probe).enabled }}
{{- /* Another name than the nodes', so that their services do not select it. */}}
{{- $labels := dict "app.kubernetes.io/name" "millrace-probe" "app.kubernetes.io/instance" .Release.Name }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-probe
  labels: {{ toJson $labels }}
spec:
  selector:
    matchLabels: {{ toJson $labels }}
  template:
    metadata:
      labels: {{ merge (dict) $labels (.Values.podLabels | default dict) | toJson }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: {{ toJson .Values.podSecurityContext }}
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      containers:
        - name: probe
          image: {{ include "millrace.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command:
            - millrace
            - probe
            - --listener=:9405
            - --bootstrap-server={{ .Release.Name }}-broker-0.{{ include "millrace.domain" . }}:9092
              {{- range untilStep 1 (int .Values.brokers.replicas) 1 }},{{ $.Release.Name }}-broker-{{ . }}.{{ include "millrace.domain" $ }}:9092{{ end }}
            - -Xsecurity.protocol={{ include "millrace.protocol" . }}
            {{- if .Values.tls.secretName }}
            - -Xssl.truststore.type=PEM
            - -Xssl.truststore.location=/mnt/secrets/ca.crt
            {{- end }}
            {{- if .Values.auth.secretName }}
            - --command-config=/mnt/secrets/client.properties
            {{- end }}
          ports:
            - {name: metrics, containerPort: 9405}
          resources:
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 384Mi}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: secrets, mountPath: /mnt/secrets}
      volumes:
        - {name: tmp, emptyDir: {medium: Memory}}
        - name: secrets
          projected:
            sources:
              {{- with .Values.tls.secretName }}
              - secret: {name: {{ quote . }}, items: [{key: ca.crt, path: ca.crt}]}
              {{- end }}
              {{- if .Values.auth.secretName }}
              - secret: {name: {{ required "with auth, the probe requires probe.secretName" .Values.probe.secretName | quote }}}
              {{- end }}
              {{- if not (or .Values.tls.secretName .Values.auth.secretName) }} []{{ end }}
{{- end }}
