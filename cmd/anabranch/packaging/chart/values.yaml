image:
  repository: "" # required: where you have pushed the image
  tag: "" # default: the chart's appVersion
  pullSecrets: [] # [{name: …}]

# The number of nodes. The cluster grows or shrinks to it; 0 only stops the pods.
# With 'kubectl apply', lower it by one at a time, and not below 2 or the replication factor: see docs/operate/kubernetes.md.
replicas: 3
# Whether Jobs add and remove members, and nodes are told their zone. An image without 'cluster scale' can do neither.
# Default: true, unless image.tag differs from the chart's appVersion.
scale: null
# Runs 'cluster init' in a Job. Switch it off once the cluster is formed.
init: true

# An existing Secret with people.key and tokens, mounted at /etc/anabranch/secrets.
# The first token must have all rights, because commands in the pods use it.
# Kafka's passwords and certificates can go there too. Default: the release's name.
secret: ""
# TLS for the API and between nodes. The Secret then needs ca.pem, and POD.pem and POD.key of each pod.
tls: false

# The configuration file. The chart sets node, cluster.join and the paths of the files above.
config:
  cluster:
    name: retail
    # groups: 6 # default 1; fixed when the cluster is formed
    # replication_factor: 3 # nodes that hold each group; default all
  kafka:
    brokers: [] # required
  limits:
    hot_memory: 1GiB
  # archive: # see docs/operate/archive.md
  #   url: s3://backups/retail
  #   s3: {region: eu-west-1, credentials_file: /etc/anabranch/secrets/s3-credentials}

# For an archive in a folder instead of a bucket: an existing claim with ReadWriteMany, which all pods mount.
archiveClaim: ""

# Further variables of the nodes, in Kubernetes' form: [{name: AWS_ENDPOINT_URL_STS, value: …}], [{secretRef: {name: …}}].
env: []
envFrom: []

# A node takes up to 2 × hot_memory + 512 MiB.
resources:
  requests: {cpu: "2", memory: 3Gi}
  limits: {memory: 3Gi}
storage:
  size: 20Gi
  className: "" # default: the cluster's

ports: {http: 8470, peer: 8471}
serviceAccountName: default
podAnnotations: {}
nodeSelector: {}
tolerations: []
