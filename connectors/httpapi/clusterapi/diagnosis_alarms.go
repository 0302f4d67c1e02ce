package clusterapi

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// The alarms that the diagnosis relates to other symptoms. The engine raises and documents them.
const (
	alarmPaused          = "paused"
	alarmDeliveryRefused = "delivery_refused"
	alarmDeliveryStalled = "delivery_stalled"
	alarmInputStalled    = "input_stalled"
	alarmInputStopped    = "input_stopped"
	alarmInputDenied     = "input_denied"
	alarmLogTimeAhead    = "log_time_ahead"
	alarmLogTimeBehind   = "log_time_behind"
	alarmInsecure        = "insecure"
	alarmArchiveFailing  = "archive_failing"
	alarmArchiveBehind   = "archive_behind"
)

// raisedAlarm is an alarm with the place where it is raised, which is no part of its message.
type raisedAlarm struct {
	AlarmBody
	node  *NodeBody
	group int // or wholeNode
}

const wholeNode = -1

func (s *ClusterBody) listAlarms() (list []raisedAlarm) {
	for i := range s.Nodes {
		for _, a := range s.Nodes[i].Alarms {
			raised := raisedAlarm{a, &s.Nodes[i], wholeNode}
			var group int
			if _, err := fmt.Sscanf(a.Message, "group %d:", &group); err == nil {
				raised.group = group
				_, raised.Message, _ = strings.Cut(a.Message, ": ")
			}
			list = append(list, raised)
		}
	}
	return list
}

func (a raisedAlarm) rateSeverity() string {
	if a.Critical {
		return severityStopped
	}
	return severityUnsafe
}

var digits = regexp.MustCompile(`[0-9]+`)

// identifyCause is equal for alarms that have one cause. Groups tell of the same cause with their own counts and
// times, and open ports differ by their addresses. Other figures of a node, such as its free space, are its own.
func (a raisedAlarm) identifyCause() AlarmBody {
	cause := AlarmBody{Code: a.Code, Message: a.Message, Action: a.Action}
	if a.group != wholeNode || a.Code == alarmInsecure {
		cause.Message = digits.ReplaceAllString(a.Message, "")
	}
	if strings.HasPrefix(a.Code, "archive_") { // Each node names other objects of the one store, and the advice tells causes apart.
		cause.Message = ""
	}
	return cause
}

// diagnosePause reports a pause. It leaves the nodes ready, but nothing is decided.
func (s *ClusterBody) diagnosePause() []Finding {
	for _, a := range s.listAlarms() {
		if a.Code == alarmPaused {
			return []Finding{{a.Code, severityStopped, a.Message, a.Action}}
		}
	}
	return nil
}

// isSymptom reports whether another part of the diagnosis names the cause of an alarm.
func (s *ClusterBody) isSymptom(a raisedAlarm) bool {
	if a.Code == alarmLogTimeAhead || a.Code == alarmLogTimeBehind {
		return s.measureClockOffset(a.node).Abs() > maxClockOffset
	}
	if a.Code == alarmArchiveBehind {
		return slices.ContainsFunc(s.listAlarms(), func(other raisedAlarm) bool { return other.Code == alarmArchiveFailing })
	}
	return a.Code == alarmPaused || a.isKafkaSymptom()
}

// diagnoseAlarms reports the remaining alarms, each cause once with the nodes and groups that raise it.
func (s *ClusterBody) diagnoseAlarms() []Finding {
	var incidents, standing []Finding
	for _, alike := range groupBy(slices.DeleteFunc(s.listAlarms(), s.isSymptom), raisedAlarm.identifyCause) {
		worst := alike[max(0, slices.IndexFunc(alike, func(a raisedAlarm) bool { return a.Critical }))]
		place := formatNames("node", listDistinct(alike, func(a raisedAlarm) string { return a.node.Node }))
		if worst.group != wholeNode {
			place += ": " + formatNames("group", listDistinct(alike, func(a raisedAlarm) int { return a.group }))
		}
		t := Finding{worst.Code, worst.rateSeverity(), place + ": " + worst.Message, worst.Action}
		if t.Code == alarmInsecure { // it was there before the incident
			standing = append(standing, t)
		} else {
			incidents = append(incidents, t)
		}
	}
	return append(incidents, standing...)
}
