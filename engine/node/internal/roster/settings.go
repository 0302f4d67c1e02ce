package roster

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"anabranch.dev/engine/node/internal/config"
)

// Settings are what all nodes of a cluster must agree on.
type Settings struct {
	Cluster     string   `v:"cluster"`
	Topology    string   `v:"topology"`
	Shards      int64    `v:"shards"`
	Groups      int64    `v:"groups"`
	Clock       string   `v:"clock"`
	Durability  string   `v:"durability"`
	Delivery    string   `v:"delivery"`
	OnGap       string   `v:"on_gap"`
	Lateness    int64    `v:"lateness"` // microseconds
	Fingerprint string   `v:"fingerprint"`
	Topics      []string `v:"topics"` // alias=name, sorted; see also dedicatedMark
	// ResendWindow is text, so that it is empty in a hello of an earlier feature level.
	ResendWindow string `v:"resend_window" since:"feature.KafkaFailover"`
}

// SettingsOf returns the settings of a configuration, in the form in which nodes compare them.
func SettingsOf(cfg *config.Config) Settings {
	s := Settings{
		Cluster: cfg.Cluster, Topology: cfg.Plan.Name, Shards: int64(cfg.Shards), Groups: int64(cfg.Groups),
		Clock: cfg.Clock, Durability: cfg.Durability, Delivery: cfg.Delivery, OnGap: cfg.OnGap,
		Lateness: cfg.Lateness.Microseconds(), Fingerprint: cfg.Fingerprint, ResendWindow: cfg.ResendWindow.String(),
	}
	if cfg.PhoneRegion != "" {
		// The region changes pseudonyms, as the key does, and a hello can't gain a field for
		// it.
		s.Fingerprint += " with phone region " + cfg.PhoneRegion
	}
	for _, t := range cfg.Plan.Topics {
		// A node of an older build does not know an optional topic, and must still fit.
		if name := cfg.Topics[t.Alias]; !t.Optional || name != cfg.Plan.Name+"."+t.Alias {
			s.Topics = append(s.Topics, t.Alias+"="+name)
		}
		if start := cfg.Starts[t.Alias]; start != "" {
			s.Topics = append(s.Topics, "start."+t.Alias+"="+start)
		}
	}
	if cfg.DedicatesOrderGroup {
		s.Topics = append(s.Topics, dedicatedMark)
	}
	slices.Sort(s.Topics)
	return s
}

// dedicatedMark is listed among the topics, because the hello of a new node can't gain a field.
const dedicatedMark = "cluster.order_group=dedicated"

func (s *Settings) describeOrderGroup() string {
	if slices.Contains(s.Topics, dedicatedMark) {
		return "dedicated"
	}
	return "shared"
}

func (s *Settings) describeTopics() string {
	topics := slices.DeleteFunc(slices.Clone(s.Topics), func(topic string) bool { return topic == dedicatedMark })
	return strings.Join(topics, " ")
}

// ListDifferences describes each setting in which another node differs. The feature level is
// not a setting, because nodes are upgraded one by one.
func (s *Settings) ListDifferences(other *Settings) (differs []string) {
	check := func(what string, ours, theirs any) {
		if ours != theirs {
			differs = append(differs, fmt.Sprintf("%s is %v, not %v", what, theirs, ours))
		}
	}
	check("cluster", s.Cluster, other.Cluster)
	check("topology", s.Topology, other.Topology)
	check("shards", s.Shards, other.Shards)
	check("groups", s.Groups, other.Groups)
	check("order_group", s.describeOrderGroup(), other.describeOrderGroup())
	check("clock", s.Clock, other.Clock)
	check("durability", s.Durability, other.Durability)
	check("delivery", s.Delivery, other.Delivery)
	check("on_gap", s.OnGap, other.OnGap)
	if s.ResendWindow != "" && other.ResendWindow != "" {
		check("resend_window", s.ResendWindow, other.ResendWindow)
	}
	check("lateness", time.Duration(s.Lateness)*time.Microsecond, time.Duration(other.Lateness)*time.Microsecond)
	check("pseudonym key's fingerprint", s.Fingerprint, other.Fingerprint)
	check("topics", s.describeTopics(), other.describeTopics())
	return differs
}
