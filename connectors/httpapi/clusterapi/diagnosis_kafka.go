package clusterapi

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"anabranch.dev/connectors"
)

// One fault of Kafka shows in the delivery of every group, in every input partition, and in the alarms and the
// readiness of every node. These symptoms are collected, sorted by cause, and each cause is reported with the code
// and severity of its worst symptom. Causes are told from texts, since that is all that nodes of any release send.

// kafkaCodes are the codes of those symptoms.
var kafkaCodes = []string{alarmInputStalled, alarmInputStopped, alarmInputDenied, alarmDeliveryStalled, alarmDeliveryRefused,
	codeProgressLost, codeDeliveryStopped, codeDeliveryWaiting, codeDeliverySlow, codeInputNotRead}

// kafkaSymptom is one sign that records do not come from Kafka, or do not get there.
type kafkaSymptom struct {
	code, severity string
	why            string     // may be empty
	node           string     // that has it, if known
	topic          string     // that is not read, if any
	leader         *GroupBody // whose records wait, if any

	isOfReplacedKafka bool // see markReplaced
}

type kafkaCause int

const (
	causeOutage kafkaCause = iota // of all brokers or some, or of the way to them
	causeReplaced
	causeProgressLost
	causeDeliveryStopped
	causeGap
	causeTopicMissing
	causeReadDenied
	causeSchemaMissing
	causeStartAhead
)

func (k kafkaSymptom) classifyCause() kafkaCause {
	switch {
	case k.isOfReplacedKafka:
		return causeReplaced
	case k.code == codeProgressLost:
		return causeProgressLost
	case k.code == codeDeliveryStopped:
		return causeDeliveryStopped
	case strings.HasPrefix(k.code, "delivery_"):
		return causeOutage
	case strings.Contains(k.why, connectors.ErrUnprepared.Error()):
		return causeSchemaMissing
	case strings.Contains(k.why, "stopped: "):
		return causeGap
	case containsAny(k.why, "the topic doesn't exist", connectors.ErrTopicMissing.Error()):
		return causeTopicMissing
	case strings.Contains(k.why, "no right to Read"):
		return causeReadDenied
	case strings.HasSuffix(k.why, "its start has not come yet"):
		return causeStartAhead
	}
	return causeOutage
}

func isSignInFault(why string) bool {
	return isCertificateFault(why) || containsAny(why, "SASL_", "kafka.sasl", "kafka.tls")
}

func isNetworkFault(why string) bool {
	return containsAny(why, "unable to dial", "i/o timeout", "deadline exceeded", "connection refused", "connection reset")
}

// isKafkaSymptom leaves out a refused write, whose alarm has the cause and its remedy.
func (a raisedAlarm) isKafkaSymptom() bool {
	return slices.Contains(kafkaCodes, a.Code) && (a.Code != alarmDeliveryRefused || isSignInFault(a.Message))
}

// listKafkaSymptoms lists those of delivery, alarms, inputs and readiness, in this order.
func (s *ClusterBody) listKafkaSymptoms(now time.Time) (list []kafkaSymptom) {
	for _, n := range s.Nodes {
		for _, g := range n.Groups {
			if k := examineDelivery(&g, now); k.code != "" {
				k.node, k.leader = n.Node, &g
				list = append(list, k)
			}
		}
	}
	for _, a := range s.listAlarms() {
		if a.isKafkaSymptom() {
			list = append(list, kafkaSymptom{code: a.Code, severity: a.rateSeverity(), why: a.Message, node: a.node.Node})
		}
	}
	for _, in := range s.Inputs {
		k := kafkaSymptom{code: codeInputNotRead, severity: severityLate, why: in.State, topic: in.Name}
		if strings.HasPrefix(in.State, "stopped: ") {
			k.severity = severityStopped
		} else if !strings.HasPrefix(in.State, "waiting: ") {
			continue
		}
		list = append(list, k)
	}
	for _, n := range s.Nodes {
		// A node that starts during an outage has no inputs yet that could show it.
		why, isOfInputs := strings.CutPrefix(n.NotReady, "inputs: ")
		if isOfInputs && !strings.HasPrefix(why, "what group") && (isNetworkFault(why) || isSignInFault(why)) {
			list = append(list, kafkaSymptom{code: codeInputNotRead, severity: severityLate, why: why, node: n.Node})
		}
	}
	return list
}

