package acceptance

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// forEachRelease runs a test on a cluster of each release. Below the full tier that is only the newest.
func forEachRelease(t *testing.T, run func(t *testing.T, r *rolling)) {
	t.Parallel()
	tier.Require(t, tier.CI) // builds the releases, and restarts three processes
	for _, release := range process.Releases {
		t.Run(release.Version, func(t *testing.T) {
			if release != process.Releases[len(process.Releases)-1] {
				tier.Require(t, tier.Full)
			}
			t.Parallel()
			run(t, startRolling(t, release, nil))
		})
	}
}

// Three nodes of a release are replaced one by one by this build, all go back, and
// all come again, while orders are decided and customers come and are erased. Mixed,
// replicas agree after the same entries, each build goes on from the other's progress in
// Kafka and takes the other's snapshot. After the level is raised rows are of the new
// format, and the release refuses to start. No record is lost or doubled.
func TestRollingUpgrade(t *testing.T) { forEachRelease(t, upgradeNodeByNode) }

func upgradeNodeByNode(t *testing.T, r *rolling) {
	began, release, old := time.Now(), r.release, r.releaseLevel
	r.levels(0, old, old, old, old)

	r.replace(0, thisBuild)
	r.levels(2, old, core.Level, old, old)
	r.lead(0, 1)
	r.eraseCustomer(0)
	r.compareDigests()
	r.replace(1, thisBuild)
	if code, out := r.nodes[0].RunCommand("cluster", "upgrade"); code != 1 || !strings.Contains(out, fmt.Sprint("node n3 supports only up to level ", old)) {
		t.Errorf("upgrade beside a node of the release = %d: %s", code, out)
	}
	if _, out := r.nodes[2].RunCommand("cluster", "status"); !strings.Contains(out, fmt.Sprintf("feature level %d in force", old)) ||
		!strings.Contains(out, fmt.Sprint("some nodes support feature level ", core.Level)) {
		t.Errorf("status = %s", out)
	}
	r.replace(2, thisBuild)
	r.eraseCustomer(1)
	if when := r.changed(0); old == 1 && !strings.HasPrefix(when, "1970-") && when != "" {
		t.Errorf("total is of the new format before its level is in force: changed %s", when)
	}

	saved := filepath.Join(t.TempDir(), "backup")
	if code, out := r.nodes[0].RunCommand("snapshot", "save", saved); code != 0 || strings.Contains(out, "NOT AUTHENTICATED") != (old == 1) {
		t.Errorf("snapshot save at level %d = %d: %s", old, code, out)
	}
	if p := release.Start(t, "snapshot", "list", saved); p.AwaitExit() != 0 {
		t.Errorf("the release can't read a backup from before the level is raised: %s", p.Output())
	}

	r.refill(2, release)
	r.replace(1, release)
	r.lead(2, 0)
	r.compareDigests()
	r.replace(0, release)
	r.levels(0, old, old, old, old)

	r.refill(0, thisBuild)
	r.replace(1, thisBuild)
	r.replace(2, thisBuild)
	r.lead(0, 1)
	if code, out := r.nodes[2].RunCommand("cluster", "upgrade"); code != 0 || !strings.Contains(out, fmt.Sprintf("feature level %d is in force, before it was %d", core.Level, old)) {
		t.Fatalf("upgrade = %d: %s", code, out)
	}
	r.levels(1, core.Level, core.Level, core.Level, core.Level)
	process.WaitUntil(t, process.Timeout, "a total of the new format", func() bool {
		when, err := time.Parse(time.RFC3339Nano, r.changed(0))
		return err == nil && when.After(began)
	})
	r.kill(1) // who follows must find the progress where it was before the raise
	r.startAs(1, thisBuild)
	r.stopNode(0)
	r.wantRefusal(0)
	r.startAs(0, thisBuild)

	r.customers.end()
	r.finish(r.customers.shop)
	r.customers.checkOutputs()
	for i := range r.nodes {
		r.stopNode(i)
	}
	mustRun(t, 0, "verify", r.data(1))
	t.Logf("%v after the cluster was formed", time.Since(began).Round(time.Second))
}

