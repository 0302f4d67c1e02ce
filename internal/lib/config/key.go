package config

import (
	"maps"
	"slices"
	"time"
)

// key is one setting, named by its dotted path.
type key struct {
	path     string
	value    value
	required bool // must be set, if its section is there
}

// Limits of what can be set.
const (
	maxGroups    = 64
	maxShards    = 1 << 16
	maxRecord    = 1 << 20
	minRecord    = 1 << 10
	minHotMemory = 1 << 20
	maxHotMemory = 1 << 50
	// maxIndexMemory keeps the offsets within a shard below 32 bits, even if there is only one.
	maxIndexMemory = 4 << 30
	minLog         = 1 << 20
)

// allKeys binds every setting to its field and stores the defaults. Print uses this order.
// The comment above a key is its meaning in the manual, which 'go generate ./docs' writes.
func (c *Config) allKeys(p *optionalSections, topics map[string]string) []key {
	return slices.Concat(c.bindClusterKeys(), c.bindKafkaKeys(p), c.bindRegistryKeys(), c.bindTopicKeys(topics),
		c.bindAPIKeys(p), bindOIDCKeys(&p.oidc), c.bindSecurityKeys(p), bindArchiveKeys(&c.Archive),
		bindTracingKeys(&c.Tracing), c.bindProcessKeys())
}

func (c *Config) bindClusterKeys() []key {
	n, cl := &c.Node, &c.Cluster
	return []key{
		// The node's unique, permanent name.
		{"node.id", textVar(&n.ID, "", CheckName), true},
		// The data directory, for one process at a time. See docs/reference/data-directory.md.
		{"node.data", textVar(&n.Data, "", nil), true},
		// The listen address for other nodes; all interfaces if it has no host.
		{"node.peer", textVar(&n.Peer, "127.0.0.1:8471", checkPeerAddress), false},
		// The address that other nodes dial, if it is not `node.peer`. See docs/operate/cluster.md#behind-a-nat-or-proxy.
		{"node.advertise", textVar(&n.Advertise, "", checkAddress), false},
		// The listen address of the API; all interfaces if it has no host.
		{"node.http", textVar(&n.HTTP, ":8470", checkListenAddress), false},
		// The node's failure domain, such as a rack or a data centre. See docs/operate/growing.md.
		{"node.zone", textVar(&n.Zone, "", checkZone), false},
		// The cluster's name, which is part of transactional ids and of the progress topic. See
		// docs/operate/kafka.md#topics.
		{"cluster.name", textVar(&cl.Name, "", CheckName), true},
		// Partitions of the key space; cannot be changed. A new cluster reserves an eighth for orders and stock. See
		// docs/internals/architecture.md#shards.
		{"cluster.shards", numberVar(&cl.Shards, 256, 1, maxShards), false},
		// Raft groups, each with its own shards and leader. Leaders spread over the nodes. Use one until the data or the
		// load outgrow a machine, then regroup. See docs/operate/regrouping.md.
		{"cluster.groups", numberVar(&cl.Groups, 1, 1, maxGroups), false},
		// Whether a new cluster of several groups gives group 0 only orders and stock. It must be the same on all
		// nodes, and changes nothing in an existing cluster. See docs/operate/growing.md#dedicate-a-group-to-orders.
		{"cluster.order_group", textVar(&cl.OrderGroup, "shared", oneOf("shared", "dedicated")), false},
		// Replicas per group: a number, or `all`. It must be the same on all nodes. See docs/operate/growing.md.
		{"cluster.replication_factor", textVar(&cl.ReplicationFactor, "all", checkFactor), false},
		// With a replication factor: how long a node may be unreachable before its replicas are rebuilt on other nodes.
		// See docs/operate/growing.md#healing.
		{"cluster.heal_after", durationVar(&cl.HealAfter, 5*time.Minute, time.Second, 365*24*time.Hour), false},
		// Whether a log entry is synced to disk before it is acknowledged. It must be the same on all nodes. See
		// docs/operate/cluster.md#durability.
		{"cluster.durability", textVar(&cl.Durability, "disk", oneOf("disk", "memory")), false},
		// Whether log time follows the wall clock or the events' times; cannot be changed. See docs/guides/replay.md.
		{"cluster.clock", textVar(&cl.Clock, "wall", oneOf("wall", "replay")), false},
		// The advertised addresses of all nodes, including this node. `cluster init` and a restore need the same list
		// on all nodes. If unset, the node is a single-node cluster.
		{"cluster.join", listVar(&cl.Join, checkAddress), false},
	}
}