// examineDelivery returns a symptom without a code if the replica delivers, or is not meant to.
func examineDelivery(g *GroupBody, now time.Time) kafkaSymptom {
	if g.CatchingUp != nil { // records bear log time, which is at its place in the backlog
		now = g.CatchingUp.Reached
	}
	switch state, why, _ := strings.Cut(g.Delivery, ": "); {
	case g.Role != "leader" || g.Halted != "" || state == "refused":
	case state == "stopped" && strings.Contains(why, connectors.ErrProgressLost.Error()):
		return kafkaSymptom{code: codeProgressLost, severity: severityStopped, why: why}
	case state == "stopped":
		return kafkaSymptom{code: codeDeliveryStopped, severity: severityStopped, why: why}
	case why != "" && why != "not leader":
		return kafkaSymptom{code: codeDeliveryWaiting, severity: severityLate, why: why}
	case g.OutboxRecords > 0 && !g.OutboxOldest.IsZero() && now.Sub(g.OutboxOldest) > maxOutboxAge:
		return kafkaSymptom{code: codeDeliverySlow, severity: severityLate}
	}
	return kafkaSymptom{}
}

// diagnoseKafka reports each cause for which records are not read or not delivered.
func (s *ClusterBody) diagnoseKafka(now time.Time) (list []Finding) {
	for _, alike := range groupBy(markReplaced(s.listKafkaSymptoms(now)), kafkaSymptom.classifyCause) {
		first := alike[0]
		worst := slices.MinFunc(alike, func(a, b kafkaSymptom) int { return compareSeverity(a.severity, b.severity) })
		t := Finding{Code: worst.code, Severity: worst.severity, Message: cmp.Or(describeUnread(alike), first.why)}
		switch first.classifyCause() {
		case causeOutage:
			t.Message, t.Action = s.explainOutage(alike)
		case causeReplaced:
			t.Message, t.Action = explainReplacement(alike)
		case causeProgressLost:
			t.Message = joinClauses(": ", describeUndelivered(alike), first.why)
			t.Action = "decisions are kept until delivery resumes; run: anabranch cluster repair-progress"
		case causeDeliveryStopped:
			group := "GROUP"
			if first.leader != nil {
				group = fmt.Sprint(first.leader.Group)
			}
			t.Message = joinClauses(", and delivery is not retried: ", describeUndelivered(alike), first.why)
			t.Action = "fix the cause, then restart delivery: anabranch cluster transfer " + group +
				", or restart the leading node"
		case causeGap:
			t.Message = cmp.Or(describeGaps(alike), t.Message)
			t.Action = "records were deleted from Kafka before they were read: identify the records, " +
				"then accept the loss with 'anabranch cluster accept-gap', or see docs/operate/on-call.md, Gaps"
			if slices.ContainsFunc(alike, kafkaSymptom.isOfReplacedTopic) {
				t.Action = "if the topic is a mirror of the old one, run 'anabranch cluster switch-kafka --dry-run'; otherwise " +
					"accept the loss of its unread records with 'anabranch cluster accept-gap': see docs/operate/on-call.md, Gaps"
			}
		case causeTopicMissing:
			t.Action = "create the topic; the cluster checks for it every 3 seconds"
		case causeReadDenied:
			t.Action = "grant the Read ACL, and reading resumes automatically: see docs/operate/kafka.md, Rights"
		case causeSchemaMissing:
			t.Action = "check the schema registry and the nodes' registry settings; reading resumes automatically after the fix"
		case causeStartAhead:
			t.Severity, t.Action = severityNotice,
				"no action is needed if the topic's start position is intended; "+
					"reading begins automatically when that position is reached"
		}
		list = append(list, t)
	}
	return list
}

func (k kafkaSymptom) isOfReplacedTopic() bool {
	return containsAny(k.why, "stopped: topic_recreated", "stopped: the topic was re-created")
}

// markReplaced marks the symptoms of a Kafka cluster that was replaced. A group that has not recorded its cluster's id
// shows that only by lost progress, together with replaced topics.
func markReplaced(list []kafkaSymptom) []kafkaSymptom {
	hasOtherID := func(k kafkaSymptom) bool { return strings.Contains(k.why, connectors.ErrKafkaReplaced.Error()) }
	isLost := func(k kafkaSymptom) bool { return k.code == codeProgressLost }
	if slices.ContainsFunc(list, hasOtherID) ||
		slices.ContainsFunc(list, isLost) && slices.ContainsFunc(list, kafkaSymptom.isOfReplacedTopic) {
		for i, k := range list {
			list[i].isOfReplacedKafka = hasOtherID(k) || isLost(k) || k.isOfReplacedTopic()
		}
	}
	return list
}