// Three nodes of a release end at different indexes under load, one of them killed, with
// orders under way between their two groups. All start as this build, and the level is raised.
func TestUpgradeOfStoppedCluster(t *testing.T) {
	tier.Require(t, tier.Full)
	forEachRelease(t, upgradeStoppedCluster)
}

func upgradeStoppedCluster(t *testing.T, r *rolling) {
	r.decide(20)
	r.stopNode(2)
	r.decide(20)
	r.kill(1)
	r.stopNode(0)
	for i := range r.nodes {
		r.start(i)
	}
	for i := range r.nodes {
		r.caughtUp(i)
	}
	mustRun(t, 0, "cluster", "upgrade", "--addr", r.nodes[0].HTTP)
	r.decide(20)
	r.customers.end()
	r.finish(r.customers.shop)
	for i := range r.nodes {
		r.stopNode(i)
	}
}

// rolling is a cluster of two groups whose nodes change their builds.
type rolling struct {
	*trial
	release      process.Build // that has formed it
	releaseLevel int
	customers    *customerFlow
	logFrom      [3]int           // by node: how much it had printed when it was refilled
	releaseNodes [3]*process.Node // by node: its latest process of the release
}

// thisBuild is the program under test.
const thisBuild process.Build = ""

func startRolling(t *testing.T, release process.Release, sections func(node int) string) *rolling {
	t.Helper()
	b := process.BuildRelease(t, release)
	broker := startOwnKafka(t).address()
	r := &rolling{trial: &trial{t: t, fleet: newFleet(t, broker, newKey(t), ", groups: 2", sections), shop: newShop(t, broker)}}
	r.release, r.releaseLevel, r.patience = b, release.Level, process.Timeout
	t.Cleanup(r.explain)
	for i := range r.nodes {
		r.startRelease(i)
	}
	if p := b.Start(t, "cluster", "init", "--addr", r.nodes[0].HTTP); p.AwaitExit() != 0 {
		t.Fatalf("cluster init: %s", p.Output())
	}
	r.leader()
	r.shop.opening(1_000_000)
	r.customers = startCustomerFlow(t, broker)
	r.begin(r.shop.flow(50))
	return r
}

func (r *rolling) startRelease(i int) {
	r.t.Helper()
	r.nodes[i] = r.release.StartServe(r.t, r.configs[i])
	r.releaseNodes[i] = r.nodes[i]
}

// stopNode ends a node in order. A replica that was replaced meanwhile would hide that
// the builds differ.
func (r *rolling) stopNode(i int) {
	r.t.Helper()
	n := r.nodes[i]
	if n == r.releaseNodes[i] {
		stopRelease(r.t, n)
	} else if code := n.Terminate(); code != 0 {
		r.t.Fatalf("n%d: exit code %d; want 0:\n%s", i+1, code, n.Output())
	}
	if strings.Contains(n.Output()[r.logFrom[i]:], "replica is being replaced") {
		r.t.Fatalf("n%d has replaced a replica:\n%s", i+1, n.Output())
	}
	r.nodes[i], r.logFrom[i] = nil, 0
}

func (r *rolling) startAs(i int, b process.Build) {
	r.t.Helper()
	if b == thisBuild {
		r.start(i)
	} else {
		r.startRelease(i)
	}
	r.caughtUp(i)
	r.decide(1)
}

func (r *rolling) replace(i int, b process.Build) {
	r.t.Helper()
	r.stopNode(i)
	r.startAs(i, b)
}

// refill is replace with the directory lost, so that the others send their snapshot.
func (r *rolling) refill(i int, b process.Build) {
	r.t.Helper()
	r.stopNode(i)
	if err := os.RemoveAll(r.data(i)); err != nil {
		r.t.Fatal(err)
	}
	r.startAs(i, b)
	r.nodes[i].AwaitOutput(`"msg":"installing snapshot"`)
	r.logFrom[i] = len(r.nodes[i].Output())
}