func (c *Config) bindKafkaKeys(p *optionalSections) []key {
	k := &c.Kafka
	return []key{
		// The bootstrap brokers.
		{"kafka.brokers", listVar(&k.Brokers, checkAddress), true},
		// The delivery guarantee for output records. See docs/operate/cluster.md#delivery.
		{"kafka.delivery", textVar(&k.Delivery, "exactly_once", oneOf("exactly_once", "at_least_once")), false},
		// How output records are compressed. See docs/operate/kafka.md#compression.
		{"kafka.compression", textVar(&k.Compression, "none", oneOf("none", "gzip", "snappy", "lz4", "zstd")), false},
		// The consumer group that offsets are committed to, for lag dashboards.
		{"kafka.group", textVar(&k.Group, "anabranch", checkTopicName), false},
		// What to do when Kafka has lost unread records. See docs/operate/on-call.md#gaps.
		{"kafka.on_gap", textVar(&k.OnGap, "stop", oneOf("stop", "skip")), false},
		// How long copies of delivered output records are kept, so that a standby Kafka can be given those that its
		// mirror lacks. Set it above the mirror's longest lag. Not used under the replay clock. See
		// docs/operate/kafka-failover.md#the-resend-window.
		{"kafka.resend_window", durationVar(&k.ResendWindow, 0, 0, 6*time.Hour), false},
		// How long windows and store visits wait for out-of-order events, in event time. Later events can be rejected
		// as `late`. Not used under the replay clock.
		{"kafka.lateness", durationVar(&k.Lateness, 10*time.Second, time.Millisecond, 24*time.Hour), false},
		// The CAs that sign the brokers' certificates. Without `kafka.tls` the connection is plain text, and `tls: {}`
		// enables TLS with the system's CAs. The files are read for each connection.
		{"kafka.tls.ca_file", textVar(&p.kafkaTLS.CA, "", nil), false},
		// The node's client certificate, for mTLS.
		{"kafka.tls.cert_file", textVar(&p.kafkaTLS.Cert, "", nil), false},
		// The private key; required with `cert_file`.
		{"kafka.tls.key_file", textVar(&p.kafkaTLS.Key, "", nil), false},
		// The authentication mechanism. Without `kafka.sasl`, SASL is off. See docs/operate/kafka.md#authentication.
		{"kafka.sasl.mechanism", textVar(&p.sasl.Mechanism, "", oneOf("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", "AWS_MSK_IAM")), true},
		// The user for `PLAIN` and SCRAM, or the client id for `token_url`.
		{"kafka.sasl.user", textVar(&p.sasl.User, "", nil), false},
		// A file with the password of `user`, or the OAuth client secret.
		{"kafka.sasl.password_file", textVar(&p.sasl.PasswordFile, "", nil), false},
		// For `OAUTHBEARER`: a file with the token.
		{"kafka.sasl.token_file", textVar(&p.sasl.TokenFile, "", nil), false},
		// For `OAUTHBEARER`, instead of `token_file`: where the node fetches tokens.
		{"kafka.sasl.token_url", textVar(&p.sasl.TokenURL, "", checkURL), false},
		// The scope requested from `token_url`.
		{"kafka.sasl.scope", textVar(&p.sasl.Scope, "", nil), false},
		// For `OAUTHBEARER`: SASL extensions, each as `NAME=VALUE`.
		{"kafka.sasl.extensions", listVar(&p.sasl.Extensions, checkExtension), false},
		// For `AWS_MSK_IAM`: a file with the AWS credentials.
		{"kafka.sasl.credentials_file", textVar(&p.sasl.CredentialsFile, "", nil), false},
	}
}

