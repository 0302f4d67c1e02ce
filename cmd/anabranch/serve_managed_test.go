package main

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"anabranch.dev/connectors/kafka"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/testing/process"
)

const (
	uncleanElection = "unclean.leader.election.enable"
	minInSync       = "min.insync.replicas"
)

// A managedService is emulated by three fake brokers.
type managedService struct {
	name     string
	versions *kversion.Versions
	weakness string      // a setting that its users' topics have by default
	fixed    []string    // settings that a client may not choose
	refusal  *kerr.Error // of those, and of any replication factor but 3
}

func capVersions(produce, fetch, metadata int16) *kversion.Versions {
	v := kversion.V3_1_0()
	v.SetMaxKeyVersion(kmsg.Produce.Int16(), produce)
	v.SetMaxKeyVersion(kmsg.Fetch.Int16(), fetch)
	v.SetMaxKeyVersion(kmsg.Metadata.Int16(), metadata)
	return v
}

func (s managedService) startBrokers(t *testing.T) *kfake.Cluster {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(3), kfake.MaxVersions(s.versions), kfake.BrokerConfigs(map[string]string{minInSync: "2"}))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	return cluster
}

func (s managedService) enforcePolicy(cluster *kfake.Cluster) {
	cluster.ControlKey(kmsg.CreateTopics.Int16(), func(req kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		topic := req.(*kmsg.CreateTopicsRequest).Topics[0]
		fixed := slices.ContainsFunc(topic.Configs, func(c kmsg.CreateTopicsRequestTopicConfig) bool { return slices.Contains(s.fixed, c.Name) })
		if s.refusal == nil || !fixed && topic.ReplicationFactor == 3 {
			return nil, nil, false
		}
		resp := req.ResponseKind().(*kmsg.CreateTopicsResponse)
		resp.Topics = []kmsg.CreateTopicsResponseTopic{{Topic: topic.Topic, ErrorCode: s.refusal.Code}}
		return resp, nil, true
	})
}

func TestServeOnEmulatedServices(t *testing.T) {
	t.Parallel()
	for _, s := range []managedService{
		{name: "MSK", versions: kversion.V3_6_0(), weakness: uncleanElection + "=true"},
		{name: "MSK Serverless", versions: kversion.V3_6_0(), fixed: []string{uncleanElection, minInSync}, refusal: kerr.InvalidConfig},
		{name: "Confluent Cloud", versions: kversion.Stable(), fixed: []string{uncleanElection}, refusal: kerr.PolicyViolation},
		{name: "Aiven", versions: kversion.V3_8_0(), weakness: minInSync + "=1"},
		{name: "Redpanda with topic ids", versions: capVersions(7, 13, 12)},
	} {
		t.Run(s.name, func(t *testing.T) {
			cluster := s.startBrokers(t)
			o := newKafkaOwner(t, cluster.ListenAddrs()[0])
			o.createTopic("retail.sales", false, strings.Fields(s.weakness)...)
			s.enforcePolicy(cluster)
			n := process.StartServe(t, serveConfig(t, t.TempDir(), "n1", cluster.ListenAddrs()[0], ""))
			n.AwaitOutput(`"msg":"output topics made"`)
			n.AwaitOutput(`"msg":"ready"`)
			stock(n, "glasses-7", 9)
			o.decideOrder("W-1")
			if s.weakness != "" {
				n.AwaitOutput(`"what":"` + s.weakness + `[^"]*","topics":\["retail.sales"\]`)
			} else if strings.Contains(n.Output(), "weakens") {
				t.Errorf("a warning without cause:\n%s", n.Output())
			}
			made, err := o.adm.DescribeTopicConfigs(o.ctx, "retail.allocations", kafka.SharedProgressTopic("shop"))
			if err != nil {
				t.Fatal(err)
			}
			for _, topic := range made {
				own := map[string]string{}
				for _, c := range topic.Configs {
					if c.Source == kmsg.ConfigSourceDynamicTopicConfig {
						own[c.Key] = c.MaybeValue()
					}
				}
				for name, want := range map[string]string{uncleanElection: "false", minInSync: "2"} {
					if own[name] != want && !slices.Contains(s.fixed, name) {
						t.Errorf("%s of %s = %q; want %s", name, topic.Name, own[name], want)
					}
				}
			}
		})
	}
}

func TestServeRefusesEmulatedServices(t *testing.T) {
	for _, s := range []managedService{
		{name: "MSK on Kafka 2.8", versions: kversion.V2_8_0()},
		{name: "Redpanda without topic ids", versions: capVersions(7, 11, 8)},
		{name: "Event Hubs", versions: capVersions(7, 6, 5)},
	} {
		t.Run(s.name, func(t *testing.T) {
			dir := t.TempDir()
			p := process.Start(t, "serve", "--config", serveConfig(t, dir, "n1", s.startBrokers(t).ListenAddrs()[0], ""))
			if code := p.AwaitExit(); code != ui.ExitFailed || !oneLine(p.Output(), "do not support topic ids") {
				t.Errorf("exit code %d, output:\n%s\nwant one line about topic ids", code, p.Output())
			}
			if _, err := os.Stat(dir + "/n1/node"); err == nil {
				t.Error("a cluster was formed")
			}
		})
	}
}
