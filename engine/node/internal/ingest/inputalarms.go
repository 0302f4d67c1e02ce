package ingest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/leader"
	"anabranch.dev/engine/node/internal/config"
)

// outageLimit is how long Kafka may be unreachable without an alarm.
const outageLimit = 15 * time.Second

// Codes of alarms. They are a contract.
const (
	// Alarm (critical): Kafka deleted input records before they were read, or an input topic was replaced. See
	// docs/operate/on-call.md#gaps.
	codeInputStopped = "input_stopped"
	// Alarm (critical): Kafka has not served a partition for 10 seconds, denies access to it, or has been unreachable
	// for 15 seconds. Other partitions continue, except that a new cluster waits for master data. Also raised while a
	// record waits for its schema. See docs/guides/schema-registry.md#while-a-schema-is-missing.
	codeInputStalled = "input_stalled"
	// Alarm (not critical): Kafka's ACLs deny access to an input topic. See docs/operate/kafka.md#rights.
	codeInputDenied = "input_denied"
)

const gapAction = "Kafka deleted records before they were read, or a topic was replaced: see docs/operate/on-call.md, Gaps"

// ListAlarms says what keeps this node from reading. It takes the sources of the groups that are led here.
func (in *Inputs) ListAlarms(sources []group.SourceStatus) []connectors.Alarm {
	list := in.listSourceAlarms(sources)
	isStopped := func(a connectors.Alarm) bool { return a.Code == codeInputStopped }
	if waiting := in.listRecreated(); len(waiting) > 0 && !slices.ContainsFunc(list, isStopped) {
		list = append(list, connectors.Alarm{Code: codeInputStopped, Critical: true, Action: gapAction,
			Message: strings.Join(waiting, ", ") + " is not read, " + stateRecreated})
	}
	if denied := in.deniedTopics(); len(denied) > 0 {
		list = append(list, connectors.Alarm{Code: codeInputDenied, Message: describeDenial(strings.Join(denied, ", ")),
			Action: "grant the Read ACL, and reading resumes automatically: see docs/operate/kafka.md, Rights"})
	}
	return list
}

// listSourceAlarms reports the first source that is stopped and the first that is stalled.
func (in *Inputs) listSourceAlarms(sources []group.SourceStatus) (list []connectors.Alarm) {
	fault, since := in.kafka.currentFault()
	for _, s := range sources {
		if fault != "" && time.Since(since) > outageLimit && !strings.HasPrefix(s.State, "stopped") {
			s.State = "waiting: " + fault
		}
		a := connectors.Alarm{Critical: true}
		switch state, why, _ := strings.Cut(s.State, ": "); {
		case state == "stopped" && !(in.cfg.OnGap == config.GapSkip && strings.HasPrefix(why, leader.GapRecreated)):
			a.Code, a.Action = codeInputStopped, gapAction
		case strings.HasPrefix(why, connectors.ErrUnprepared.Error()):
			a.Code, a.Action = codeInputStalled,
				"check the schema registry and the nodes' registry settings; reading then resumes automatically"
		case state == "waiting":
			a.Code, a.Action = codeInputStalled, "check the brokers, their ACLs and the network; "+
				"reading resumes when Kafka is back, so do not restart nodes"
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

// listRecreated returns the Kafka names of the topics that wait for a command.
func (in *Inputs) listRecreated() (names []string) {
	in.mu.Lock()
	defer in.mu.Unlock()
	for _, t := range in.topics.table.Load().list {
		if in.recreated[t.alias] {
			names = append(names, t.Name)
		}
	}
	return names
}

func (in *Inputs) deniedTopics() []string {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.denied
}

func describeDenial(topic string) string { return "no right to Read topic " + topic }