func (c *Config) bindRegistryKeys() []key {
	return []key{
		// The URLs of one schema registry, which are queried in parallel. All nodes must use the same registry. See
		// docs/guides/schema-registry.md.
		{"schema_registry.urls", listVar(&c.SchemaRegistry.URLs, checkURL), true},
		// The user or API key for basic authentication.
		{"schema_registry.user", textVar(&c.SchemaRegistry.User, "", nil), false},
		// A file with the password of `user`, read for each fetch.
		{"schema_registry.password_file", textVar(&c.SchemaRegistry.PasswordFile, "", nil), false},
		// A file with a bearer token instead of a user, read for each fetch.
		{"schema_registry.token_file", textVar(&c.SchemaRegistry.TokenFile, "", nil), false},
		// For `https` URLs: the CAs to trust instead of the system's. The files are read for each fetch.
		{"schema_registry.tls.ca_file", textVar(&c.SchemaRegistry.TLS.CA, "", nil), false},
		// The node's client certificate, for mTLS.
		{"schema_registry.tls.cert_file", textVar(&c.SchemaRegistry.TLS.Cert, "", nil), false},
		// The private key; required with `cert_file`.
		{"schema_registry.tls.key_file", textVar(&c.SchemaRegistry.TLS.Key, "", nil), false},
	}
}

func (c *Config) bindTopicKeys(topics map[string]string) (keys []key) {
	for _, alias := range slices.Sorted(maps.Keys(topics)) {
		// The Kafka topic name for an alias. For the aliases and their defaults, see docs/reference/topics.md.
		keys = append(keys, key{"topics." + alias, entryVar(c.Topics, alias, topics[alias], checkTopicName), false})
	}
	c.Starts = map[string]string{}
	for _, alias := range slices.Sorted(maps.Keys(topics)) { // the node checks their values
		// Where to start reading the input topic: `earliest` (the default), a time, or offsets by partition. It must be
		// the same on all nodes. See docs/guides/existing-topics.md#where-reading-starts.
		keys = append(keys, key{"start." + alias, entryVar(c.Starts, alias, "", func(string) error { return nil }), false})
	}
	return keys
}

func (c *Config) bindAPIKeys(p *optionalSections) []key {
	return []key{
		// The API's certificate, reloaded when it changes. Without `http.tls` the API is plain text.
		{"http.tls.cert_file", textVar(&p.httpTLS.Cert, "", nil), true},
		// The private key of `cert_file`.
		{"http.tls.key_file", textVar(&p.httpTLS.Key, "", nil), true},
		// A file with the API's tokens, reloaded when it changes. If neither this key nor `http.oidc` is set, there is
		// no authentication. See docs/operate/security.md#tokens.
		{"http.auth.tokens_file", textVar(&c.HTTP.TokensFile, "", nil), true},
		// A file with tokens for `/metrics` only; API tokens work there too. If unset, `/metrics` needs no token.
		{"http.metrics.tokens_file", textVar(&c.HTTP.MetricsTokensFile, "", nil), true},
		// Additional `Host` names that a node without tokens accepts, such as `shop.example.org` or `"*.example.org"`.
		// See docs/operate/security.md#host-names.
		{"http.hosts", listVar(&c.HTTP.Hosts, checkHostName), false},
		// The topic that logs reads of customer data. If unset, reads are not audited. See
		// docs/operate/security.md#audit.
		{"http.audit.topic", textVar(&c.HTTP.AuditTopic, "", checkTopicName), true},
	}
}

