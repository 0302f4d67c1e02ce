apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ include "anabranch.labels" . }}
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: {{ .Values.replicas }}
  podManagementPolicy: Parallel # no node is ready without the others
  # With Parallel, a rolling update deletes pods even while another is down. The null clears an older release's.
  updateStrategy: {type: OnDelete, rollingUpdate: null}
  selector:
    matchLabels: {{ include "anabranch.labels" . }}
  template: # nothing in it may depend on replicas
    metadata:
      labels: {{ include "anabranch.labels" . }}
      annotations: {{ merge (dict "checksum/config" (toJson .Values.config | sha256sum)) .Values.podAnnotations | toJson }}
    spec:
      {{- include "anabranch.pod" . | nindent 6 }}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: config, configMap: {name: {{ quote .Release.Name }}}}
        - {name: secrets, secret: { {{- include "anabranch.secret" . -}} }}
        {{- with .Values.archiveClaim }}
        - {name: archive, persistentVolumeClaim: {claimName: {{ quote . }}}}
        {{- end }}
      terminationGracePeriodSeconds: 60
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{ include "anabranch.labels" . }}
      # A second spread constraint would switch the first off on machines without a zone.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels: {{ include "anabranch.labels" . }}
      containers:
        - name: anabranch
          {{- include "anabranch.container" . | nindent 10 }}
          args: [serve, --config, /etc/anabranch/config/anabranch.yaml]
          env:
            - {name: ANABRANCH_NODE_ID, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: ANABRANCH_NODE_ADVERTISE, value: "$(ANABRANCH_NODE_ID).{{ include "anabranch.domain" . }}:{{ .Values.ports.peer }}"}
            {{- if include "anabranch.scales" . }}
            # Kubernetes 1.35 and later copy the label from the machine to the pod. Without it, the zone is empty.
            - {name: ANABRANCH_NODE_ZONE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}}
            {{- end }}
            {{- if .Values.tls }}
            - {name: ANABRANCH_PEER_TLS_CA_FILE, value: /etc/anabranch/secrets/ca.pem}
            {{- range list "HTTP" "PEER" }}
            - {name: ANABRANCH_{{ . }}_TLS_CERT_FILE, value: /etc/anabranch/secrets/$(ANABRANCH_NODE_ID).pem}
            - {name: ANABRANCH_{{ . }}_TLS_KEY_FILE, value: /etc/anabranch/secrets/$(ANABRANCH_NODE_ID).key}
            {{- end }}
            {{- end }}
            {{- include "anabranch.clientEnv" (dict "root" . "pods" (list "$(ANABRANCH_NODE_ID)")) | nindent 12 }}
            {{- range .Values.env }}
            - {{ toJson . }}
            {{- end }}
          envFrom: {{ toJson .Values.envFrom }}
          ports:
            - {name: api, containerPort: {{ .Values.ports.http }}}
            - {name: peer, containerPort: {{ .Values.ports.peer }}}
          readinessProbe:
            httpGet: {path: "/readyz?alarms=ignore", port: {{ .Values.ports.http }}, scheme: {{ ternary "HTTPS" "HTTP" .Values.tls }}}
            periodSeconds: 5
            timeoutSeconds: 3
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/anabranch}
            - {name: config, mountPath: /etc/anabranch/config}
            - {name: secrets, mountPath: /etc/anabranch/secrets}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.archiveClaim }}
            - {name: archive, mountPath: /mnt/archive}
            {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ quote .Values.storage.size }}}
