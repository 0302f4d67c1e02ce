package apachekafka

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"anabranch.dev/internal/lib/authority"
)

// Config configures a cluster. The zero value is one plaintext broker with temporary data.
type Config struct {
	// Brokers is 1, the default, or 3.
	Brokers int
	// Dir keeps data, properties and logs for a later Start with as many brokers. Empty
	// means a temporary directory.
	Dir string
	// Port of the first broker's plain listener; the others' follow it. 0
	// takes free ones.
	Port int
	// Address is the IP address that the brokers listen on, 127.0.0.1 by default.
	Address string
	// Launcher is a prefix for the brokers' command lines, which starts them on the host with Address.
	Launcher []string
	// Secure opens the other listeners too.
	Secure bool
	// JVM are the flags of the Java machine, QuickJVM by default.
	JVM []string
	// Properties override or extend the brokers' settings.
	Properties map[string]string
}

// Version of Apache Kafka that is run.
const Version = "4.2.0"

// Credentials of the only user of the SCRAM listeners.
const (
	User     = "anabranch"
	Password = "secret-of-a-test"
)

// Listener is a way to connect.
type Listener string

const (
	// Plain is without encryption and password. It is always there.
	Plain Listener = "PLAIN"
	// MutualTLS asks for a client certificate of [Cluster.Certificates].
	MutualTLS Listener = "MTLS"
	// Scram asks for User and Password by SCRAM-SHA-512, in plain text.
	Scram Listener = "SCRAM"
	// ScramTLS asks for the same over TLS.
	ScramTLS Listener = "SCRAMTLS"
)

// controller is the listener between the brokers' controllers.
const controller Listener = "CONTROLLER"

// protocols are Kafka's names for what a listener speaks.
var protocols = map[Listener]string{
	Plain: "PLAINTEXT", MutualTLS: "SSL", Scram: "SASL_PLAINTEXT", ScramTLS: "SASL_SSL", controller: "PLAINTEXT",
}

// QuickJVM makes brokers start fast and stay small, for tests.
var QuickJVM = []string{"-Xms128m", "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xshare:auto"}

// ServerJVM is how Kafka's own scripts start a broker, for measurements.
var ServerJVM = []string{"-Xms1g", "-Xmx1g", "-server", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20",
	"-XX:InitiatingHeapOccupancyPercent=35", "-XX:+ExplicitGCInvokesConcurrent"}

// Validate reports every fault of the configuration at once.
func (c *Config) Validate() error {
	var faults []error
	if c.Brokers != 0 && c.Brokers != 1 && c.Brokers != 3 {
		faults = append(faults, fmt.Errorf("%d brokers: it must be 1 or 3", c.Brokers))
	}
	if c.Port < 0 || c.Port > 65535-3 {
		faults = append(faults, fmt.Errorf("port %d is not between 0 and 65532", c.Port))
	}
	return errors.Join(faults...)
}

func (c Config) withDefaults() Config {
	c.Brokers = cmp.Or(c.Brokers, 1)
	c.Address = cmp.Or(c.Address, loopback)
	if c.JVM == nil {
		c.JVM = QuickJVM
	}
	return c
}

func (c *Config) clientListeners() []Listener {
	if c.Secure {
		return []Listener{Plain, MutualTLS, Scram, ScramTLS}
	}
	return []Listener{Plain}
}

// log4jConfig sends warnings and errors to the broker's output.
const log4jConfig = `status = error
appender.console.type = Console
appender.console.name = console
appender.console.layout.type = PatternLayout
appender.console.layout.pattern = %d %p %m (%c)%n
rootLogger.level = warn
rootLogger.appenderRef.console.ref = console
`