func bindOIDCKeys(o *OIDC) []key {
	return []key{
		// The SSO provider's URL, exactly as in its tokens' `iss` claim. See docs/operate/sign-in.md.
		{"http.oidc.issuer", textVar(&o.Issuer, "", checkURL), true},
		// The CAs that sign the provider's certificate, instead of the system's.
		{"http.oidc.ca_file", textVar(&o.CAFile, "", nil), false},
		// The console's client id at the provider.
		{"http.oidc.client_id", textVar(&o.ClientID, "", nil), true},
		// A file with the client secret, if any.
		{"http.oidc.client_secret_file", textVar(&o.ClientSecretFile, "", nil), false},
		// Accepted `aud` values besides `client_id`.
		{"http.oidc.audiences", listVar(&o.Audiences, leaveUnchecked), false},
		// The scopes that the console requests besides `openid`. Default: `profile` and `email`.
		{"http.oidc.scopes", listVar(&o.Scopes, leaveUnchecked), false},
		// The claim that identifies a user in the audit log. If unset or missing from a token, the first available of
		// `preferred_username`, `upn`, `email`, `name` and `sub` is used.
		{"http.oidc.name_claim", textVar(&o.NameClaim, "", nil), false},
		// The claim with the user's employee id, like `staff` in the tokens file. A claim with several values is
		// ignored.
		{"http.oidc.staff_claim", textVar(&o.StaffClaim, "", nil), false},
		// Claims that grant the role `stock`, each as `CLAIM=VALUE`. See docs/operate/sign-in.md#map-claims-to-permissions.
		{"http.oidc.roles.stock", listVar(&o.Roles.Stock, leaveUnchecked), false},
		// Claims that grant the role `orders`.
		{"http.oidc.roles.orders", listVar(&o.Roles.Orders, leaveUnchecked), false},
		// Claims that grant the role `customers`.
		{"http.oidc.roles.customers", listVar(&o.Roles.Customers, leaveUnchecked), false},
		// Claims that grant the role `act`.
		{"http.oidc.roles.act", listVar(&o.Roles.Act, leaveUnchecked), false},
		// Claims that grant the role `operate`.
		{"http.oidc.roles.operate", listVar(&o.Roles.Operate, leaveUnchecked), false},
		// Claims that grant the store associate role, `guide`.
		{"http.oidc.roles.guide", listVar(&o.Roles.Guide, leaveUnchecked), false},
		// Claims that grant the role `marketer`.
		{"http.oidc.roles.marketer", listVar(&o.Roles.Marketer, leaveUnchecked), false},
		// Claims that grant the role `agent`.
		{"http.oidc.roles.agent", listVar(&o.Roles.Agent, leaveUnchecked), false},
		// Claims that grant the role `supervisor`.
		{"http.oidc.roles.supervisor", listVar(&o.Roles.Supervisor, leaveUnchecked), false},
		// Claims that grant access to a location, each as `CLAIM=PREFIX*` or `CLAIM=VALUE -> LOCATION`. With
		// `groups=/stores/*`, the value `/stores/harbour` grants the location `harbour`.
		{"http.oidc.locations", listVar(&o.Locations, leaveUnchecked), false},
		// Claims that grant access to all locations, each as `CLAIM=VALUE`.
		{"http.oidc.all_locations", listVar(&o.AllLocations, leaveUnchecked), false},
		// Claims that grant access to a brand, each as `CLAIM=PREFIX*` or `CLAIM=VALUE -> BRAND`. If neither this key
		// nor `all_brands` is set, every user can access all brands.
		{"http.oidc.brands", listVar(&o.Brands, leaveUnchecked), false},
		// Claims that grant access to all brands, each as `CLAIM=VALUE`.
		{"http.oidc.all_brands", listVar(&o.AllBrands, leaveUnchecked), false},
	}
}

