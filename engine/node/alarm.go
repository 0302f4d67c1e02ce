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

// quarantineWindow is the time within which a second quarantine is no accident.
const quarantineWindow = 10 * time.Minute

// outageLimit is how long Kafka may be out of reach without an alarm.
const outageLimit = 15 * time.Second

const codeInsecure = "insecure"

// alarms lists what is wrong with this node. Status, readiness, metrics and the log all
// come from here, so that they can't disagree.
func (n *Node) alarms(ctx context.Context) (list []connectors.Alarm, err error) {
	var sources []group.SourceStatus
	for _, s := range n.slots {
		own := s.quarantineAlarms()
		if g := n.group(s.id); g != nil {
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
	list = append(list, n.inputs.alarms(sources)...)
	for _, w := range n.cfg.Warnings {
		list = append(list, connectors.Alarm{Code: codeInsecure, Message: w, Action: "see docs/security.md"})
	}
	return list, nil
}

func (s *slot) quarantineAlarms() []connectors.Alarm {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.lastMoves[0]) > quarantineWindow {
		return nil
	}
	return []connectors.Alarm{{Code: "quarantined_repeatedly", Critical: true,
		Message: fmt.Sprintf("its replica is quarantined again and again, %d times since the start", s.moves),
		Action:  "read reason.txt in the node's quarantine folder; look at its disk and memory, and report digests that differ"}}
}

// alarms names the first of the sources that is stopped, and the first that Kafka has not
// given for a while.
func (in *inputs) alarms(sources []group.SourceStatus) (list []connectors.Alarm) {
	in.mu.Lock()
	defer in.mu.Unlock()
	for _, s := range sources {
		if in.fault != "" && time.Since(in.faultSince) > outageLimit && !strings.HasPrefix(s.State, "stopped") {
			s.State = "waiting: " + in.fault
		}
		a := connectors.Alarm{Critical: true}
		switch state, why, _ := strings.Cut(s.State, ": "); {
		case state == "stopped" && !(in.n.cfg.OnGap == GapSkip && strings.HasPrefix(why, leader.GapRecreated)):
			a.Code, a.Action = "input_stopped", "records are gone from Kafka: see docs/operating.md, Gaps"
		case state == "waiting":
			a.Code, a.Action = "input_stalled", "look at the brokers, and at the way to them; reading goes on when Kafka is back, do not restart nodes"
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

// logAlarms logs each kind of alarm when it begins and ends, until ctx ends.
func (n *Node) logAlarms(ctx context.Context) {
	var before []string
	for wait(ctx, time.Second) {
		list, err := n.alarms(ctx)
		if err != nil {
			return // only because ctx has ended
		}
		var raised []string
		for _, a := range list {
			// The start says what is insecure, and the outage log that Kafka is away.
			if a.Code == codeInsecure || strings.HasSuffix(a.Code, "_stalled") && n.inputs.outage.recent() || slices.Contains(raised, a.Code) {
				continue
			}
			if raised = append(raised, a.Code); !slices.Contains(before, a.Code) {
				level := slog.LevelWarn
				if a.Critical {
					level = slog.LevelError
				}
				n.cfg.Log.Log(ctx, level, "alarm", "code", a.Code, "what", a.Message, "do", a.Action)
			}
		}
		for _, code := range before {
			if !slices.ContainsFunc(list, func(a connectors.Alarm) bool { return a.Code == code }) {
				n.cfg.Log.Info("alarm is over", "code", code)
			}
		}
		before = raised
	}
}
