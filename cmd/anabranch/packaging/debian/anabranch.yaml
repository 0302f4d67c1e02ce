# One node, reachable from this machine only. For all keys and for a cluster, see
# /usr/share/doc/anabranch/operating.md. The first start fixes node.id and cluster.name.
node:
  id: n1
  data: /var/lib/anabranch
  http: 127.0.0.1:8470
  peer: 127.0.0.1:8471
cluster:
  name: retail
kafka:
  brokers: ["127.0.0.1:9092"]
