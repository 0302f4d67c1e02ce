package config

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/topology"
)

// Validate reports every fault at once.
func (c Config) Validate() error {
	var faults []error
	fault := func(format string, args ...any) { faults = append(faults, fmt.Errorf(format, args...)) }
	oneOf := func(name, value string, allowed ...string) {
		if !slices.Contains(allowed, value) {
			fault("%s is %q; want %s", name, value, strings.Join(allowed, " or "))
		}
	}
	if !validName(c.ID) {
		fault("node id is %q; want 1 to 64 letters, digits, dots, dashes or underscores", c.ID)
	}
	if !validName(c.Cluster) {
		fault("cluster name is %q; want 1 to 64 letters, digits, dots, dashes or underscores", c.Cluster)
	}
	if c.Dir == "" {
		fault("data directory is not set")
	}
	if c.MaxLevel > core.Level {
		fault("highest feature level is %d; this build supports only up to %d", c.MaxLevel, core.Level)
	}
	if c.Groups < 1 || c.Groups > 64 {
		fault("groups is %d; want 1 to 64", c.Groups)
	}
	if c.Shards < 1 || c.Shards+c.Groups > 1<<16 {
		fault("shards is %d; want 1 to %d", c.Shards, 1<<16-c.Groups)
	}
	if c.ReplicationFactor < 0 {
		fault("replication factor is %d; want 1 or more, or 0 for all nodes", c.ReplicationFactor)
	}
	if c.Zone != "" && !validName(c.Zone) {
		fault("zone is %q; want 1 to 64 letters, digits, dots, dashes or underscores", c.Zone)
	}
	if c.HealAfter < time.Second {
		fault("time before healing is %v; want a second or more", c.HealAfter)
	}
	if c.CopyRate < 1 {
		fault("copy rate is %d bytes a second; want 1 or more", c.CopyRate)
	}
	faults = append(faults, c.validateJoin()...)
	oneOf("durability", c.Durability, DurabilityDisk, DurabilityMemory)
	oneOf("clock", c.Clock, ClockWall, ClockReplay)
	oneOf("delivery", c.Delivery, ExactlyOnce, AtLeastOnce)
	oneOf("on_gap", c.OnGap, GapStop, GapSkip)
	if c.ResendWindow < 0 {
		fault("resend_window is %v; want 0 or more", c.ResendWindow)
	}
	if c.Lateness < 0 {
		fault("lateness is %v; want 0 or more", c.Lateness)
	}
	if c.HotMemory < 1<<20 {
		fault("hot memory is %d bytes; want 1 MiB or more", c.HotMemory)
	}
	if c.MaxOutboxBytes < 1<<20 {
		fault("outbox limit is %d bytes; want 1 MiB or more", c.MaxOutboxBytes)
	}
	if c.SnapshotBytes < 1<<20 {
		fault("log before a snapshot is %d bytes; want 1 MiB or more", c.SnapshotBytes)
	}
	if c.MaxRequests < 1 {
		fault("request limit is %d; want 1 or more", c.MaxRequests)
	}
	faults = append(faults, c.validateParts()...)
	return errors.Join(faults...)
}

func (c Config) validateJoin() (faults []error) {
	if _, _, err := net.SplitHostPort(c.Advertise); err != nil && c.Advertise != "" {
		faults = append(faults, fmt.Errorf("node.advertise is %q; want host:port", c.Advertise))
	}
	seen := map[string]bool{}
	for _, address := range c.Join {
		if _, _, err := net.SplitHostPort(address); err != nil {
			faults = append(faults, fmt.Errorf("cluster.join has the address %q; want host:port", address))
		}
		if seen[address] {
			faults = append(faults, fmt.Errorf("cluster.join lists %s twice", address))
		}
		seen[address] = true
	}
	if len(c.Join) == 1 && !c.isOwnAddress(c.Join[0]) {
		faults = append(faults, fmt.Errorf("cluster.join lists only %s, which is not this node's address, %s; "+
			"list all nodes of the cluster", c.Join[0], c.OwnPeer()))
	}
	return faults
}

// isOwnAddress reports whether an address may be this node's. If the node listens on all
// interfaces, only the port is compared.
func (c Config) isOwnAddress(address string) bool {
	host, port, err := net.SplitHostPort(c.OwnPeer())
	if err != nil {
		return true // reported elsewhere
	}
	_, joined, err := net.SplitHostPort(address)
	if ip := net.ParseIP(host); host == "" || ip != nil && ip.IsUnspecified() {
		return err != nil || port == joined
	}
	return address == c.OwnPeer()
}

// validateParts checks the injected dependencies and the topic names.
func (c Config) validateParts() []error {
	var faults []error
	if c.Codec == nil {
		faults = append(faults, errors.New("no codec"))
	}
	if c.OpenStore == nil {
		faults = append(faults, errors.New("no store"))
	}
	if c.NewFetcher != nil && c.Decoder == nil {
		faults = append(faults, errors.New("a fetcher without a decoder"))
	}
	if c.NewSink == nil || c.Encoder == nil {
		faults = append(faults, errors.New("no sink or no encoder"))
	}
	if c.Plan == nil {
		return append(faults, errors.New("no topology"))
	}
	aliasOf := map[string]string{}
	for _, t := range c.Plan.Topics {
		name := c.Topics[t.Alias]
		if name == "" {
			faults = append(faults, fmt.Errorf("topic %s has no Kafka name", t.Alias))
			continue
		}
		if other, taken := aliasOf[name]; taken {
			faults = append(faults, fmt.Errorf("topics %s and %s have the same Kafka name %s", other, t.Alias, name))
		}
		aliasOf[name] = t.Alias
	}
	for _, alias := range slices.Sorted(maps.Keys(c.Topics)) {
		if !slices.ContainsFunc(c.Plan.Topics, func(t topology.Topic) bool { return t.Alias == alias }) {
			faults = append(faults, fmt.Errorf("topic %s is not in the topology", alias))
		}
	}
	if err := CheckStarts(c.Plan, c.Starts); err != nil {
		faults = append(faults, err)
	}
	return faults
}

// CheckStarts refuses the starts of a configuration that would depend on when they are looked up.
func CheckStarts(plan *topology.Plan, starts map[string]string) error {
	var faults []error
	for _, t := range plan.Topics {
		switch start, err := connectors.ParseStart(starts[t.Alias]); {
		case err != nil:
			faults = append(faults, fmt.Errorf("start.%s: %w", t.Alias, err))
		case starts[t.Alias] != "" && !t.Input:
			faults = append(faults, fmt.Errorf("start.%s: that topic is not an input", t.Alias))
		case start.Latest || start.Offset != 0:
			faults = append(faults, fmt.Errorf("start.%s: give a time, or offsets by partition such as 0:120,1:98", t.Alias))
		}
	}
	return errors.Join(faults...)
}

// validName reports whether s is safe in file names and transactional ids.
func validName(s string) bool {
	if s == "" || len(s) > 64 || strings.HasPrefix(s, ".") {
		return false
	}
	return !strings.ContainsFunc(s, func(r rune) bool {
		return !(r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || strings.ContainsRune("._-", r))
	})
}