func (c *Config) bindSecurityKeys(p *optionalSections) []key {
	return []key{
		// A file with the pseudonym key. It is required with more than one node; a single node otherwise keeps its key
		// in the data directory. The key can be changed: see docs/operate/privacy.md#change-the-pseudonym-key.
		{"privacy.pseudonym_key_file", textVar(&c.Privacy.KeyFile, "", nil), false},
		// The country of phone numbers without a country code, such as `CN`. It must be the same on all nodes. See
		// docs/operate/privacy.md#set-a-phone-region.
		{"privacy.phone_region", textVar(&c.Privacy.PhoneRegion, "", nil), false},
		// The identifier types, such as `account`, whose values are stored encrypted and appear in Kafka records
		// and on customer cards. Give all nodes the same list. See docs/reference/features/recipients.md.
		{"privacy.recipient_types", listVar(&c.Privacy.RecipientTypes, CheckIdentifierType), false},
		// The CA that signs the nodes' mTLS certificates. Without `peer.tls`, traffic between nodes is plain text. The
		// files are reloaded when they change. See docs/operate/security.md#certificates-between-nodes.
		{"peer.tls.ca_file", textVar(&p.peerTLS.CA, "", nil), true},
		// This node's certificate.
		{"peer.tls.cert_file", textVar(&p.peerTLS.Cert, "", nil), true},
		// The private key of `cert_file`.
		{"peer.tls.key_file", textVar(&p.peerTLS.Key, "", nil), true},
	}
}

func bindArchiveKeys(a *Archive) []key {
	return []key{
		// Where the cluster uploads its snapshots and logs: `s3://BUCKET/PREFIX`, or the absolute path of a directory
		// that all nodes share. If unset, archiving is off. See docs/operate/archive.md.
		{"archive.url", textVar(&a.URL, "", checkArchiveURL), true},
		// How many days back a restore can go. It must be the same on all nodes.
		{"archive.retention_days", numberVar(&a.RetentionDays, 7, 1, 3650), false},
		// The time between snapshots. A restore replays up to that much log. It must be the same on all nodes.
		{"archive.snapshot_every", durationVar(&a.SnapshotEvery, 6*time.Hour, time.Second, 7*24*time.Hour), false},
		// How much log this node buffers, across its groups, while the object store is unreachable. See
		// docs/operate/archive.md#the-spool.
		{"archive.spool", sizeVar(&a.Spool, 4<<30, minLog, 1<<40), false},
		// Public keys from `anabranch key create-identity`. Any matching secret key can decrypt the archive. If unset,
		// the archive is not encrypted. All nodes need the same list.
		{"archive.recipients", listVar(&a.Recipients, checkRecipient), false},
		// The URL of the S3 server, or of a specific Amazon endpoint. Without it, nodes use Amazon's dual-stack endpoints.
		{"archive.s3.endpoint", textVar(&a.S3.Endpoint, "", checkURL), false},
		// Whether the bucket's name goes into the host name (`virtual`) or into the `path`. Without it, nodes use the
		// host name for Amazon, Google and Alibaba, and the path for other servers.
		{"archive.s3.addressing", textVar(&a.S3.Addressing, "", oneOf("virtual", "path")), false},
		// The bucket's region.
		{"archive.s3.region", textVar(&a.S3.Region, "", nil), false},
		// The CAs that sign the server's certificate, instead of the system's.
		{"archive.s3.ca_file", textVar(&a.S3.CAFile, "", nil), false},
		// Whether the node authenticates with access keys, or with the role of its pod or machine.
		{"archive.s3.login", textVar(&a.S3.Login, "keys", oneOf("keys", "role")), false},
		// A file with the access keys, in AWS's format. If unset, the keys come from `AWS_ACCESS_KEY_ID` and
		// `AWS_SECRET_ACCESS_KEY`.
		{"archive.s3.credentials_file", textVar(&a.S3.CredentialsFile, "", nil), false},
		// The server-side encryption that each upload requests: `AES256` (SSE-S3) or `aws:kms` (SSE-KMS). Without it, the
		// bucket's default applies.
		{"archive.s3.server_side_encryption", textVar(&a.S3.Encryption, "", oneOf("AES256", "aws:kms")), false},
		// The id, alias or ARN of the key for `aws:kms`. Without it, Amazon S3 uses its managed key `aws/s3`.
		{"archive.s3.kms_key_id", textVar(&a.S3.KMSKeyID, "", nil), false},
	}
}

