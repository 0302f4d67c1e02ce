package core

import (
	"strings"

	"anabranch.dev/internal/lib/feature"
)

// topicList is the part that keeps the topics that were put while the cluster ran. Only nodes read them.
//
// Invariant: a list replaces only the version that it was derived from.
type topicList struct{ *txn }

var tabTopics = newTable[Topics](groupStageName, "topics", allowLargeRows)

// CodeTopicsChanged refuses a list that was not derived from the newest one.
const CodeTopicsChanged = "topics_changed"

// Topics is the list that the first group keeps. It must not be modified.
type Topics struct {
	Version uint64  `v:"version"` // counts changes
	List    []Topic `v:"list"`    // sorted by name
}

// Topic says how a Kafka topic is read.
type Topic struct {
	Name    string `v:"name"`
	Input   string `v:"input"`    // an alias of the plan
	Start   string `v:"start"`    // as it was asked for
	From    string `v:"from"`     // the same, with the offsets that it stood for then
	TopicID string `v:"topic_id"` // of the Kafka topic that has those offsets
	Mapping string `v:"mapping"`
	Version uint64 `v:"version"`
}

// JoinAlias returns what the log calls a further Kafka topic of an input.
func JoinAlias(input, name string) string { return input + ":" + name }

// SplitAlias reverses [JoinAlias]. An input's own topic has no name in the log.
func SplitAlias(alias string) (input, name string) {
	input, name, _ = strings.Cut(alias, ":")
	return input, name
}

func (l *topicList) readTopics() Topics { return rowOr(l.openGroupCell(), tabTopics, "", Topics{}) }

func (l *topicList) replaceTopics(next *Topics) (code string) {
	switch {
	case l.level < feature.GoingLive || next == nil:
		return "control_unknown"
	case next.Version != l.readTopics().Version+1:
		return CodeTopicsChanged
	}
	l.groupCell.Set(tabTopics, "", new(*next), 0)
	return ""
}

// inheritTopics gives a new group the list of the group that it replaces.
func (l *topicList) inheritTopics(list *Topics) { l.groupCell.Set(tabTopics, "", list, 0) }