// eraseCustomer also leaves snapshots, and logs that begin behind them.
func (r *rolling) eraseCustomer(n int) {
	r.t.Helper()
	r.nodes[0].Submit(envelope("subject.erased", fmt.Sprint("erase-", n)) + fmt.Sprintf(`"identifiers":[{"type":"phone","value":%q}]}`, customerPhone(n)))
	r.customers.erased++
	r.finishErasures()
}

// lead hands each group to a node, and waits for decisions.
func (r *rolling) lead(nodes ...int) {
	r.t.Helper()
	process.WaitUntil(r.t, process.Timeout, fmt.Sprint("groups led by ", nodes), func() bool {
		for g, i := range nodes {
			if v, ok := r.look(i); !ok || v.Groups[g].Role != "leader" {
				r.nodes[i].RunCommand("cluster", "transfer", strconv.Itoa(g), "--to", fmt.Sprint("n", i+1)) // the next look tells
				return false
			}
		}
		return true
	})
	r.decide(20)
}

// compareDigests waits until all replicas of each group have taken a digest at an entry
// that is yet to come. That and all before it must be equal.
func (r *rolling) compareDigests() {
	r.t.Helper()
	type position struct{ group, index uint64 }
	from := map[uint64]uint64{}
	process.WaitUntil(r.t, process.Timeout, "digests of all replicas at the same entries", func() bool {
		digests, compared := map[position][]string{}, map[uint64]bool{}
		for i, n := range r.nodes {
			var s struct {
				Groups []struct {
					Group, Applied uint64
					Digests        []struct {
						Index  uint64
						Digest string
					}
				}
			}
			if n.Get("/v1/cluster", &s) != nil {
				return false
			}
			for _, g := range s.Groups {
				if from[g.Group] == 0 {
					from[g.Group] = g.Applied
				}
				for _, d := range g.Digests {
					at := position{g.Group, d.Index}
					digests[at] = append(digests[at], d.Digest)
					if first := digests[at][0]; first != d.Digest {
						r.t.Fatalf("n%d, group %d at entry %d: digest %s; another replica has %s", i+1, g.Group, d.Index, d.Digest, first)
					}
					if d.Index > from[g.Group] && len(digests[at]) == len(r.nodes) {
						compared[g.Group] = true
					}
				}
			}
		}
		return len(compared) == 2
	})
}

// wantRefusal wants the release to say of a stopped node that it does not know its level.
func (r *rolling) wantRefusal(i int) {
	r.t.Helper()
	want := fmt.Sprintf("this build knows feature level %d, the group is at %d", r.releaseLevel, core.Level)
	for _, args := range [][]string{{"serve", "--config", r.configs[i]}, {"verify", r.data(i)}} {
		p := r.release.Start(r.t, args...)
		if code := p.AwaitExit(); code != 1 || !strings.Contains(p.Stderr(), want) || strings.Contains(p.Output(), "damaged") {
			r.t.Errorf("%s by the release: exit code %d, %s", args[0], code, p.Output())
		}
	}
}

// levels fails unless the status of a node shows what is in force, and what each
// node knows.
func (r *rolling) levels(at, inForce int, knows ...int) {
	r.t.Helper()
	var s struct {
		LevelInForce int `json:"level_in_force"`
		Nodes        []struct {
			FeatureLevel int `json:"feature_level"`
		}
	}
	process.WaitUntil(r.t, process.Timeout, "the status of all nodes", func() bool {
		if r.nodes[at].Get("/v1/cluster", &s) != nil || len(s.Nodes) != len(knows) {
			return false
		}
		for i := range knows {
			if s.Nodes[i].FeatureLevel != knows[i] {
				return false
			}
		}
		return s.LevelInForce == inForce
	})
}

// changed is since when a total stands, as a node of this build says: "" if
// its row is of the format before.
func (r *rolling) changed(at int) (when string) {
	r.t.Helper()
	process.WaitUntil(r.t, process.Timeout, "totals", func() bool {
		var a struct {
			Outcomes []struct{ Outcome, Changed string }
		}
		if r.nodes[at].Get("/v1/totals/CNY", &a) != nil || len(a.Outcomes) == 0 {
			return false
		}
		when = a.Outcomes[0].Changed
		return true
	})
	return when
}
