package kafka

import (
	"errors"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"anabranch.dev/connectors"
)

func TestCheckBrokers(t *testing.T) {
	noTransactions := kversion.V3_6_0()
	noTransactions.SetMaxKeyVersion(kmsg.EndTxn.Int16(), -1)
	for _, c := range []struct {
		versions *kversion.Versions
		delivery Delivery
		want     string
	}{
		{kversion.V3_1_0(), ExactlyOnce, ""}, {kversion.V3_0_0(), AtLeastOnce, "do not support topic ids"},
		{noTransactions, AtLeastOnce, ""}, {noTransactions, ExactlyOnce, "do not support transactions"},
	} {
		_, b := startFake(t, kfake.MaxVersions(c.versions))
		admin, err := NewAdmin(Config{Brokers: b.addrs, Delivery: c.delivery})
		if err != nil {
			t.Fatal(err)
		}
		defer admin.Close()
		err = admin.CheckBrokers(b.ctx, nil)
		if (err == nil) != (c.want == "") || err != nil && !(errors.Is(err, connectors.ErrPermanent) && strings.Contains(err.Error(), c.want)) {
			t.Errorf("CheckBrokers for %s = %v; want %q", c.delivery, err, c.want)
		}
	}
}

// A partition must never be opened in the log under an empty id.
func TestTopicWithoutIDIsRefused(t *testing.T) {
	_, b := startFake(t, kfake.MaxVersions(kversion.V2_7_0()), kfake.SeedTopics(1, "in"))
	_, err := b.fetcher().Describe(b.ctx, []string{"in"})
	wantErrorText(t, err, "do not support topic ids")
}

func TestJudgeSettings(t *testing.T) {
	for _, c := range []struct {
		replicas             int
		setting, value, want string
	}{
		{3, settingMinInSync, "2", ""}, {3, settingUnclean, "false", ""}, {3, settingMaxBytes, "1048576", ""},
		{1, settingMinInSync, "1", "replication factor 1"},
		{3, settingMinInSync, "1", "min.insync.replicas=1"},
		{3, settingMinInSync, "3", "min.insync.replicas=3 of 3 replicas"},
		{3, settingUnclean, "true", "unclean.leader.election.enable=true"},
		{3, settingCleanup, "compact,delete", "cleanup.policy=compact,delete"},
		{3, settingMaxBytes, "65536", "max.message.bytes=65536"},
	} {
		found := judgeSettings(Topic{}, true, c.replicas, map[string]string{c.setting: c.value})
		if got, _, _ := strings.Cut(strings.Join(found, ""), ":"); got != c.want || len(found) > 1 {
			t.Errorf("judgeSettings(%+v) = %q", c, found)
		}
	}
}
