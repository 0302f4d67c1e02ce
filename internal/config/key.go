package config

import (
	"maps"
	"slices"
	"strings"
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
func (c *Config) allKeys(p *optionalSections, topics map[string]string) []key {
	n, cl, k, l := &c.Node, &c.Cluster, &c.Kafka, &c.Limits
	keys := []key{
		{"node.id", textVar(&n.ID, "", CheckName), true},
		{"node.data", textVar(&n.Data, "", nil), true},
		{"node.peer", textVar(&n.Peer, "127.0.0.1:8471", checkPeerAddress), false},
		{"node.advertise", textVar(&n.Advertise, "", checkAddress), false},
		{"node.http", textVar(&n.HTTP, ":8470", checkListenAddress), false},
		{"node.zone", textVar(&n.Zone, "", checkZone), false},

		{"cluster.name", textVar(&cl.Name, "", CheckName), true},
		{"cluster.shards", numberVar(&cl.Shards, 256, 1, maxShards), false},
		{"cluster.groups", numberVar(&cl.Groups, 1, 1, maxGroups), false},
		{"cluster.replication_factor", textVar(&cl.ReplicationFactor, "all", checkFactor), false},
		{"cluster.durability", textVar(&cl.Durability, "disk", oneOf("disk", "memory")), false},
		{"cluster.clock", textVar(&cl.Clock, "wall", oneOf("wall", "replay")), false},
		{"cluster.join", listVar(&cl.Join, checkAddress), false},

		{"kafka.brokers", listVar(&k.Brokers, checkAddress), true},
		{"kafka.delivery", textVar(&k.Delivery, "exactly_once", oneOf("exactly_once", "at_least_once")), false},
		{"kafka.compression", textVar(&k.Compression, "none", oneOf("none", "gzip", "snappy", "lz4", "zstd")), false},
		{"kafka.group", textVar(&k.Group, "anabranch", checkTopicName), false},
		{"kafka.on_gap", textVar(&k.OnGap, "stop", oneOf("stop", "skip")), false},
		{"kafka.lateness", durationVar(&k.Lateness, 10*time.Second, time.Millisecond, 24*time.Hour), false},
		{"kafka.tls.ca_file", textVar(&p.kafkaTLS.CA, "", nil), false},
		{"kafka.tls.cert_file", textVar(&p.kafkaTLS.Cert, "", nil), false},
		{"kafka.tls.key_file", textVar(&p.kafkaTLS.Key, "", nil), false},
		{"kafka.sasl.mechanism", textVar(&p.sasl.Mechanism, "", oneOf("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", "AWS_MSK_IAM")), true},
		{"kafka.sasl.user", textVar(&p.sasl.User, "", nil), false},
		{"kafka.sasl.password_file", textVar(&p.sasl.PasswordFile, "", nil), false},
		{"kafka.sasl.token_file", textVar(&p.sasl.TokenFile, "", nil), false},
		{"kafka.sasl.token_url", textVar(&p.sasl.TokenURL, "", checkURL), false},
		{"kafka.sasl.scope", textVar(&p.sasl.Scope, "", nil), false},
		{"kafka.sasl.extensions", listVar(&p.sasl.Extensions, checkExtension), false},
		{"kafka.sasl.credentials_file", textVar(&p.sasl.CredentialsFile, "", nil), false},

		{"schema_registry.urls", listVar(&c.SchemaRegistry.URLs, checkURL), true},
		{"schema_registry.user", textVar(&c.SchemaRegistry.User, "", nil), false},
		{"schema_registry.password_file", textVar(&c.SchemaRegistry.PasswordFile, "", nil), false},
		{"schema_registry.token_file", textVar(&c.SchemaRegistry.TokenFile, "", nil), false},
		{"schema_registry.tls.ca_file", textVar(&c.SchemaRegistry.TLS.CA, "", nil), false},
		{"schema_registry.tls.cert_file", textVar(&c.SchemaRegistry.TLS.Cert, "", nil), false},
		{"schema_registry.tls.key_file", textVar(&c.SchemaRegistry.TLS.Key, "", nil), false},
	}
	for _, alias := range slices.Sorted(maps.Keys(topics)) {
		keys = append(keys, key{"topics." + alias, entryVar(c.Topics, alias, topics[alias], checkTopicName), false})
	}
	c.Starts = map[string]string{}
	for _, alias := range slices.Sorted(maps.Keys(topics)) { // the node checks their values
		keys = append(keys, key{"start." + alias, entryVar(c.Starts, alias, "", func(string) error { return nil }), false})
	}
	return append(keys,
		key{"http.tls.cert_file", textVar(&p.httpTLS.Cert, "", nil), true},
		key{"http.tls.key_file", textVar(&p.httpTLS.Key, "", nil), true},
		key{"http.auth.tokens_file", textVar(&c.HTTP.TokensFile, "", nil), true},
		key{"http.metrics.tokens_file", textVar(&c.HTTP.MetricsTokensFile, "", nil), true},
		key{"http.hosts", listVar(&c.HTTP.Hosts, checkHostName), false},
		key{"http.audit.topic", textVar(&c.HTTP.AuditTopic, "", checkTopicName), true},
		key{"privacy.pseudonym_key_file", textVar(&c.Privacy.KeyFile, "", nil), false},
		key{"privacy.phone_region", textVar(&c.Privacy.PhoneRegion, "", nil), false},
		key{"peer.tls.ca_file", textVar(&p.peerTLS.CA, "", nil), true},
		key{"peer.tls.cert_file", textVar(&p.peerTLS.Cert, "", nil), true},
		key{"peer.tls.key_file", textVar(&p.peerTLS.Key, "", nil), true},
		key{"limits.record", sizeVar(&l.Record, maxRecord, minRecord, maxRecord), false},
		key{"limits.hot_memory", sizeVar(&l.HotMemory, 2<<30, minHotMemory, maxHotMemory), false},
		key{"limits.index_memory", sizeVar(&l.IndexMemory, 256<<20, 0, maxIndexMemory), false},
		key{"limits.log", sizeVar(&l.Log, 64<<20, minLog, 1<<40), false},
		key{"limits.copy_rate", sizeVar(&l.CopyRate, 32<<20, 1<<20, 1<<40), false},
		key{"limits.request_rate", numberVar(&l.RequestRate, 5000, 1, 1_000_000), false},
		key{"limits.connections", numberVar(&l.Connections, 16384, 1, 1_000_000), false},
		key{"limits.connections_per_host", numberVar(&l.ConnectionsPerHost, 2048, 1, 1_000_000), false},
		key{"limits.live_feeds", numberVar(&l.LiveFeeds, 12288, 1, 1_000_000), false},
		key{"limits.live_feeds_per_host", numberVar(&l.LiveFeedsPerHost, 1024, 1, 1_000_000), false},
		key{"log.level", textVar(&c.Log.Level, "info", oneOf("debug", "info", "warn", "error")), false},
		key{"log.format", textVar(&c.Log.Format, "json", oneOf("json", "text")), false},
	)
}

// findKey returns nil for an unknown path.
func (c *Config) findKey(path string) *key {
	if i := slices.IndexFunc(c.keys, func(k key) bool { return k.path == path }); i >= 0 {
		return &c.keys[i]
	}
	return nil
}

// childNames lists the keys and sections that a section may hold. "" is the top level.
func (c *Config) childNames(section string) (names []string) {
	prefix := section
	if section != "" {
		prefix += "."
	}
	for _, k := range c.keys {
		if rest, ok := strings.CutPrefix(k.path, prefix); ok {
			name, _, _ := strings.Cut(rest, ".")
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

func parentSection(path string) string {
	if i := strings.LastIndexByte(path, '.'); i >= 0 {
		return path[:i]
	}
	return ""
}

// hasSection reports whether a section is in the file, or one of its keys in the
// environment.
func (c *Config) hasSection(section string) bool {
	if _, ok := c.sections[section]; ok {
		return true
	}
	for path := range c.origins {
		if strings.HasPrefix(path, section+".") {
			return true
		}
	}
	return false
}

func envName(path string) string {
	return "ANABRANCH_" + strings.ToUpper(strings.NewReplacer(".", "_", "-", "_").Replace(path))
}

// Keys lists the paths of all settings except topics, for the tests of documentation and
// compatibility.
func Keys() (paths []string) {
	for _, k := range new(Config).allKeys(&optionalSections{}, nil) {
		paths = append(paths, k.path)
	}
	return paths
}

// ListVariables names the environment variables of all settings, given [Options.Topics].
func ListVariables(topics map[string]string) (names []string) {
	c := &Config{Topics: map[string]string{}}
	for _, k := range c.allKeys(&optionalSections{}, topics) {
		names = append(names, envName(k.path))
	}
	return names
}
