package node

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/testing/countertest"
	"anabranch.dev/operators"
)

// startSparseRig forms a cluster in which each group is on factor nodes.
func startSparseRig(t *testing.T, nodes, groups, factor int, each func(i int, cfg *Config)) *rig {
	t.Helper()
	r := newRig(t, nodes, func(i int, cfg *Config) {
		if cfg.Groups, cfg.ReplicationFactor = groups, factor; each != nil {
			each(i, cfg)
		}
	})
	r.startAll()
	r.nodes[0].mustForm()
	r.ready()
	return r
}

// findLacking returns a node without a replica of a group.
func (r *rig) findLacking(group int) int {
	return slices.IndexFunc(r.nodes, func(n *running) bool { return n != nil && n.replicas.Group(group) == nil })
}

// cutOff ends a node as a kill does for the others: it hands nothing over, and says no goodbye.
func (r *rig) cutOff(i int) {
	r.t.Helper()
	n := r.nodes[i]
	if err := n.transport.Close(); err != nil {
		r.t.Fatal(err)
	}
	r.nodes[i] = nil
	n.stop()
	r.t.Cleanup(func() { <-n.done })
}

// scanSums adds up the totals of all names in a view.
func (r *rig) scanSums(v connectors.View) (sum int64, err error) {
	query := r.cfgs[0].Plan.Query(countertest.Stage, countertest.Query)
	err = v.ScanStage(patient(r.t), countertest.Stage, nil, func(key operators.Reader) error {
		total, err := query.Ask(key, &countertest.Question{})
		if total != nil {
			sum += total.(*countertest.Total).Sum
		}
		return err
	})
	return sum, err
}

func TestNodeWithoutGroupsAnswersReads(t *testing.T) {
	t.Parallel()
	const names = 30
	r := startSparseRig(t, 3, 2, 1, nil)
	at := slices.IndexFunc(r.nodes, func(n *running) bool { return n.views.TestingCountRunning() == 0 })
	n, holder := r.nodes[at], r.nodes[r.leads(1)]
	var lines [][]byte
	for i := range names {
		lines = append(lines, countertest.Line(fmt.Sprint(i), fmt.Sprint("name-", i), 1))
	}
	produce(t, r.broker.Addr(), lines...)
	for i, n := range r.nodes {
		eventually(t, fmt.Sprintf("all inputs in the status of node %d", i+1), func() bool {
			s, err := n.Status(patient(t))
			var next, applied int64
			for _, in := range s.Inputs {
				next, applied = next+in.Next, applied+in.Applied
			}
			return err == nil && len(s.Inputs) == partitions && next == names && applied == names && n.inputs.TestingIsOpen(countertest.Input)
		})
	}
	suppliers := []string{n.suppliers.ListNodes(0)[0], n.suppliers.ListNodes(1)[0]}
	if events, records, ok := n.activity.TestingTakeSample(patient(t), suppliers); !ok || events != names || records["total"] != names {
		t.Errorf("activity = %d events and records %v, %t; want %d of each", events, records, ok, names)
	}
	r.putTopic(r.leads(0), "later", "earliest", "")
	eventually(t, "the added topic", func() bool { return n.topics.TestingIsRead("later") })

	v, err := n.OpenView(patient(t), connectors.Linearizable)
	if err != nil {
		t.Fatal(err)
	}
	r.submit(at, "after the view", "name-0")
	if sum, err := r.scanSums(v); sum != names || err != nil || len(v.Positions()) != 2 {
		t.Errorf("a view has %d at %v, %v; want %d at two positions", sum, v.Positions(), err, names)
	}
	eventually(t, "the end of a loan", func() bool { // without reading, which would renew the loan
		holder.lentRows.TestingExpireLoans()
		return holder.lentRows.TestingCountLoans() == 0
	})
	if _, err := r.scanSums(v); !errors.Is(err, connectors.ErrUnavailable) {
		t.Errorf("a scan after the end of its loan = %v; want unavailable", err)
	}
	if err := v.Close(); err != nil {
		t.Error(err)
	}
	if r.nodes[r.leads(0)].lentRows.TestingCountLoans() > 0 {
		t.Error("a closed view is still lent")
	}

	r.cutOff(r.leads(1))
	if _, err := n.OpenView(patient(t), connectors.Stale); !errors.Is(err, connectors.ErrUnavailable) || !strings.Contains(err.Error(), "group 1") {
		t.Errorf("OpenView without group 1 = %v; want that named as unavailable", err)
	}
}

func TestStaleReadsOfAnotherNodeNeedNoLeader(t *testing.T) {
	t.Parallel()
	r := startSparseRig(t, 3, 1, 2, nil)
	at := r.findLacking(0)
	r.submit(at, "1", "a")
	r.expect("a", 1)
	eventually(t, "two suppliers", func() bool { return len(r.nodes[at].suppliers.ListNodes(0)) == 2 })
	r.cutOff(r.leads(0))
	if sum := r.sum(at, "a", connectors.Stale); sum != 1 {
		t.Errorf("stale total = %d; want 1", sum)
	}
	v, err := r.nodes[at].OpenView(patient(t), connectors.Stale)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := r.scanSums(v); errors.Join(err, v.Close()) != nil {
		t.Errorf("a stale scan fails with %v", err)
	}
}
