//go:build plantedbugs

// Package planted puts known bugs into test builds, to check that the checkers
// find them. In every other build its functions are constants and what they
// guard is compiled away.
package planted

import (
	"fmt"
	"os"
	"slices"
	"strings"
)

// Bugs names the bugs in the engine.
var Bugs = []string{
	"core: duplicate not recognised",
	"core: position one short",
	"log time goes back",
	"core: timer fires twice",
	"core: timers fire in map order",
	"core: acknowledgement trims one too many",
	"core: lane number not checked",
	"core: hole in a lane accepted",
	"core: applied again after a restore",
	"core: failed call keeps its rows",
	"core: gap applied twice",
	"core: topic made anew taken for the old one",
	"core: frozen shard goes on",
	"core: imported cell gets no reminder",
	"core: lane message taken for a shard that has left",
	"core: a dead letter shows what only the proposer has",
	"leader: stale fetch accepted",
	"leader: failed entry forgotten",
	"leader: progress not read back",
	"leader: unknown outcome taken for success",
	"leader: unknown outcome sent again at once",
	"leader: lane acknowledged too far",
	"leader: merge does not wait for a missing head",
	"leader: gap reaches too far",
	"leader: topic made anew read for the old one",
	"leader: sources of a frozen shard go on",
	"leader: a repair of progress sends everything again",
	"leader: log time follows any clock",
	"connectors: progress of another cluster taken for our own",
}

// LevelBugs show only where builds of different feature levels are mixed.
var LevelBugs = []string{
	"core: row format changed before its level is in force",
	"core: sizes as the build would write",
}

// RecoveryBugs show only after recovery from a single node.
var RecoveryBugs = []string{
	"core: ids of the life before given again",
	"core: lanes of groups of different moments go on",
}

// RegroupBugs show only after a restore into another number of groups.
var RegroupBugs = []string{
	"core: a new group gets no broadcast tables",
	"core: a regrouping forgets undelivered records",
	"core: a regrouped cell gets no reminder",
	"leader: a new leader forgets the pause",
}

// ArchiveBugs show only after a restore from an archive.
var ArchiveBugs = []string{
	"replay: message applied before it was sent",
	"replay: shard imported before it was frozen",
	"replay: later commands are lost",
	"replay: an erasure reaches only one identifier",
}

// StateTopicBugs show only to a consumer that keeps the latest record of each key.
var StateTopicBugs = []string{
	"core: a restore republishes nothing",
	"core: a key that has come back is deleted",
	"leader: stale keys stay on a state topic",
	"fulfilment: a location that has lost its units is not told",
}

// LayoutBugs show only when nodes join, leave or lose their zone.
var LayoutBugs = []string{
	"layout: old replica retired before the new one votes",
	"layout: zones ignored",
	"layout: leaving replica not replaced first",
	"layout: files deleted before the replica has left",
}

// HealingBugs show only when a node stays away, or is cut off from one other.
var HealingBugs = []string{
	"layout: the leader alone decides that a node is lost",
	"layout: a node is lost as soon as it is away",
	"layout: a move waits for a dead node",
}

// LinkBugs show only while a link is cut, or Kafka is down for all nodes.
var LinkBugs = []string{
	"fitness: links between nodes are ignored",
	"fitness: a shared outage counts against the leader",
	"fitness: the balancer ignores broken links",
}

// BacklogBugs show only when a cluster that was down is compared with one that ran.
var BacklogBugs = []string{
	"leader: a partition is not waited for",
	"leader: groups catch up alone",
	"leader: log time leaps over a backlog",
}

// RetailBugs are in the operators of the retail topology.
var RetailBugs = []string{
	"policy: shadow in force",
	"allocation: rules of the version before",
	"allocation: policy changes in an attempt",
	"allocation: a claim given back counts in the next round",
	"allocation: no answer in time taken for a grant",
	"hold: a waiting claim gives units back",
	"inventory: withheld units promised",
}

