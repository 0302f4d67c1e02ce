package monitor

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/archiver"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/diskspace"
	"anabranch.dev/engine/node/internal/ingest"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/internal/lib/wait"
)

// Alarms works out what is wrong with this node. Status, metrics and the log all use its list,
// so they can't disagree. It has no state and only reads other parts.
type Alarms struct {
	cfg      *config.Config
	replicas *replica.Set
	kafka    *ingest.KafkaHealth
	inputs   *ingest.Inputs
	links    *roster.Links

	// These are for warnings.go.
	peers       *roster.Peers
	disk        *diskspace.Gauge
	environment *Environment
	activity    *Activity
	archiver    *archiver.Archiver
}

// NewAlarms returns the alarms of a node.
func NewAlarms(
	cfg *config.Config, replicas *replica.Set, kafka *ingest.KafkaHealth, inputs *ingest.Inputs, links *roster.Links,
	peers *roster.Peers, disk *diskspace.Gauge, environment *Environment, activity *Activity, archiver *archiver.Archiver,
) *Alarms {
	return &Alarms{cfg: cfg, replicas: replicas, kafka: kafka, inputs: inputs, links: links,
		peers: peers, disk: disk, environment: environment, activity: activity, archiver: archiver}
}

const quarantineWindow = 10 * time.Minute // two quarantines within it raise an alarm

// Codes of alarms. They are a contract.
const (
	// Alarm (critical): Twice in the last 10 minutes, the process has found a group's replica damaged and moved its
	// files to `quarantine/`.
	codeQuarantinedRepeatedly = "quarantined_repeatedly"
	// Alarm (not critical): A port is open to the network without a token or certificate.
	codeInsecure = "insecure"
	// Alarm (not critical): The node has not reached a Kafka broker for 5 seconds, although another node reaches it. See
	// docs/operate/failures.md#a-link-is-broken.
	codeKafkaLinkBroken = "kafka_link_broken"
)

func (al *Alarms) listAlarms(ctx context.Context) (list []connectors.Alarm, err error) {
	list = al.listWarnings()
	var sources []group.SourceStatus
	for s := range al.replicas.ListHeldSlots() {
		own := quarantineAlarms(s.LoadState())
		if g := s.Group(); g != nil {
			led, read, err := g.Alarms(ctx)
			if err != nil {
				return nil, err
			}
			own, sources = slices.Concat(own, led, g.ListRepublishAlarms()), append(sources, read...)
		}
		for _, a := range own {
			a.Message = fmt.Sprintf("group %d: %s", s.GroupID(), a.Message)
			list = append(list, a)
		}
	}
	list = append(list, al.inputs.ListAlarms(sources)...)
	if brokers := al.links.ListMissedBrokers(); len(brokers) > 0 {
		list = append(list, connectors.Alarm{Code: codeKafkaLinkBroken,
			Message: "these Kafka brokers respond to other nodes, but not to this node: " + strings.Join(brokers, ", "),
			Action: "check the network path from this node to the brokers, including its MTU; " +
				"if another node reaches more brokers, it takes over this node's groups"})
	}
	for _, w := range al.cfg.Warnings {
		list = append(list, connectors.Alarm{Code: codeInsecure, Message: w, Action: "see docs/operate/security.md"})
	}
	return list, nil
}

func quarantineAlarms(s replica.SlotState) []connectors.Alarm {
	if time.Since(s.LastQuarantines[0]) > quarantineWindow {
		return nil
	}
	return []connectors.Alarm{{Code: codeQuarantinedRepeatedly, Critical: true,
		Message: fmt.Sprintf("the replica keeps being quarantined: %d times since the node started", s.Quarantines),
		Action: "read reason.txt in the node's quarantine directory; " +
			"check the node's disk and memory, and report a digest mismatch as a bug"}}
}

// LogChanges logs when each kind of alarm begins and ends, until ctx ends.
func (al *Alarms) LogChanges(ctx context.Context) {
	var before []string
	for wait.Sleep(ctx, time.Second) {
		list, err := al.listAlarms(ctx)
		if err != nil {
			return // only because ctx has ended
		}
		var raised []string
		for _, a := range list {
			// Insecure settings are logged at start-up, and outages by ingest.KafkaHealth.
			if a.Code == codeInsecure || strings.HasSuffix(a.Code, "_stalled") && al.kafka.WarnedRecently() || slices.Contains(raised, a.Code) {
				continue
			}
			raised = append(raised, a.Code)
			if !slices.Contains(before, a.Code) {
				level := slog.LevelWarn
				if a.Critical {
					level = slog.LevelError
				}
				al.cfg.Log.Log(ctx, level, "alarm", "code", a.Code, "what", a.Message, "do", a.Action)
			}
		}
		for _, code := range before {
			if !slices.ContainsFunc(list, func(a connectors.Alarm) bool { return a.Code == code }) {
				al.cfg.Log.Info("alarm cleared", "code", code)
			}
		}
		before = raised
	}
}