func bindTracingKeys(t *Tracing) []key {
	return []key{
		// The OTLP/HTTP URL of an OpenTelemetry collector, such as `http://collector:4318`. A URL without a path gets
		// `/v1/traces`. If unset, no spans are exported. See docs/operate/tracing.md.
		{"tracing.endpoint", textVar(&t.Endpoint, "", checkURL), true},
		// A file with a bearer token for the collector, read for each request.
		{"tracing.token_file", textVar(&t.TokenFile, "", nil), false},
		// The CAs that sign the collector's certificate, instead of the system's. The file is read at start.
		{"tracing.ca_file", textVar(&t.CAFile, "", nil), false},
	}
}

func (c *Config) bindProcessKeys() []key {
	l := &c.Limits
	return []key{
		// A larger Kafka record becomes a dead letter, and a larger request body gets 413. Tag reads have a higher
		// limit: see docs/reference/features/rfid.md#send-reads.
		{"limits.record", sizeVar(&l.Record, maxRecord, minRecord, maxRecord), false},
		// Memory for caching the state of all groups; decoded rows use at most half. The process needs about twice this
		// setting: see docs/reference/resources.md.
		{"limits.hot_memory", sizeVar(&l.HotMemory, 2<<30, minHotMemory, maxHotMemory), false},
		// Memory for the index behind the list endpoints. `0B` disables lists on this node. See
		// docs/reference/features/lists.md#the-index.
		{"limits.index_memory", sizeVar(&l.IndexMemory, 256<<20, 0, maxIndexMemory), false},
		// How much a group's log grows before the next snapshot. After a snapshot, the group keeps twice this amount of
		// log, but at most 50,000 entries, so that followers can catch up without the snapshot. While a snapshot is
		// being sent, the log may grow by the snapshot's size as well.
		{"limits.log", sizeVar(&l.Log, 64<<20, minLog, 1<<40), false},
		// Bytes per second at which this node sends a snapshot when a replica moves. See
		// docs/operate/growing.md#how-replicas-move.
		{"limits.copy_rate", sizeVar(&l.CopyRate, 32<<20, 1<<20, 1<<40), false},
		// API requests per second; the excess gets 429. Exempt are `/v1/cluster`, `/v1/groups`, `/v1/shards`, `/v1/live`
		// and paths outside `/v1`.
		{"limits.request_rate", numberVar(&l.RequestRate, 5000, 1, 1_000_000), false},
		// The maximum number of API connections. Excess connections are closed and logged. If the value exceeds half
		// the open-file limit, all connection and live feed limits are scaled down.
		{"limits.connections", numberVar(&l.Connections, 16384, 1, 1_000_000), false},
		// The maximum number of API connections from one IP address. All clients behind a proxy count as one host.
		{"limits.connections_per_host", numberVar(&l.ConnectionsPerHost, 2048, 1, 1_000_000), false},
		// The maximum number of clients of `/v1/live`; further clients get 429.
		{"limits.live_feeds", numberVar(&l.LiveFeeds, 12288, 1, 1_000_000), false},
		// The maximum number of clients of `/v1/live` from one IP address.
		{"limits.live_feeds_per_host", numberVar(&l.LiveFeedsPerHost, 1024, 1, 1_000_000), false},
		// The minimum severity that is logged.
		{"log.level", textVar(&c.Log.Level, "info", oneOf("debug", "info", "warn", "error")), false},
		// The format of the log, which goes to standard error.
		{"log.format", textVar(&c.Log.Format, "json", oneOf("json", "text")), false},
	}
}