// brokerProperties returns Kafka's defaults, adapted to three brokers on a small
// machine: short timeouts to detect a killed broker soon, few threads, small buffers.
func (c *Cluster) brokerProperties(b *broker) map[string]string {
	n := len(c.brokers)
	inSync := (n + 1) / 2
	var listeners, advertised, protocol, voters []string
	for l, port := range b.ports {
		at := fmt.Sprintf("%s://%s", l, b.addrAt(port))
		listeners = append(listeners, at)
		if l != controller {
			advertised = append(advertised, at)
		}
		protocol = append(protocol, fmt.Sprintf("%s:%s", l, protocols[l]))
	}
	for _, peer := range c.brokers {
		voters = append(voters, fmt.Sprintf("%d@%s", peer.id, peer.addrAt(peer.ports[controller])))
	}
	p := map[string]string{
		"process.roles":                            "broker,controller",
		"node.id":                                  strconv.Itoa(b.id),
		"controller.quorum.voters":                 strings.Join(voters, ","),
		"listeners":                                strings.Join(listeners, ","),
		"advertised.listeners":                     strings.Join(advertised, ","),
		"controller.listener.names":                string(controller),
		"inter.broker.listener.name":               string(Plain),
		"listener.security.protocol.map":           strings.Join(protocol, ","),
		"log.dirs":                                 b.data,
		"default.replication.factor":               strconv.Itoa(n),
		"min.insync.replicas":                      strconv.Itoa(inSync),
		"offsets.topic.replication.factor":         strconv.Itoa(n),
		"offsets.topic.num.partitions":             "4",
		"transaction.state.log.replication.factor": strconv.Itoa(n),
		"transaction.state.log.min.isr":            strconv.Itoa(inSync),
		"transaction.state.log.num.partitions":     "4",
		"group.initial.rebalance.delay.ms":         "0",
		"auto.create.topics.enable":                "false",
		"broker.session.timeout.ms":                "3000",
		"broker.heartbeat.interval.ms":             "500",
		"controller.quorum.fetch.timeout.ms":       "1000",
		"controller.quorum.election.timeout.ms":    "500",
		"num.network.threads":                      "2",
		"num.io.threads":                           "4",
		"log.cleaner.dedupe.buffer.size":           "4194304",
	}
	if c.cfg.Secure {
		c.addSecurityProperties(p)
	}
	maps.Copy(p, c.cfg.Properties)
	return p
}

// addSecurityProperties adds TLS and SCRAM. Kafka reads the PEM files as key stores.
func (c *Cluster) addSecurityProperties(p map[string]string) {
	p["ssl.keystore.type"] = "PEM"
	p["ssl.keystore.location"] = c.pathOf(brokerPEM)
	p["ssl.truststore.type"] = "PEM"
	p["ssl.truststore.location"] = c.pathOf(caPEM)
	p["listener.name.mtls.ssl.client.auth"] = "required"
	p["sasl.enabled.mechanisms"] = "SCRAM-SHA-512"
	for _, l := range []Listener{Scram, ScramTLS} {
		p["listener.name."+strings.ToLower(string(l))+".scram-sha-512.sasl.jaas.config"] =
			"org.apache.kafka.common.security.scram.ScramLoginModule required;"
	}
}

// writeProperties writes the file that a broker is started with.
func (c *Cluster) writeProperties(b *broker) error {
	var lines []string
	for name, value := range c.brokerProperties(b) {
		lines = append(lines, name+"="+value+"\n")
	}
	slices.Sort(lines)
	return os.WriteFile(b.config, []byte(strings.Join(lines, "")), 0o644)
}

func (c *Cluster) pathOf(name string) string { return filepath.Join(c.dir, name) }

// Files of a secure cluster.
const (
	caPEM     = "tls/" + authority.CertFile
	brokerPEM = "tls/broker-store.pem" // key and certificate in one, as Kafka wants them
	clientPEM = "tls/client.pem"
	clientKey = "tls/client.key"
)

// writeCertificates makes an authority, one certificate for all brokers and one
// for clients. A directory that is kept keeps them too.
func (c *Cluster) writeCertificates() error {
	if err := os.MkdirAll(c.pathOf("tls"), 0o700); err != nil {
		return err
	}
	ca, err := authority.Open(c.pathOf("tls"), "throw-away authority")
	if err != nil {
		return err
	}
	for _, name := range []string{"broker", "client"} {
		holder := authority.Node{Name: name, URI: &url.URL{Scheme: "kafka", Host: name}}
		if _, _, err := ca.IssueCertificate(holder, 365*24*time.Hour, true); err != nil {
			return err
		}
	}
	key, keyErr := os.ReadFile(c.pathOf("tls/broker.key"))
	cert, certErr := os.ReadFile(c.pathOf("tls/broker.pem"))
	return errors.Join(keyErr, certErr, os.WriteFile(c.pathOf(brokerPEM), append(key, cert...), 0o600))
}
