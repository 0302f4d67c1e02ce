node: {id: n1, data: /var/lib/anabranch, peer: "127.0.0.1:8471"}
cluster:
  name: retail
  join: ["127.0.0.1:8471", "127.0.0.2:8471", "127.0.0.3:8471"]
kafka: {brokers: ["127.0.0.1:9092"]}
privacy: {pseudonym_key_file: /etc/anabranch/people.key}
