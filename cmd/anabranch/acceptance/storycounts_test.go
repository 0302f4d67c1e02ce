package acceptance

import (
	"encoding/json"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"

	"anabranch.dev/internal/testing/tier"
)

// Processes deliver messages between groups in any order. A story that they retell must therefore have the same
// records in every order, or else its test fails by chance.
func TestRetoldStoriesHoldInAnyDeliveryOrder(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.Full)
	for _, name := range append(storiesOfPersons, "complaint_served") {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join("..", "..", "..", "topology", "retail", "testdata", "stories", name)
			for range 20 { // the key decides which group has an identifier
				first := newRetelling(t, 2)
				first.tell(path)
				for seed := range uint64(4) {
					r := newRetellingWithKey(t, 2, first.key)
					r.pick = rand.New(rand.NewPCG(seed, 0)).IntN
					r.tell(path)
					r.want.compareWith(first.want)
				}
			}
		})
	}
}

// recordCounts counts the records of a story by their essence.
//
// A customer's value is published after each merge. With several groups, the identifiers of one event merge in one
// step or in several, depending on which message arrives first. A new record that repeats the customer's last value
// is then not counted. A record that arrives twice always is.
type recordCounts struct {
	t          *testing.T
	groups     int
	counts     map[string]int
	lastValues map[string]string // the essence of the last customer.value, by customer
	seenIDs    map[string]bool
}

func newRecordCounts(t *testing.T, groups int) *recordCounts {
	return &recordCounts{t: t, groups: groups,
		counts: map[string]int{}, lastValues: map[string]string{}, seenIDs: map[string]bool{}}
}

// add counts a record and returns its id.
func (c *recordCounts) add(essence string, record []byte) string {
	var r struct{ ID, Type, Key string }
	if err := json.Unmarshal(record, &r); err != nil {
		c.t.Fatal(err)
	}
	isValue := r.Type == "customer.value"
	if !isValue || c.groups == 1 || c.lastValues[r.Key] != essence || c.seenIDs[r.ID] {
		c.counts[essence]++
	}
	if isValue {
		c.lastValues[r.Key], c.seenIDs[r.ID] = essence, true
	}
	return r.ID
}

func (c *recordCounts) compareWith(want *recordCounts) {
	c.t.Helper()
	all := maps.Clone(want.counts)
	maps.Copy(all, c.counts)
	for _, essence := range slices.Sorted(maps.Keys(all)) {
		if c.counts[essence] != want.counts[essence] {
			c.t.Errorf("came %d times, want %d: %s", c.counts[essence], want.counts[essence], essence)
		}
	}
}
