package node

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/leader"
)

// alarms works out what is wrong with this node. Status, metrics and the log all use its list,
// so they can't disagree. It has no state and only reads other parts.
type alarms struct {
	cfg      *Config
	replicas *replicas
	kafka    *kafkaHealth
	inputs   *inputs
}

const (
	quarantineWindow = 10 * time.Minute // two quarantines within it raise an alarm
	outageLimit      = 15 * time.Second // Kafka may be unreachable this long without one
	codeInsecure     = "insecure"
)

func (al *alarms) listAlarms(ctx context.Context) (list []connectors.Alarm, err error) {
	var sources []group.SourceStatus
	for s := range al.replicas.listHeldSlots() {
		own := quarantineAlarms(s.loadState())
		if g := s.group(); g != nil {
			led, read, err := g.Alarms(ctx)
			if err != nil {
				return nil, err
			}
			own, sources = append(own, led...), append(sources, read...)
		}
		for _, a := range own {
			a.Message = fmt.Sprintf("group %d: %s", s.id, a.Message)
			list = append(list, a)
		}
	}
	list = append(list, al.inputAlarms(sources)...)
	if denied := al.inputs.deniedTopics(); len(denied) > 0 {
		list = append(list, connectors.Alarm{Code: "input_denied", Message: describeDenial(strings.Join(denied, ", ")),
			Action: "grant it, and reading goes on by itself: see docs/kafka.md, Rights"})
	}
	for _, w := range al.cfg.Warnings {
		list = append(list, connectors.Alarm{Code: codeInsecure, Message: w, Action: "see docs/security.md"})
	}
	return list, nil
}

func quarantineAlarms(s slotState) []connectors.Alarm {
	if time.Since(s.lastQuarantines[0]) > quarantineWindow {
		return nil
	}
	return []connectors.Alarm{{Code: "quarantined_repeatedly", Critical: true,
		Message: fmt.Sprintf("its replica is quarantined again and again, %d times since the start", s.quarantines),
		Action:  "read reason.txt in the node's quarantine folder; look at its disk and memory, and report digests that differ"}}
}

// inputAlarms reports the first source that is stopped and the first that is stalled.
func (al *alarms) inputAlarms(sources []group.SourceStatus) (list []connectors.Alarm) {
	fault, since := al.kafka.currentFault()
	for _, s := range sources {
		if fault != "" && time.Since(since) > outageLimit && !strings.HasPrefix(s.State, "stopped") {
			s.State = "waiting: " + fault
		}
		a := connectors.Alarm{Critical: true}
		switch state, why, _ := strings.Cut(s.State, ": "); {
		case state == "stopped" && !(al.cfg.OnGap == GapSkip && strings.HasPrefix(why, leader.GapRecreated)):
			a.Code, a.Action = "input_stopped", "records are gone from Kafka: see docs/on-call.md, Gaps"
		case strings.HasPrefix(why, connectors.ErrUnprepared.Error()):
			a.Code, a.Action = "input_stalled", "look at the schema registry and the nodes' settings for it; reading then goes on by itself"
		case state == "waiting":
			a.Code, a.Action = "input_stalled", "look at the brokers, their ACLs and the way to them; reading goes on when Kafka is back, do not restart nodes"
		default:
			continue
		}
		if !slices.ContainsFunc(list, func(b connectors.Alarm) bool { return b.Code == a.Code }) {
			a.Message = fmt.Sprintf("%s partition %d is not read, %s", s.ID.Topic, s.ID.Partition, s.State)
			list = append(list, a)
		}
	}
	return list
}

// logChanges logs when each kind of alarm begins and ends, until ctx ends.
func (al *alarms) logChanges(ctx context.Context) {
	var before []string
	for sleep(ctx, time.Second) {
		list, err := al.listAlarms(ctx)
		if err != nil {
			return // only because ctx has ended
		}
		var raised []string
		for _, a := range list {
			// Insecure settings are logged at start-up, and outages by kafkaHealth.
			if a.Code == codeInsecure || strings.HasSuffix(a.Code, "_stalled") && al.kafka.warnedRecently() || slices.Contains(raised, a.Code) {
				continue
			}
			if raised = append(raised, a.Code); !slices.Contains(before, a.Code) {
				level := slog.LevelWarn
				if a.Critical {
					level = slog.LevelError
				}
				al.cfg.Log.Log(ctx, level, "alarm", "code", a.Code, "what", a.Message, "do", a.Action)
			}
		}
		for _, code := range before {
			if !slices.ContainsFunc(list, func(a connectors.Alarm) bool { return a.Code == code }) {
				al.cfg.Log.Info("alarm is over", "code", code)
			}
		}
		before = raised
	}
}
