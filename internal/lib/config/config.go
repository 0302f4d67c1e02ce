package config

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
	"time"
)

// Config holds the effective settings of a node. [Load] returns only valid ones.
type Config struct {
	Node    Node
	Cluster Cluster
	Kafka   Kafka
	Topics  map[string]string // alias → Kafka's name, of all topics
	Starts  map[string]string // alias → where an input begins, or ""
	HTTP    HTTP
	Privacy Privacy
	Peer    Peer
	Archive Archive
	Tracing Tracing
	Limits  Limits
	Log     Log

	SchemaRegistry SchemaRegistry

	keys     []key
	origins  map[string]Origin // by path, of the keys that were set
	sections map[string]Origin // by path, of the sections that were given
	file     string
}

// Node configures this process.
type Node struct {
	ID        string
	Data      string // directory
	Peer      string // host:port, listened on
	Advertise string // host:port, told to the other nodes; "": Peer
	HTTP      string // host:port, listened on
	Zone      string
}

// AdvertisedPeer is where the other nodes reach this one.
func (n Node) AdvertisedPeer() string { return cmp.Or(n.Advertise, n.Peer) }

// Cluster must be the same on all nodes, except for Durability.
type Cluster struct {
	Name              string
	Shards, Groups    int
	OrderGroup        string
	ReplicationFactor string // a number, or "all"
	HealAfter         time.Duration
	Durability        string
	Clock             string
	Join              []string // peer addresses of all nodes; empty: a cluster of one
}

// Factor returns on how many nodes each group lives, or 0 for all.
func (c Cluster) Factor() int {
	n, _ := strconv.Atoi(c.ReplicationFactor) // checked: else it is "all"
	return n
}

// Kafka configures the connection to the brokers.
type Kafka struct {
	Brokers     []string
	Delivery    string
	Compression string
	Group       string
	OnGap       string
	Lateness    time.Duration
	TLS         *Files // nil: plain text
	SASL        *SASL  // nil: none

	ResendWindow time.Duration
}

// SASL authenticates at the brokers.
type SASL struct {
	Mechanism, User, PasswordFile string

	TokenFile, TokenURL, Scope string   // of OAUTHBEARER
	Extensions                 []string // of OAUTHBEARER, NAME=VALUE each
	CredentialsFile            string   // of AWS_MSK_IAM
}

// SchemaRegistry configures the connection to a schema registry.
type SchemaRegistry struct {
	URLs                          []string // empty: there is none
	User, PasswordFile, TokenFile string
	TLS                           Files
}

// Files are the PEM files of a TLS connection.
type Files struct{ CA, Cert, Key string }

// HTTP configures the API.
type HTTP struct {
	TLS               *Files   // without CA; nil: plain text
	TokensFile        string   // "": no static tokens
	OIDC              *OIDC    // nil: nobody signs in; without TokensFile too, no token is required
	MetricsTokensFile string   // "": /metrics is open
	AuditTopic        string   // "": reads of customers are not recorded
	Hosts             []string // further host names that a node without tokens answers to
}

// Privacy configures pseudonyms.
type Privacy struct {
	KeyFile     string
	PhoneRegion string // "": numbers without a country code are kept as typed

	RecipientTypes []string
}

// Peer configures the traffic between nodes.
type Peer struct {
	TLS *Files // nil: plain text
}

// Tracing configures the export of spans.
type Tracing struct {
	Endpoint          string // "": no spans are exported
	TokenFile, CAFile string
}

// Limits of this node.
type Limits struct {
	Record      int64 // bytes of an incoming record
	HotMemory   int64 // bytes of rows
	IndexMemory int64 // bytes of the index of lists; 0: there is none
	Log         int64 // bytes of log after which a group takes a snapshot
	CopyRate    int64 // bytes a second at which a moving replica is copied
	RequestRate int   // API requests per second

	Connections, ConnectionsPerHost int // open to the API
	LiveFeeds, LiveFeedsPerHost     int
}

// Log configures the process's log.
type Log struct{ Level, Format string }

// Options of Load.
type Options struct {
	// Topics maps the aliases allowed under topics to their default names.
	Topics map[string]string
	// Environment looks a variable up. Default: os.LookupEnv.
	Environment func(name string) (string, bool)
}

// Load reads a configuration file. If it is invalid, the error is a [*Faults].
func Load(path string, o Options) (*Config, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("configuration: %w", err)
	}
	return Parse(path, text, o)
}

// Parse is Load for text in memory. path only names it in faults.
func Parse(path string, text []byte, o Options) (*Config, error) {
	if o.Environment == nil {
		o.Environment = os.LookupEnv
	}
	c := &Config{Topics: map[string]string{}, file: path, origins: map[string]Origin{}, sections: map[string]Origin{}}
	parts := &optionalSections{}
	c.keys = c.allKeys(parts, o.Topics)
	f := &Faults{File: path}
	if !c.readFile(text, f) {
		return nil, f
	}
	c.readEnvironment(o.Environment, f)
	c.attachSections(parts)
	c.checkRequired(f)
	c.checkSASL(f)
	if len(f.List) == 0 {
		// Only valid values can be compared with each other.
		c.checkCombinations(f)
	}
	if len(f.List) > 0 {
		f.sortByOrigin()
		return nil, f
	}
	return c, nil
}

// optionalSections receives the values of sections that may be absent.
type optionalSections struct {
	kafkaTLS, httpTLS, peerTLS Files
	sasl                       SASL
	oidc                       OIDC
}

// attachSections sets the optional sections that are present.
func (c *Config) attachSections(p *optionalSections) {
	if c.hasSection("kafka.tls") {
		c.Kafka.TLS = &p.kafkaTLS
	}
	if c.hasSection("kafka.sasl") {
		c.Kafka.SASL = &p.sasl
	}
	if c.hasSection("http.tls") {
		c.HTTP.TLS = &p.httpTLS
	}
	if c.hasSection("http.oidc") {
		c.HTTP.OIDC = &p.oidc
	}
	if c.hasSection("peer.tls") {
		c.Peer.TLS = &p.peerTLS
	}
}
