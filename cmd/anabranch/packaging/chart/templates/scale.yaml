{{- /* With no replicas the cluster is only stopped. 'lookup' finds nothing under 'helm template'. */}}
{{- $count := int .Values.replicas }}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name | dig "spec" "replicas" -1 | int }}
{{- $scales := include "anabranch.scales" . }}
{{- if and $count (gt $running $count) (not $scales) (kindIs "invalid" .Values.scale) }}
{{- fail "image.tag is not this chart's version, so the image may lack 'cluster scale'. Set scale=true if it has it. Otherwise drain and remove the last pods yourself, and set scale=false" }}
{{- end }}
{{- if and $count $scales }}
{{- $pods := list }}
{{- range until $count }}
{{- $pods = append $pods (printf "%s-%d" $.Release.Name .) }}
{{- end }}
{{- range list "grow" "shrink" }}
---
apiVersion: batch/v1
kind: Job
metadata:
  labels: {{ include "anabranch.labels" $ }}
  {{- if eq . "grow" }}
  # Not a hook: with --wait, hooks run once the new pods are ready, and they wait for this.
  name: {{ $.Release.Name }}-grow-{{ $.Release.Revision }}
  {{- else }}
  name: {{ $.Release.Name }}-shrink
  annotations:
    # An upgrade that keeps all pods skips it, because it may be the repair of a cluster that is down.
    helm.sh/hook: pre-rollback{{ if and $.Release.IsUpgrade (or (lt $running 0) (gt $running $count)) }},pre-upgrade{{ end }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
  {{- end }}
spec:
  backoffLimit: {{ ternary 20 0 (eq . "grow") }}
  template:
    spec:
      restartPolicy: Never # a failed pod keeps its log
      {{- include "anabranch.pod" $ | nindent 6 }}
      containers:
        - name: {{ . }}
          {{- include "anabranch.container" $ | nindent 10 }}
          args: [cluster, scale, {{ quote $.Release.Name }}, {{ quote $count }}, {{ ternary (printf "--add=%s:%v" (include "anabranch.domain" $) $.Values.ports.peer) "--remove" (eq . "grow") | quote }}]
          env:
            {{- include "anabranch.clientEnv" (dict "root" $ "pods" $pods) | nindent 12 }}
          resources:
            requests: {cpu: 50m, memory: 128Mi}
            limits: {memory: 128Mi}
          volumeMounts:
            - {name: secrets, mountPath: /etc/anabranch/secrets}
{{- end }}
{{- end }}
