package node

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"anabranch.dev/internal/testing/apachekafka"
	"anabranch.dev/internal/testing/countertest"
	"anabranch.dev/internal/testing/tier"
)

// A denial takes a right away, and returns what grants it again.
type denial func() (grant func())

func TestDeliveryHealsOnEmbedded(t *testing.T) {
	t.Parallel()
	b := startBroker(t, 0, allTopics...)
	deny := func(f kfake.Fault) denial {
		f.Count = -1
		return func() func() { return b.Cluster().Fault(f).Remove }
	}
	testDeliveryHeals(t, b.Addr(),
		deny(kfake.Fault{Keys: []kmsg.Key{kmsg.InitProducerID}, Err: kerr.TransactionalIDAuthorizationFailed}),
		deny(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Topic: "t.totals", Err: kerr.TopicAuthorizationFailed}))
}

func TestDeliveryHealsOnApache(t *testing.T) {
	tier.Require(t, tier.Full) // starts a broker of its own; the test above has the same denials
	broker := apachekafka.Run(t, apachekafka.Config{Properties: map[string]string{"broker.session.timeout.ms": "60000",
		"authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer", "allow.everyone.if.no.acl.found": "true"}}).Addrs()[0]
	adm := newAdmin(t, broker)
	if created, err := adm.CreateTopics(patient(t), partitions, 1, nil, allTopics...); err != nil || created.Error() != nil {
		t.Fatal(err, created.Error())
	}
	// A resource that has an ACL denies whatever none allows.
	deny := func(on *kadm.ACLBuilder) denial {
		acl := on.ResourcePatternType(kadm.ACLPatternPrefixed).Allow("User:*").AllowHosts("*").Operations(kadm.OpDescribe)
		create := func() {
			results, err := adm.CreateACLs(patient(t), acl)
			for _, r := range results {
				err = errors.Join(err, r.Err)
			}
			if err != nil {
				t.Fatal(err)
			}
			eventually(t, "the broker to know the ACL", func() bool {
				found, err := adm.DescribeACLs(patient(t), acl)
				return err == nil && len(found) == 1 && len(found[0].Described) == 1
			})
		}
		return func() func() {
			create()
			return func() { acl.Operations(kadm.OpAll); create() }
		}
	}
	testDeliveryHeals(t, broker, deny(kadm.NewACLs().TransactionalIDs("test-")), deny(kadm.NewACLs().Topics("t.totals")))
}

// testDeliveryHeals takes one leadership through one refusal after another.
func testDeliveryHeals(t *testing.T, broker string, denyIDs, denyTopic denial) {
	grant := denyIDs()
	r := start(t, newConfig(t, t.TempDir(), broker))
	defer r.mustEnd()
	r.outcome("first", "b", 0)
	r.awaitRefusal("no right to Write transactional ids with the prefix test-", "grant the ACL")
	grant()
	r.awaitAlarm("", true)

	grant = denyTopic()
	r.outcome("second", "b", 0)
	r.awaitRefusal("no right to Write topic t.totals", "grant the ACL")
	grant()
	r.awaitAlarm("", true)
	expectOnce(t, broker, "b", 2)

	const many = 300
	limitBatches(t, broker, "200")
	var backlog [][]byte
	for i := range many {
		backlog = append(backlog, countertest.Line(fmt.Sprint(i), "a", 1))
	}
	produce(t, broker, backlog...)
	consume(t, broker, "t.totals", 2+many)

	long := strings.Repeat("c", 100)
	r.outcome("large", long, 0)
	r.outcome("behind", "a", 0)
	r.awaitRefusal("topic t.totals rejects a record of 214 bytes", "raise max.message.bytes of topic t.totals")
	limitBatches(t, broker, "1048588")
	r.awaitAlarm("", true)
	consume(t, broker, "t.totals", 2+many+2)
	expectOnce(t, broker, "a", many+1)
	expectOnce(t, broker, long, 1)
}

// awaitRefusal waits until alarm and delivery state name a cause.
func (r *running) awaitRefusal(cause, remedy string) {
	r.t.Helper()
	eventually(r.t, cause, func() bool {
		s, err := r.Status(patient(r.t))
		if err != nil || len(s.Alarms) != 1 || len(s.Groups) != 1 {
			return false
		}
		a, delivery := s.Alarms[0], s.Groups[0].Delivery
		return a.Code == "delivery_refused" && strings.Contains(a.Message, cause) && strings.HasPrefix(a.Action, remedy) &&
			strings.HasPrefix(delivery, "refused: "+cause)
	})
}

// limitBatches sets max.message.bytes of the totals, and waits until the broker shows it.
func limitBatches(t *testing.T, broker, bytes string) {
	t.Helper()
	const setting = "max.message.bytes"
	adm := newAdmin(t, broker)
	altered, err := adm.AlterTopicConfigs(patient(t), []kadm.AlterConfig{{Name: setting, Value: &bytes}}, "t.totals")
	if err != nil || altered[0].Err != nil {
		t.Fatalf("set %s: %v, %v", setting, altered, err)
	}
	eventually(t, "the new limit", func() bool {
		described, err := adm.DescribeTopicConfigs(patient(t), "t.totals")
		return err == nil && slices.ContainsFunc(described[0].Configs, func(c kadm.Config) bool { return c.Key == setting && c.MaybeValue() == bytes })
	})
}
