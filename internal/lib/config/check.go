package config

import (
	"cmp"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"
)

// checkRequired reports missing keys that have no default.
func (c *Config) checkRequired(f *Faults) {
	for _, k := range c.keys {
		section := parentSection(k.path)
		if _, set := c.origins[k.path]; set || !k.required || !(isRequiredSection(section) || c.hasSection(section)) {
			continue
		}
		f.addFault(c.nearestOrigin(section), "%s is missing", k.path)
	}
}

func isRequiredSection(section string) bool {
	return slices.Contains([]string{"node", "cluster", "kafka"}, section)
}

// nearestOrigin returns the origin of a key or section, or else of what encloses it.
func (c *Config) nearestOrigin(path string) Origin {
	for ; path != ""; path = parentSection(path) {
		if o, ok := c.origins[path]; ok {
			return o
		}
		if o, ok := c.sections[path]; ok {
			return o
		}
	}
	return Origin{File: c.file}
}

// checkCombinations reports values that are valid alone but conflict.
func (c *Config) checkCombinations(f *Faults) {
	c.checkJoin(f)
	c.checkTLS(f)
	c.checkSchemaRegistry(f)
	c.checkTopics(f)
	c.checkArchive(f)
	c.checkTracing(f)
	if c.Cluster.Groups > c.Cluster.Shards {
		f.addFault(c.nearestOrigin("cluster.groups"), "cluster.groups: %d groups can't share %d shards; "+
			"each group needs at least one shard", c.Cluster.Groups, c.Cluster.Shards)
	}
	if c.Cluster.Shards+c.Cluster.Groups > maxShards {
		f.addFault(c.nearestOrigin("cluster.shards"), "cluster.shards: %d shards plus %d groups exceed the limit of %d",
			c.Cluster.Shards, c.Cluster.Groups, maxShards)
	}
	if portsConflict(c.Node.HTTP, c.Node.Peer) {
		f.addFault(c.nearestOrigin("node.http"), "node.http: %s conflicts with node.peer %s; use different ports",
			c.Node.HTTP, c.Node.Peer)
	}
}

func (c *Config) checkJoin(f *Faults) {
	join, reached, key := c.Cluster.Join, c.Node.AdvertisedPeer(), "node.peer"
	if c.Node.Advertise != "" {
		key = "node.advertise"
	}
	if len(join) > 0 && !slices.Contains(join, reached) {
		f.addFault(c.nearestOrigin("cluster.join"),
			"cluster.join: this node's own address, %s %s, is missing from the list", key, reached)
	}
	if host, _, err := net.SplitHostPort(reached); err == nil && isWildcardHost(host) {
		f.addFault(c.nearestOrigin(key), "%s: %s is a wildcard address, which other nodes cannot connect to; "+
			"set node.advertise to a reachable address", key, reached)
	}
	if len(join) > 1 && c.Privacy.KeyFile == "" {
		f.addFault(c.nearestOrigin("privacy.pseudonym_key_file"),
			"privacy.pseudonym_key_file is missing: all %d nodes must have the same key; "+
				"create a key with 'anabranch key create FILE' and copy the file to each node", len(join))
	}
}

func (c *Config) checkTLS(f *Faults) {
	if t := c.Kafka.TLS; t != nil && (t.Cert == "") != (t.Key == "") {
		f.addFault(c.nearestOrigin("kafka.tls"), "kafka.tls: cert_file and key_file must be set together")
	}
}

func (c *Config) checkSchemaRegistry(f *Faults) {
	r, at := c.SchemaRegistry, c.nearestOrigin("schema_registry")
	if (r.User == "") != (r.PasswordFile == "") {
		f.addFault(at, "schema_registry: user and password_file must be set together")
	}
	if r.User != "" && r.TokenFile != "" {
		f.addFault(at, "schema_registry: set user or token_file, not both")
	}
	if (r.TLS.Cert == "") != (r.TLS.Key == "") {
		f.addFault(at, "schema_registry.tls: cert_file and key_file must be set together")
	}
	isPlain := func(url string) bool { return strings.HasPrefix(strings.ToLower(url), "http:") }
	if c.hasSection("schema_registry.tls") && slices.ContainsFunc(r.URLs, isPlain) {
		f.addFault(at, "schema_registry.tls is not used by a URL that begins with http://")
	}
}

func (c *Config) checkTracing(f *Faults) {
	if t := c.Tracing; t.CAFile != "" && strings.HasPrefix(strings.ToLower(t.Endpoint), "http:") {
		f.addFault(c.nearestOrigin("tracing.ca_file"), "tracing.ca_file is not used by an endpoint that begins with http://")
	}
}

func (c *Config) checkTopics(f *Faults) {
	used := map[string]string{}
	for _, k := range c.keys {
		if parentSection(k.path) != "topics" && k.path != "http.audit.topic" || k.value.String() == "" {
			continue
		}
		name := k.value.String()
		if other, taken := used[name]; taken {
			f.addFault(c.nearestOrigin(k.path), "%s: %s is already used by %s", k.path, name, other)
		}
		used[name] = k.path
	}
}

func portsConflict(a, b string) bool {
	hostA, portA, errA := net.SplitHostPort(a)
	hostB, portB, errB := net.SplitHostPort(b)
	if errA != nil || errB != nil || portA != portB || portA == "0" {
		return false
	}
	return hostA == hostB || isWildcardHost(hostA) || isWildcardHost(hostB)
}

func isWildcardHost(host string) bool {
	ip := net.ParseIP(host)
	return host == "" || ip != nil && ip.IsUnspecified()
}

var hostPattern = regexp.MustCompile(`^(\*\.)?[a-zA-Z0-9_][a-zA-Z0-9._-]*$`)

func checkHostName(s string) error {
	if !hostPattern.MatchString(s) {
		return fmt.Errorf("%q is not a host name without a port, such as shop.example.org or *.example.org", s)
	}
	return nil
}

// Origin is where a setting came from: a position in the file or an environment variable.
// The zero Origin means the default.
type Origin struct {
	File         string
	Line, Column int
	Variable     string
}

func (o Origin) String() string {
	switch {
	case o.Variable != "":
		return o.Variable
	case o.Line > 0:
		return fmt.Sprintf("%s:%d:%d", o.File, o.Line, o.Column)
	case o.File != "":
		return o.File
	}
	return "default"
}

// Fault is one error in a configuration.
type Fault struct {
	At   Origin
	Text string
}

func (f Fault) String() string { return f.At.String() + ": " + f.Text }

// Faults lists all errors in a configuration.
type Faults struct {
	File string
	List []Fault
}

// Error implements error: one line per fault, in the order of the file.
func (f *Faults) Error() string {
	if len(f.List) == 1 {
		return f.List[0].String()
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%s has %d errors:", f.File, len(f.List))
	for _, one := range f.List {
		b.WriteString("\n  " + one.String())
	}
	return b.String()
}

func (f *Faults) addFault(at Origin, format string, args ...any) {
	f.List = append(f.List, Fault{at, fmt.Sprintf(format, args...)})
}

// sortByOrigin puts the file's faults first, by position, then those of the environment.
func (f *Faults) sortByOrigin() {
	slices.SortStableFunc(f.List, func(a, b Fault) int {
		return cmp.Or(cmp.Compare(a.At.Variable, b.At.Variable), cmp.Compare(a.At.Line, b.At.Line), cmp.Compare(a.At.Column, b.At.Column))
	})
}
