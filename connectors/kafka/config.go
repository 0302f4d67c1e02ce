package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Config says how to reach Kafka and under which names to write to it. The
// zero value of a field means its default.
type Config struct {
	// Brokers to ask first, host:port each. Required.
	Brokers []string
	// Cluster is the name of our cluster. It is part of transactional ids and
	// of the progress topic's name. Required for a Sink.
	Cluster string
	// Origin tells the cluster from others of its name, as [connectors.Life] says. It is
	// part of transactional ids and of progress.
	Origin string
	// Incarnation of the cluster. Required for a Sink.
	Incarnation uint64
	// Delivery, ExactlyOnce by default.
	Delivery Delivery
	// Compression of what is written, DefaultCompression by default.
	Compression Compression
	// Group is the consumer group that offsets are committed to for lag
	// dashboards, DefaultGroup by default.
	Group string
	// TransactionTimeout is how long the broker keeps an abandoned transaction open, blocking
	// readers of its partitions, and how long a Send may take. 10 s by default.
	TransactionTimeout time.Duration
	// FetchBytes bounds the compressed size of one fetch response, 8 MiB by default. At most three
	// are held per broker: one returned, two in flight. Four more may wait for paused partitions.
	// A single larger batch is still read.
	FetchBytes int32
	// FetchWait is how long a broker holds a request that finds nothing, 100
	// ms by default. New records end the wait at once; a newly assigned
	// partition waits for it.
	FetchWait time.Duration
	// Outputs are the topics that a Sink re-creates if they are deleted.
	Outputs []Topic
	// Log reports re-created topics and credentials that are not renewed; slog.Default() by default.
	Log *slog.Logger
	// TLS is nil for plain text.
	TLS *TLS
	// SASL is nil for no authentication.
	SASL *SASL

	// Tests override the constants of the same names, and the network.
	failingAfter         time.Duration
	goneAfter            time.Duration
	maxDecompressedBytes int
	dial                 func(ctx context.Context, network, address string) (net.Conn, error)
}

// Delivery is how records reach Kafka.
type Delivery string

const (
	// ExactlyOnce writes records and progress in transactions.
	ExactlyOnce Delivery = "exactly_once"
	// AtLeastOnce uses an idempotent producer without transactions: the
	// lowest latency, and after a change of leader records may come twice.
	AtLeastOnce Delivery = "at_least_once"
)

// SASL mechanisms.
const (
	MechanismPlain       = "PLAIN"
	MechanismScramSHA256 = "SCRAM-SHA-256"
	MechanismScramSHA512 = "SCRAM-SHA-512"
	MechanismOAuthBearer = "OAUTHBEARER"
	MechanismAWSMSKIAM   = "AWS_MSK_IAM"
)

// Defaults of a Config.
const (
	DefaultTransactionTimeout = 10 * time.Second
	// Limit (queues): One Kafka fetch response. A node buffers up to three per broker.
	// Beyond (steps): The remaining records come with later fetches.
	DefaultFetchBytes = 8 << 20
	DefaultFetchWait  = 100 * time.Millisecond
	DefaultGroup      = "anabranch"
)

// TLS names the files of a TLS connection. All are optional: without a CA file
// the system's certificates are trusted, without a certificate none is shown.
type TLS struct {
	CAFile     string
	CertFile   string
	KeyFile    string
	ServerName string // checked instead of the broker's host name

	files tlsFiles
}

// SASL authenticates by user and password, by token or by AWS credentials.
type SASL struct {
	Mechanism    string // one of the Mechanism constants
	User         string
	Password     string
	PasswordFile string // instead of Password; a newline at its end is dropped
	OAuth        *OAuth // required for OAUTHBEARER
	AWS          *AWS   // optional for AWS_MSK_IAM
}

func (s *SASL) needsPassword() bool {
	if s.Mechanism == MechanismOAuthBearer {
		return s.OAuth != nil && s.OAuth.TokenURL != ""
	}
	return s.Mechanism != MechanismAWSMSKIAM
}

// clusterName keeps topic names and transactional ids legal and short.
var clusterName = regexp.MustCompile(`^[a-zA-Z0-9._-]{1,100}$`)

// Validate reports every fault of the configuration at once.
func (c *Config) Validate() error {
	var faults []error
	fault := func(format string, args ...any) { faults = append(faults, fmt.Errorf(format, args...)) }
	if len(c.Brokers) == 0 {
		fault("kafka.brokers is empty")
	}
	if slices.Contains(c.Brokers, "") {
		fault("kafka.brokers has an empty address")
	}
	if c.Cluster != "" && !clusterName.MatchString(c.Cluster) {
		fault("cluster.name %q must be 1 to 100 letters, digits, dots, dashes or underscores", c.Cluster)
	}
	switch c.Delivery {
	case "", ExactlyOnce, AtLeastOnce:
	default:
		fault("kafka.delivery %q is neither %s nor %s", c.Delivery, ExactlyOnce, AtLeastOnce)
	}
	if err := new(Compression).Set(c.Compression.String()); err != nil {
		fault("kafka.compression %w", err)
	}
	if c.TransactionTimeout < 0 || c.TransactionTimeout > 15*time.Minute {
		fault("kafka.transaction_timeout %v is not between 0 and 15m", c.TransactionTimeout)
	}
	if c.FetchBytes < 0 {
		fault("kafka.fetch_bytes %d is negative", c.FetchBytes)
	}
	if c.FetchWait < 0 || c.FetchWait > time.Second {
		fault("kafka.fetch_wait %v is not between 0 and 1s", c.FetchWait)
	}
	if c.TLS != nil && (c.TLS.CertFile == "") != (c.TLS.KeyFile == "") {
		fault("kafka.tls needs both cert_file and key_file, or neither")
	}
	if s := c.SASL; s != nil {
		if known := []string{MechanismPlain, MechanismScramSHA256, MechanismScramSHA512, MechanismOAuthBearer, MechanismAWSMSKIAM}; !slices.Contains(known, s.Mechanism) {
			fault("kafka.sasl.mechanism %q is not one of %s", s.Mechanism, strings.Join(known, ", "))
		}
		if o := s.OAuth; s.Mechanism == MechanismOAuthBearer && (o == nil || (o.TokenFile == "") == (o.TokenURL == "")) {
			fault("kafka.sasl needs either token_file or token_url")
		}
		if s.needsPassword() && s.User == "" {
			fault("kafka.sasl.user is empty")
		}
		if s.needsPassword() && (s.Password == "") == (s.PasswordFile == "") {
			fault("kafka.sasl needs either password or password_file")
		}
	}
	return errors.Join(faults...)
}

// withDefaults returns a copy with defaults filled in.
func (c Config) withDefaults() Config {
	c.Delivery = cmp.Or(c.Delivery, ExactlyOnce)
	c.Compression = cmp.Or(c.Compression, DefaultCompression)
	c.Log = cmp.Or(c.Log, slog.Default())
	c.Group = cmp.Or(c.Group, DefaultGroup)
	c.TransactionTimeout = cmp.Or(c.TransactionTimeout, DefaultTransactionTimeout)
	c.FetchBytes = cmp.Or(c.FetchBytes, DefaultFetchBytes)
	c.FetchWait = cmp.Or(c.FetchWait, DefaultFetchWait)
	c.failingAfter = cmp.Or(c.failingAfter, failingAfter)
	c.goneAfter = cmp.Or(c.goneAfter, goneAfter)
	c.maxDecompressedBytes = cmp.Or(c.maxDecompressedBytes, maxDecompressedBytes)
	return c
}
