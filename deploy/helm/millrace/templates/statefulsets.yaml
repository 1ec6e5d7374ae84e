{{- range $component := splitList " " (include "millrace.components" .) }}
{{- $pool := get $.Values (printf "%ss" $component) }}
{{- $broker := eq $component "broker" }}
{{- $labels := printf "%s\napp.kubernetes.io/component: %s" (include "millrace.selector" $) $component }}
{{- with $ }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}-{{ $component }}
  labels: {{- $labels | nindent 4 }}
  annotations:
    millrace.io/layout: {{ include "millrace.layout" . }}
    millrace.io/controllers: {{ quote .Values.controllers.replicas }}
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: {{ $pool.replicas }}
  # No pod is ready without a quorum, so they must start together. Updates still go one by one.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      annotations:
        millrace.io/node-users: {{ include "millrace.nodeUsers" . | quote }}
        checksum/config: {{ print (include "millrace.settings" .) (.Files.Glob "scripts/*").AsConfig | sha256sum | quote }}
        {{- range $key, $value := .Values.podAnnotations }}
        {{ $key }}: {{ quote $value }}
        {{- end }}
    spec:
      serviceAccountName: {{ .Release.Name }}-nodes
      automountServiceAccountToken: {{ and $broker .Values.racks.enabled }}
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ add .Values.safeStopTimeoutSeconds 180 }}
      securityContext: {{ toJson .Values.podSecurityContext }}
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      nodeSelector: {{ toJson $pool.nodeSelector }}
      tolerations: {{ toJson $pool.tolerations }}
      affinity: {{ toJson $pool.affinity }}
      {{- range $key, $value := pick .Values "priorityClassName" "runtimeClassName" "schedulerName" "initContainers" }}
      {{- if $value }}
      {{ $key }}: {{ toJson $value }}
      {{- end }}
      {{- end }}
      topologySpreadConstraints:
        {{- range .Values.topologySpreadConstraints }}
        - {{ toJson . }}
        {{- else }}
        {{- range list "kubernetes.io/hostname" (ternary .Values.racks.label "" .Values.racks.enabled) | compact | uniq }}
        - topologyKey: {{ . }}
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- $labels | nindent 14 }}
        {{- end }}
        {{- end }}
      containers:
        - name: millrace
          image: {{ include "millrace.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [bash, /mnt/chart/start]
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: HOST_IP, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
            - {name: DOMAIN, value: {{ include "millrace.domain" . }}}
            - {name: CLUSTER_ID, value: {{ include "millrace.clusterId" . | quote }}}
            - {name: COMPONENT, value: {{ $component }}}
            - {name: FIRST_NODE_ID, value: {{ ternary 0 1000 $broker | quote }}}
            # The pods with a lower ordinal are controllers.
            - {name: CONTROLLERS, value: {{ ternary 0 .Values.controllers.replicas (and $broker .Values.controllers.separate) | quote }}}
            - {name: SAFE_STOP_TIMEOUT_SECONDS, value: {{ int .Values.safeStopTimeoutSeconds | quote }}}
            - {name: NODE_USERS, value: {{ include "millrace.nodeUsers" . | quote }}}
            {{- if and $broker .Values.racks.enabled }}
            - {name: RACK_LABEL, value: {{ quote .Values.racks.label }}}
            {{- end }}
            {{- if and $broker .Values.external.enabled }}
            - {name: EXTERNAL_HOST, value: {{ quote .Values.external.host }}}
            {{- if eq .Values.external.type "NodePort" }}
            - {name: FIRST_NODE_PORT, value: {{ quote .Values.external.firstNodePort }}}
            {{- end }}
            {{- end }}
            {{- if and $broker .Values.console.enabled }}
            - {name: KAFKA_CONSOLE_LISTENER, value: "0.0.0.0:9292"}
            {{- end }}
            {{- range .Values.extraEnv }}
            - {{ toJson . }}
            {{- end }}
          {{- if or .Values.tiering.secretName .Values.extraEnvFrom }}
          envFrom:
            {{- with .Values.tiering.secretName }}
            - secretRef: {name: {{ quote . }}}
            {{- end }}
            {{- range .Values.extraEnvFrom }}
            - {{ toJson . }}
            {{- end }}
          {{- end }}
          ports:
            - {name: metrics, containerPort: 9404}
            {{- if $broker }}
            - {name: client, containerPort: 9092}
            {{- end }}
          # Holds a rolling update until this node is in sync. Catching up may take days, and a restart would not help.
          startupProbe:
            httpGet: {path: /syncz, port: 9404}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 1000000
          readinessProbe:
            httpGet: {path: /readyz, port: 9404}
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe:
            httpGet: {path: /livez, port: 9404}
            timeoutSeconds: 10
            failureThreshold: 6
            terminationGracePeriodSeconds: 60
          lifecycle:
            preStop:
              exec: {command: [bash, /mnt/chart/pre-stop]}
          resources: {{ toJson $pool.resources }}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/kafka/data}
            - {name: tmp, mountPath: /tmp}
            - {name: chart, mountPath: /mnt/chart}
            {{- if .Values.tls.secretName }}
            - {name: tls, mountPath: /mnt/tls}
            {{- end }}
            {{- if .Values.auth.secretName }}
            - {name: users, mountPath: /mnt/users}
            {{- end }}
            {{- if include "millrace.secretSettings" . }}
            - {name: secret-settings, mountPath: /mnt/secret-settings}
            {{- end }}
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
            {{- if include "millrace.backupSecret" . }}
            - {name: millrace-backup-key, mountPath: /mnt/backup-key}
            {{- end }}
        {{- range .Values.extraContainers }}
        - {{ toJson . }}
        {{- end }}
      volumes:
        - {name: tmp, emptyDir: {medium: Memory}}
        - {name: chart, configMap: {name: {{ .Release.Name }}-nodes, defaultMode: 0555}}
        {{- with .Values.tls.secretName }}
        - {name: tls, secret: {secretName: {{ quote . }}}}
        {{- end }}
        {{- with .Values.auth.secretName }}
        - {name: users, secret: {secretName: {{ quote . }}}}
        {{- end }}
        {{- if include "millrace.secretSettings" . }}
        - {name: secret-settings, secret: {secretName: {{ .Release.Name }}-node-settings}}
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
        {{- with include "millrace.backupSecret" . }}
        - {name: millrace-backup-key, secret: {secretName: {{ quote . }}}}
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $pool.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ $pool.storage.size }}}
{{- end }}
{{- end }}
