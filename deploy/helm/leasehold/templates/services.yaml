apiVersion: v1
kind: Service
metadata:
  name: {{ include "leasehold.fullname" . }}
  labels:
    {{- include "leasehold.labels" . | nindent 4 }}
  annotations:
    leasehold.io/values: {{ include "leasehold.checkedValuesRecord" . | quote }}
spec:
  # Headless: each member gets its own DNS name, which stays the same when its IP address changes.
  clusterIP: None
  # Members must find each other before they are ready.
  publishNotReadyAddresses: true
  selector:
    {{- include "leasehold.selector" . | nindent 4 }}
  ports:
    - name: client
      port: 2379
      targetPort: client
    - name: peer
      port: 2380
      targetPort: peer
    - name: metrics
      port: 2381
      targetPort: metrics
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "leasehold.fullname" . }}-client
  labels:
    {{- include "leasehold.labels" . | nindent 4 }}
  {{- with (.Values.service).annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with (.Values.service).type }}
  type: {{ . }}
  {{- end }}
  selector:
    {{- include "leasehold.selector" . | nindent 4 }}
  ports:
    - name: client
      port: {{ include "leasehold.servicePort" . }}
      targetPort: client