// OrderBugs show only in a shop that takes reservations and keeps shelves of its own.
var OrderBugs = []string{
	"hold: a takeover gets units that were reclaimed",
	"allocation: goods that were not reserved stay on the shelf",
}

// BadDayBugs show only where stores and customers leave the usual course of an order.
var BadDayBugs = []string{
	"deadline: a location that has picked is not watched",
	"deadline: a miss outlasts its task",
	"money: a refund ignores the discount",
	"coupon: one lost line gives the coupon back",
}

// ServiceBugs show only where service contacts are routed.
var ServiceBugs = []string{
	"service: a new status forgets the load",
}

// PeopleBugs show only in identity resolution.
var PeopleBugs = []string{
	"customer: nothing passed on to a new home",
	"identity: the first evidence told stays",
}

// HouseholdBugs show only where people who share identifiers change their consent or are erased.
var HouseholdBugs = []string{
	"identity: an erasure takes all that it names",
	"identity: a grant reaches all that it names",
	"customer: a split drops withdrawals",
}

// CouponBugs show only where coupons are granted.
var CouponBugs = []string{
	"coupon: a granted unit goes back to the budget",
	"coupon: a reopened order leaves its coupon free",
	"coupon: a merge forgets the alias's coupons",
}

// SegmentBugs show only where segments are live.
var SegmentBugs = []string{"segment: an alias stays in its segments"}

// CreditBugs show only where sales are credited.
var CreditBugs = []string{
	"credit: a late link credits a sale twice",
	"credit: a journey stays behind in a move",
}

// DivisionBugs are in the partitioning of identifiers into customers.
var DivisionBugs = []string{
	"identity: a guard forgets who has joined",
}

// SearchBugs are in an order's search among the places of a large chain.
var SearchBugs = []string{
	"atlas: a bound that is too high",
}

// ClusterBugs show only with several real nodes.
var ClusterBugs = []string{
	"group: reads before an entry of the own term",
	"group: deposed leader reads without asking",
	"group: late answers count for a check of the leadership",
	"group: idempotency key forgotten after a leader change",
	"group: stale read names a newer index",
	"node: follower answers as the leader",
	"node: lost answer taken for nothing done",
}

// DiskBugs are in the handling of files.
var DiskBugs = []string{
	"disk: a sync is dropped",
	"disk: a failed sync is tried again",
	"disk: snapshot labelled ahead of its content",
	"disk: progress written before the rows",
	"disk: a checksum is not compared",
	"disk: a removed snapshot may come back in part",
}

var name = bugFromEnv()

// bugFromEnv exits on an unknown name: a typo would plant nothing and make the checkers
// look blind.
func bugFromEnv() string {
	bug := os.Getenv("ANABRANCH_PLANTED_BUG")
	all := slices.Concat(Bugs, LevelBugs, RecoveryBugs, RegroupBugs, ArchiveBugs, LayoutBugs, HealingBugs, BacklogBugs,
		RetailBugs, OrderBugs, BadDayBugs, ServiceBugs, PeopleBugs, HouseholdBugs, CouponBugs, CreditBugs, SegmentBugs,
		DivisionBugs, SearchBugs, LinkBugs, ClusterBugs, DiskBugs, StateTopicBugs)
	if bug != "" && !slices.Contains(all, bug) {
		fmt.Fprintf(os.Stderr, "ANABRANCH_PLANTED_BUG=%q is none of:\n  %s\n", bug, strings.Join(all, "\n  "))
		os.Exit(2)
	}
	return bug
}

// Plant activates a bug; "" activates none.
func Plant(bug string) { name = bug }

// Bug returns the name of the planted bug, or "".
func Bug() string { return name }

// Is reports whether the bug with this name is planted.
func Is(bug string) bool { return bug == name }

// MapOrder reports whether the bug with this name is planted, and if so leaves
// the list in the order that ranging over a map would give.
func MapOrder[T any](bug string, list []T) bool {
	if !Is(bug) {
		return false
	}
	m := map[int]T{}
	for i, x := range list {
		m[i] = x
	}
	i := 0
	for _, x := range m {
		list[i] = x
		i++
	}
	return true
}
