{{- define "anabranch.labels" -}}
{app.kubernetes.io/name: anabranch, app.kubernetes.io/instance: {{ quote .Release.Name }}}
{{- end }}

{{/* What follows a pod's name in its address. */}}
{{- define "anabranch.domain" -}}
{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.svc
{{- end }}

{{/* Not empty if the image is known to have 'cluster scale' and node.zone. */}}
{{- define "anabranch.scales" -}}
{{- if kindIs "invalid" .Values.scale }}
{{- if or (not .Values.image.tag) (eq (toString .Values.image.tag) (replace "+" "_" .Chart.AppVersion)) }}true{{ end }}
{{- else if .Values.scale }}true{{ end }}
{{- end }}

{{- define "anabranch.config" -}}
{{- $_ := required "set config.kafka.brokers" (join "," .Values.config.kafka.brokers) }}
{{- $join := list }}
{{- range until (int .Values.replicas) }}
{{- $join = append $join (printf "%s-%d.%s:%v" $.Release.Name . (include "anabranch.domain" $) $.Values.ports.peer) }}
{{- end }}
{{- $config := deepCopy .Values.config }}
{{- if .Values.archiveClaim }}
{{- $config = merge $config (dict "archive" (dict "url" (printf "/mnt/archive/%s" .Release.Name))) }}
{{- else if regexMatch "^(/|file:)" (get ($config.archive | default dict) "url") }}
{{- fail "config.archive.url is a folder, which all pods must share: set archiveClaim instead" }}
{{- end }}
{{- /* The data are below the volume's root, which the node's user does not own. */}}
{{- mergeOverwrite $config (dict
  "node" (dict "data" "/var/lib/anabranch/data" "http" (printf ":%v" .Values.ports.http) "peer" (printf ":%v" .Values.ports.peer))
  "cluster" (dict "join" $join)
  "privacy" (dict "pseudonym_key_file" "/etc/anabranch/secrets/people.key")
  "http" (dict "auth" (dict "tokens_file" "/etc/anabranch/secrets/tokens"))) | toYaml }}
{{- end }}

{{/* For the Jobs, and for commands run with 'kubectl exec'. It takes the root and the pods to ask. */}}
{{- define "anabranch.clientEnv" -}}
{{- $root := .root }}
{{- $nodes := list }}
{{- range .pods }}
{{- $nodes = append $nodes (printf "%s://%s.%s:%v" (ternary "https" "http" $root.Values.tls) . (include "anabranch.domain" $root) $root.Values.ports.http) }}
{{- end -}}
- {name: ANABRANCH_ADDR, value: {{ join "," $nodes | quote }}}
- {name: ANABRANCH_TOKEN_FILE, value: /etc/anabranch/secrets/tokens}
{{- if $root.Values.tls }}
- {name: ANABRANCH_CA_FILE, value: /etc/anabranch/secrets/ca.pem}
{{- end }}
{{- end }}

{{- define "anabranch.pod" -}}
enableServiceLinks: false # their variables, ANABRANCH_PORT and others, look like settings
automountServiceAccountToken: false
serviceAccountName: {{ quote .Values.serviceAccountName }}
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
securityContext:
  runAsNonRoot: true
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- end }}

{{/* The fields of the Secret's volume. The mode is 0440. */}}
{{- define "anabranch.secret" -}}
secretName: {{ .Values.secret | default .Release.Name | quote }}, defaultMode: 288
{{- end }}

{{- define "anabranch.container" -}}
image: "{{ required "set image.repository" .Values.image.repository }}:{{ .Values.image.tag | default (replace "+" "_" .Chart.AppVersion) }}"
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}
