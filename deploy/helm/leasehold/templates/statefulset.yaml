{{- $name := include "leasehold.fullname" . }}
{{- $scheme := include "leasehold.scheme" . }}
{{- $mode := include "leasehold.mode" . }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels:
    {{- include "leasehold.labels" . | nindent 4 }}
    leasehold.io/rollout-guard: {{ include "leasehold.rolloutGuard" . }}
  annotations:
    leasehold.io/mode: {{ $mode }}
spec:
  serviceName: {{ $name }}
  replicas: {{ ternary 0 .Values.replicas (eq $mode "stopped") }}
  # Start all pods at once. A member is not ready without quorum, so an ordered start would never finish.
  podManagementPolicy: Parallel
  updateStrategy:
    # Update one member at a time, each after the previous one is ready.
    type: RollingUpdate
    rollingUpdate:
      # Without it, a pod that is deleted while the rollout is held comes back with the old settings.
      partition: 0
  # A member must stay ready for this long before the next one is restarted. A JVM caches addresses for 30 seconds.
  minReadySeconds: {{ .Values.minReadySeconds | default 30 }}
  selector:
    matchLabels:
      {{- include "leasehold.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "leasehold.selector" . | nindent 8 }}
        leasehold.io/member: "true"
        {{- with .Values.podLabels }}
        {{- include "leasehold.podLabels" . | trim | nindent 8 }}
        {{- end }}
      annotations:
        {{- $scraping := dict "prometheus.io/scrape" "true" "prometheus.io/port" "2381" }}
        {{- include "leasehold.override" (list $scraping .Values.podAnnotations) | nindent 8 }}
    spec:
      # Service links would add LEASEHOLD_... variables, which the member rejects as unknown settings.
      enableServiceLinks: false
      automountServiceAccountToken: {{ (.Values.serviceAccount).automount | default false }}
      {{- with include "leasehold.serviceAccount" . }}
      serviceAccountName: {{ . | quote }}
      {{- end }}
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        {{- include "leasehold.podSecurityContext" . | nindent 8 }}
      affinity:
        {{- include "leasehold.override" (list (include "leasehold.affinity" . | fromYaml) .Values.affinity) | nindent 8 }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: leasehold
          image: {{ include "leasehold.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: LEASEHOLD_NAME
              value: $(POD_NAME)
            - name: LEASEHOLD_LISTEN_CLIENT_URLS
              value: {{ $scheme }}://0.0.0.0:2379
            - name: LEASEHOLD_LISTEN_PEER_URLS
              value: {{ $scheme }}://0.0.0.0:2380
            - name: LEASEHOLD_INITIAL_ADVERTISE_PEER_URLS
              value: {{ $scheme }}://$(POD_NAME).{{ $name }}:2380
            - name: LEASEHOLD_ADVERTISE_CLIENT_URLS
              value: {{ $scheme }}://$(POD_NAME).{{ $name }}.{{ .Release.Namespace }}.svc:2379
            - name: LEASEHOLD_INITIAL_CLUSTER
              value: {{ include "leasehold.initialCluster" . }}
            - name: LEASEHOLD_INITIAL_CLUSTER_TOKEN
              value: {{ include "leasehold.clusterToken" . | quote }}
            {{- if include "leasehold.replacesMembers" . }}
            - name: LEASEHOLD_AUTO_REPLACE_MEMBER
              value: "true"
            {{- end }}
            {{- if .Values.tls.enabled }}
            - name: LEASEHOLD_CERT_FILE
              value: /tls/client/tls.crt
            - name: LEASEHOLD_KEY_FILE
              value: /tls/client/tls.key
            {{- if .Values.tls.clientCertAuth }}
            - name: LEASEHOLD_TRUSTED_CA_FILE
              value: /tls/client/ca.crt
            - name: LEASEHOLD_CLIENT_CERT_AUTH
              value: "true"
            {{- end }}
            - name: LEASEHOLD_PEER_CERT_FILE
              value: /tls/peer/tls.crt
            - name: LEASEHOLD_PEER_KEY_FILE
              value: /tls/peer/tls.key
            - name: LEASEHOLD_PEER_TRUSTED_CA_FILE
              value: /tls/peer/ca.crt
            - name: LEASEHOLD_PEER_CLIENT_CERT_AUTH
              value: "true"
            {{- if and .Values.tls.issuerRef.name (not .Values.tls.peer.secretName) }}
            # The issuer also signs client certificates, which must not be accepted on the peer port.
            - name: LEASEHOLD_PEER_CERT_ALLOWED_CN
              value: {{ $name }}
            {{- else if and .Values.tls.clientCertAuth (not .Values.tls.peer.secretName) (not (hasKey .Values.settings "peer-cert-allowed-cn")) }}
            {{- fail "certificates of clients would open the peer port: set tls.peer.secretName or settings.peer-cert-allowed-cn" }}
            {{- end }}
            - name: LEASECTL_ENDPOINTS
              value: https://$(POD_NAME).{{ $name }}:2379
            {{- include "leasehold.leasectlTls" . | nindent 12 }}
            {{- end }}
            {{- with .Values.auth.token }}
            - name: LEASEHOLD_AUTH_TOKEN
              value: {{ . | quote }}
            {{- end }}
            {{- range $setting, $value := omit .Values.settings "auto-replace-member" }}
            - name: LEASEHOLD_{{ $setting | upper | replace "-" "_" }}
              value: {{ include "leasehold.settingValue" (list $setting $value) | quote }}
            {{- end }}
            {{- with .Values.javaOptions }}
            - name: JDK_JAVA_OPTIONS
              value: {{ . | quote }}
            {{- end }}
            {{- if eq $mode "maintenance" }}
            # The commands that replace the data check this variable.
            - name: MAINTENANCE
              value: "true"
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - name: client
              containerPort: 2379
            - name: peer
              containerPort: 2380
            - name: metrics
              containerPort: 2381
          {{- if eq $mode "maintenance" }}
          command:
            - sh
            - -c
            - trap 'kill $!' TERM; sleep infinity & wait
          {{- else }}
          {{- range $probe, $defaults := include "leasehold.probes" . | fromYaml }}
          {{- $own := index $.Values $probe | default dict }}
          {{- /* A probe has only one handler. */}}
          {{- if or $own.exec $own.grpc $own.tcpSocket }}{{ $defaults = omit $defaults "httpGet" }}{{ end }}
          {{ $probe }}:
            {{- include "leasehold.override" (list $defaults $own) | nindent 12 }}
          {{- end }}
          lifecycle:
            preStop:
              exec:
                command:
                  - sleep
                  - {{ .Values.preStopSeconds | quote }}
          {{- end }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            {{- include "leasehold.securityContext" . | nindent 12 }}
          volumeMounts:
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
            {{- if .Values.tls.enabled }}
            - name: tls
              mountPath: /tls/client
              readOnly: true
            - name: peer-tls
              mountPath: /tls/peer
              readOnly: true
            {{- end }}
            {{- with .Values.volumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir:
            medium: Memory
            sizeLimit: 64Mi
        {{- if .Values.tls.enabled }}
        - name: tls
          secret:
            secretName: {{ include "leasehold.tlsSecret" . }}
            defaultMode: 0440
        - name: peer-tls
          secret:
            secretName: {{ include "leasehold.peerTlsSecret" . }}
            defaultMode: 0440
        {{- end }}
        {{- with .Values.volumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes:
          - ReadWriteOnce
        {{- with .Values.persistence.storageClassName }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
