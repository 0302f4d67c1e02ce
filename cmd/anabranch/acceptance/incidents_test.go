package acceptance

import (
	"cmp"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"anabranch.dev/connectors/kafka"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// incident is something that happens to a cluster, what 'cluster status' then says, and what the operator does.
type incident struct {
	name     string
	tier     tier.Tier // Full unless set
	settings string    // more of the section cluster
	apache   bool      // the broker is Apache Kafka

	begin func(*scene) // starts the nodes; nil forms a healthy cluster
	cause func(*scene)
	// line is a pattern for the start of the status's very first line. No second problem may follow.
	line string
	// advice is a pattern for the line below. What its group matches is run as a command, after mend.
	advice string
	mend   func(*scene) // does what the advice asks for in words
	after  func(*scene) // checks more once all is well
}

func TestIncidents(t *testing.T) {
	t.Parallel()
	for _, in := range incidents {
		t.Run(in.name, func(t *testing.T) {
			tier.Require(t, cmp.Or(in.tier, tier.Full))
			t.Parallel()
			in.playOut(newScene(t, &in))
		})
	}
}

func (in *incident) playOut(s *scene) {
	do := func(step func(*scene)) {
		if step != nil {
			step(s)
		}
	}
	if in.begin == nil {
		s.form()
		s.awaitAllWell()
	}
	do(in.begin)
	do(in.cause)

	pattern := `^` + in.line + `.*`
	if in.advice != "" {
		pattern += `\n   -> .*` + in.advice + `.*`
	}
	match := s.awaitCommand(pattern+`(?:\n\n|$)`, "cluster", "status")
	s.t.Log(strings.TrimSpace(match[0]))

	do(in.mend)
	for _, command := range match[1:] {
		s.requireCommand(strings.Fields(command)...)
	}
	s.awaitAllWell()
	s.decideOrder("after-the-incident")
	do(in.after)
	for _, n := range s.nodes {
		if n != nil {
			s.checkLogKeys(n)
		}
	}
}

var incidents = []incident{
	{
		name: "Kafka is down",
		cause: func(s *scene) {
			s.broker.kill(s.t)
			s.nodes[0].Submit(order("undelivered", 1))
			s.awaitAlarm("delivery_stalled")
			s.awaitCommand(`FINDING\n +cluster +Kafka is unreachable.*\n\n`, "verify") // and no node is blamed
		},
		line:   `1\. Kafka is unreachable: .*connection refused`,
		advice: `check the brokers 127.*do not restart nodes`,
		mend:   func(s *scene) { s.broker.restart(s.t) },
	}, {
		name: "Kafka hangs",
		cause: func(s *scene) {
			s.broker.(*ownKafka).Signal(syscall.SIGSTOP)
			s.awaitAlarm("input_stalled")
		},
		line:   `1\. Kafka is unreachable`,
		advice: `check the brokers`,
		mend:   func(s *scene) { s.broker.(*ownKafka).Signal(syscall.SIGCONT) },
	}, {
		name: "the nodes start without Kafka",
		cause: func(s *scene) {
			s.killAll()
			s.broker.kill(s.t)
			s.startStopped()
		},
		line:   `1\. Kafka is unreachable`,
		advice: `check the brokers`,
		mend:   func(s *scene) { s.broker.restart(s.t) },
	}, {
		name: "the progress topic is deleted",
		cause: func(s *scene) {
			for _, id := range []string{"before-1", "before-2", "before-3"} { // a group that is at the topic's start misses nothing
				s.decideOrder(id)
			}
			s.settle(0)
			s.killAll() // so that every group finds it out as it starts, and none after the repair
			_, err := s.openAdmin().DeleteTopic(s.t.Context(), kafka.SharedProgressTopic("dev"))
			s.requireNoError(err)
			s.startStopped()
			s.awaitCommand(`(?: leader .*  (?:ready|stopped)\n(?s:.*)){4}`, "cluster", "status")
		},
		line:   `1\. groups? .*progress is lost`,
		advice: `run: anabranch (cluster repair-progress)`,
	}, {
		name: "an input topic is missing",
		begin: func(s *scene) {
			_, err := s.openAdmin().DeleteTopic(s.t.Context(), "retail.sales")
			s.requireNoError(err)
			s.form()
		},
		line:   `1\. not read: retail.sales, waiting: the topic doesn't exist`,
		advice: `create the topic`,
		mend:   func(s *scene) { makeTopics(s.t, s.broker.address()) },
	}, {
		name: "an input topic is made anew",
		cause: func(s *scene) {
			s.decideOrder("before")
			_, err := s.openAdmin().DeleteTopic(s.t.Context(), "retail.sales")
			s.requireNoError(err)
			makeTopics(s.t, s.broker.address())
			s.awaitAlarm("input_stopped")
		},
		line:   `1\. not read: retail.sales, stopped: `,
		advice: `accept the loss of its unread records with 'anabranch (cluster accept-gap)'`,
	}, {
		name:   "the leaders all add partitions",
		apache: true,
		begin: func(s *scene) {
			ensureTopics(s.t, s.broker.address(), []kafka.Topic{{Name: kafka.SharedProgressTopic("dev"), Partitions: 1, Compacted: true}})
			s.form()
		},
		line: `All is well`,
		after: func(s *scene) {
			for _, n := range s.nodes {
				if strings.Contains(n.Output(), "INVALID_PARTITIONS") {
					s.t.Errorf("Kafka is blamed:\n%s", n.Output())
				}
			}
		},
	}, {
		name: "the cluster is paused while orders come",
		cause: func(s *scene) {
			s.requireCommand("cluster", "pause")
			s.sendOrder("meanwhile")
			s.awaitCommand(`"catching_up"`, "cluster", "status", "-o", "json")
		},
		line:   `1\. no events are processed: the cluster is paused`,
		advice: `resume with: anabranch (cluster pause --undo)`,
	}, {
		name: "the cluster starts paused",
		cause: func(s *scene) {
			s.requireCommand("cluster", "pause")
			s.killAll()
			s.sendOrder("meanwhile")
			s.startStopped()
			s.awaitCommand(`"catching_up"`, "cluster", "status", "-o", "json")
		},
		line:   `1\. no events are processed: the cluster is paused`,
		advice: `resume with: anabranch (cluster pause --undo)`,
	}, {
		name:   "the cluster is not formed",
		tier:   tier.CI,
		begin:  (*scene).startStopped,
		line:   `1\. the cluster has not been created`,
		advice: `anabranch (cluster init)`,
	}, {
		name:   "a new node is not added",
		cause:  func(s *scene) { s.asked = []int{s.startStranger()} },
		line:   `1\. node n4 is not a member of cluster dev`,
		advice: `with a member's address in --addr: anabranch (cluster add .*)`,
		mend:   func(s *scene) { s.asked = []int{0} },
	}, {
		name:   "a node is down",
		cause:  func(s *scene) { s.kill(2) },
		line:   `1\. node n3 is unreachable: `,
		advice: `start the node`,
		mend:   (*scene).startStopped,
	}, {
		name:     "a node is lost and none is spare",
		settings: ", replication_factor: 3, heal_after: 3s",
		cause:    func(s *scene) { s.kill(2) },
		line:     `1\. node n3 is considered lost .* no other node can take its replicas`,
		advice:   `start a new node .*'anabranch cluster add'`,
		mend: func(s *scene) {
			if code, out := s.runCommand("cluster", "status"); code != 3 {
				s.t.Errorf("cluster status = %d; want 3: %s", code, out)
			}
			spare := s.startStranger()
			s.requireCommand("cluster", "add", "n4", s.peers[spare])
			healed := s.awaitCommand(`^1\. node n3 is considered lost .* no group needs it.*\n.*: anabranch (cluster remove .*)`, "cluster", "status")
			s.requireCommand(strings.Fields(healed[1])...)
		},
	}, {
		name:     "a node is away for maintenance",
		settings: ", replication_factor: 3",
		cause: func(s *scene) {
			s.requireCommand("cluster", "drain", "n3")
			s.kill(2)
		},
		line:   `1\. node n3 is drained and unreachable`,
		advice: `start the node .*'anabranch (cluster drain n3 --undo)'`,
		mend:   (*scene).startStopped,
	}, {
		name: "the first address hangs",
		cause: func(s *scene) {
			s.asked = []int{0, 1}
			s.nodes[0].Signal(syscall.SIGSTOP)
			s.requireCommand("cluster", "pause", "--undo") // a write goes to the next address too
		},
		line:   `1\. node n1 is unreachable: `,
		advice: `restart the node if it hangs`,
		mend: func(s *scene) {
			s.kill(0)
			s.start(0)
		},
	}, {
		name: "the majority is down",
		tier: tier.CI,
		cause: func(s *scene) {
			s.kill(1)
			s.kill(2)
		},
		line:   `1\. nodes n2, n3 are unreachable, so groups 0, 1, 2, 3 have no leader`,
		advice: `start n2, n3`,
		mend:   (*scene).startStopped,
	}, {
		name: "no replica that answers knows the voters",
		cause: func(s *scene) {
			s.decideOrder("before")
			s.killAll()
			remove(s.t, newest(s.t, s.data(0), "node/group-0/log/*.wal"))
			s.start(0)
			s.nodes[0].AwaitOutput("replica is not replaced")
		},
		line: `1\. nodes n2, n3 are unreachable, so groups 0, 1, 2, 3 have no leader`,
		// The damage is a cause of its own.
		advice: `start n2, n3.*\n2\. the replica of group 0 on node n1 is corrupt.*\n   -> start any nodes that are down`,
		mend:   (*scene).startStopped,
	}, {
		name: "all nodes are down",
		cause: func(s *scene) {
			s.asked = []int{0, 1, 2}
			s.killAll()
		},
		line: `anabranch: (?:\S+ no node listens there; ){3}start the node`,
		mend: (*scene).startStopped,
	}, {
		name:   "a node is left drained",
		cause:  func(s *scene) { s.requireCommand("cluster", "drain", "n2") },
		line:   `1\. node n2 is drained`,
		advice: `return the node to service: anabranch (cluster drain .*)`,
	}, {
		name: "the node that is asked has other settings",
		cause: func(s *scene) {
			s.editConfig(0, "kafka: {", "kafka: {on_gap: skip, ")
			s.restartNode(0)
		},
		line:   `1\. node n1 has settings that differ from the other nodes, where on_gap is`,
		advice: `make the configurations match and restart`,
		mend: func(s *scene) {
			s.editConfig(0, "on_gap: skip, ", "")
			s.restartNode(0)
		},
	}, {
		name: "the token goes to one address only",
		begin: func(s *scene) {
			tokens := filepath.Join(s.dir, "tokens")
			process.Start(s.t, "token", "create", tokens).AwaitExit()
			s.flags = []string{"--token-file", tokens}
			for i := range s.nodes {
				s.editConfig(i, "privacy:", "http: {auth: {tokens_file: "+tokens+"}}\nprivacy:")
			}
			s.startStopped()
			s.requireCommand("cluster", "init")
		},
		line:  `All is well`,
		after: func(s *scene) { s.awaitCommand(`(?: +\d +\d+  n1, n2, n3\n){4}\nnothing is off`, "verify", s.apis[0]) },
	},
	newMixedBuilds(process.Releases[1], `older build; run the same build on every node \(503 unavailable\)`), // it has no lists
	newMixedBuilds(process.Releases[2], `"order": "before"`),
	newMixedBuilds(process.Releases[3], `"order": "before"`),
}

// newMixedBuilds is an upgrade that has stopped after the first node. listed is what that node answers for a list.
func newMixedBuilds(release process.Release, listed string) incident {
	return incident{
		name: "builds are mixed with " + release.Version,
		begin: func(s *scene) {
			for i := range s.nodes {
				s.nodes[i] = process.BuildRelease(s.t, release).StartServe(s.t, s.configs[i])
			}
			s.requireCommand("cluster", "init")
			s.decideOrder("before")
		},
		cause: func(s *scene) {
			s.restartNode(0)
			s.awaitCommand(listed, "list", "orders", "-o", "json")
		},
		line:   `1\. some nodes support feature level \d+; level \d+ is active, because n2, n3 may not support the higher level`,
		advice: `run the same build on every node, then: anabranch (cluster upgrade)`,
		mend: func(s *scene) {
			for i := 1; i < len(s.nodes); i++ {
				s.restartNode(i)
				s.caughtUp(i)
			}
		},
		after: func(s *scene) { s.requireCommand("list", "orders") },
	}
}
