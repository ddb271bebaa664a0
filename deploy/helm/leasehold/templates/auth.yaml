{{- if .Values.auth.enabled }}
{{- $name := include "leasehold.fullname" . }}
apiVersion: batch/v1
kind: Job
metadata:
  # Jobs are immutable, so each revision of the release gets its own.
  name: {{ $name }}-auth-{{ .Release.Revision }}
  labels:
    {{- include "leasehold.labels" . | nindent 4 }}
spec:
  backoffLimit: 10
  template:
    metadata:
      labels:
        app.kubernetes.io/component: auth
    spec:
      restartPolicy: OnFailure
      enableServiceLinks: false
      automountServiceAccountToken: false
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        {{- include "leasehold.podSecurityContext" . | nindent 8 }}
      containers:
        - name: auth
          image: {{ include "leasehold.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command:
            - sh
            - -euc
            # Safe to rerun: skips the user if it exists, and exits if authentication is already enabled.
            - |
              enabled() { leasectl auth status | grep -q "Status: true"; }
              if enabled; then exit 0; fi
              leasectl user list | grep -qx root || leasectl user add root --interactive=false </password/password
              leasectl auth enable
              enabled
          env:
            - name: LEASECTL_ENDPOINTS
              value: {{ include "leasehold.scheme" . }}://{{ $name }}-client:2379
            {{- include "leasehold.leasectlTls" . | nindent 12 }}
          securityContext:
            {{- include "leasehold.securityContext" . | nindent 12 }}
          volumeMounts:
            - name: password
              mountPath: /password
            - name: tmp
              mountPath: /tmp
            {{- if .Values.tls.enabled }}
            - name: tls
              mountPath: /tls/client
            {{- end }}
      volumes:
        - name: password
          secret:
            secretName: {{ required "auth.rootPasswordSecret: name a secret with the key password" .Values.auth.rootPasswordSecret }}
        - name: tmp
          emptyDir: {}
        {{- if .Values.tls.enabled }}
        - name: tls
          secret:
            secretName: {{ include "leasehold.tlsSecret" . }}
            defaultMode: 0440
        {{- end }}
{{- end }}