func explainReplacement(symptoms []kafkaSymptom) (message, action string) {
	why := findReason(symptoms, func(why string) bool { return strings.HasPrefix(why, connectors.ErrKafkaReplaced.Error()) })
	unread := ""
	if topics := listTopics(symptoms); len(topics) > 0 {
		unread = "not read: " + strings.Join(topics, ", ")
	}
	return joinClauses("; ", cmp.Or(why, "the input topics and the progress topic were replaced"), describeUndelivered(symptoms), unread),
		"decisions are kept; if kafka.brokers is wrong, correct it; to continue on this Kafka, run " +
			"'anabranch cluster switch-kafka --dry-run': see docs/operate/kafka-failover.md"
}

const kafkaSilent = "Kafka is unreachable: "

// explainOutage goes by the symptom that tells most: the others only say that something waits.
func (s *ClusterBody) explainOutage(symptoms []kafkaSymptom) (message, action string) {
	unread := ""
	if topics := listTopics(symptoms); len(topics) > 0 {
		unread = "not read: " + strings.Join(topics, ", ")
	}
	effects := joinClauses("; ", describeUndelivered(symptoms), unread)
	nodes := listDistinct(symptoms, func(k kafkaSymptom) string { return k.node })
	from := cmp.Or(joinClauses(", ", nodes...), "the nodes")
	action = fmt.Sprintf("check %s, and the network path from %s to them; decisions are kept, "+
		"and processing resumes automatically when Kafka is back: do not restart nodes",
		joinClauses(" ", "the brokers", strings.Join(s.Brokers, ", ")), from)

	if why := findReason(symptoms, isSignInFault); why != "" {
		return joinClauses("; ", "authentication to Kafka fails: "+why, effects),
			"check kafka.sasl and kafka.tls on " + from + " against the brokers; a renewed password file or client certificate needs no restart"
	}
	if why := findReason(symptoms, isNetworkFault); why != "" {
		return joinClauses("; ", kafkaSilent+why, effects), action
	}
	if why := findReason(symptoms, func(why string) bool { return why != "" }); why != "" {
		return joinClauses("; ", "requests to Kafka fail: "+why, effects), action
	}
	return effects, "check the brokers for open or slow transactions; the leader's log shows its delivery attempts"
}

// findReason returns the first reason that fits, without the steps that led to it, or "".
func findReason(symptoms []kafkaSymptom, fits func(why string) bool) string {
	i := slices.IndexFunc(symptoms, func(k kafkaSymptom) bool { return fits(k.why) })
	if i < 0 {
		return ""
	}
	why := symptoms[i].why
	for _, step := range []string{"waiting: ", "request failures: ", "unable to dial: "} {
		if _, rest, ok := strings.Cut(why, step); ok {
			why = rest
		}
	}
	return why
}

func listTopics(symptoms []kafkaSymptom) []string {
	topics := listDistinct(symptoms, func(k kafkaSymptom) string { return k.topic })
	return slices.DeleteFunc(topics, func(topic string) bool { return topic == "" })
}

// describeUnread names the topics that are not read with the state of the first, or returns "".
func describeUnread(symptoms []kafkaSymptom) string {
	i := slices.IndexFunc(symptoms, func(k kafkaSymptom) bool { return k.topic != "" })
	if i < 0 {
		return ""
	}
	return fmt.Sprintf("not read: %s, %s", strings.Join(listTopics(symptoms), ", "), symptoms[i].why)
}

// describeGaps names every topic with a loss, since the advice accepts them all.
func describeGaps(symptoms []kafkaSymptom) string {
	var gaps []string
	for _, ofTopic := range groupBy(symptoms, func(k kafkaSymptom) string { return k.topic }) {
		gap := describeUnread(ofTopic)
		if gap != "" && len(ofTopic) > 1 {
			gap += fmt.Sprintf(" (%d partitions have stopped: see the inputs)", len(ofTopic))
		}
		gaps = append(gaps, gap)
	}
	return joinClauses("; ", gaps...)
}

// describeUndelivered sums up the outboxes that wait, or returns "".
func describeUndelivered(symptoms []kafkaSymptom) string {
	waiting := slices.DeleteFunc(slices.Clone(symptoms), func(k kafkaSymptom) bool { return k.leader == nil })
	if len(waiting) == 0 {
		return ""
	}
	records := 0
	var times []time.Time
	for _, k := range waiting {
		records += k.leader.OutboxRecords
		if !k.leader.OutboxOldest.IsZero() {
			times = append(times, k.leader.OutboxOldest)
		}
	}
	groups := listDistinct(waiting, func(k kafkaSymptom) int { return k.leader.Group })
	text := fmt.Sprintf("%s: %d output records are waiting for delivery to Kafka", formatNames("group", groups), records)
	if len(times) > 0 {
		text += ", the oldest from " + slices.MinFunc(times, time.Time.Compare).UTC().Format(time.RFC3339)
	}
	return text
}
