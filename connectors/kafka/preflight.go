package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"anabranch.dev/connectors"
)

// The first request versions with topic ids.
const (
	fetchWithIDs    = 13
	metadataWithIDs = 10
)

var errNoTopicIDs = fmt.Errorf("%w: the brokers do not support topic ids, which are required to detect a re-created topic; "+
	"Kafka 3.1 or newer is needed", connectors.ErrPermanent)

// CheckBrokers returns [connectors.ErrPermanent], with the reason, if the brokers can't serve a
// cluster with these topics. It needs no right and changes nothing.
func (a *Admin) CheckBrokers(ctx context.Context, topics []Topic) error {
	versions, err := a.fetchVersions(ctx)
	if err != nil {
		return markPermanent(permanentAdminErrors, err)
	}
	fetch, _ := versions.LookupMaxKeyVersion(kmsg.Fetch.Int16())
	metadata, _ := versions.LookupMaxKeyVersion(kmsg.Metadata.Int16())
	switch {
	case fetch < fetchWithIDs || metadata < metadataWithIDs:
		return fmt.Errorf("%w (they offer Fetch v%d and Metadata v%d, want v%d and v%d)", errNoTopicIDs, fetch, metadata, fetchWithIDs, metadataWithIDs)
	case a.delivery == ExactlyOnce && !versions.HasKey(kmsg.EndTxn.Int16()):
		return fmt.Errorf("%w: the brokers do not support transactions, which delivery %s needs; "+
			"%s works without transactions", connectors.ErrPermanent, ExactlyOnce, AtLeastOnce)
	}
	// New brokers that speak an old protocol among themselves give their topics no ids.
	_, err = a.DescribeTopics(ctx, topicNames(topics))
	_, err = connectors.SplitDenied(err)
	return markPermanent(permanentAdminErrors, err)
}

func (a *Admin) fetchVersions(ctx context.Context) (*kversion.Versions, error) {
	req := kmsg.NewPtrApiVersionsRequest()
	req.ClientSoftwareName, req.ClientSoftwareVersion = "anabranch", "unknown" // brokers refuse empty ones
	resp, err := req.RequestWith(ctx, a.client)
	if err == nil {
		err = kerr.ErrorForCode(resp.ErrorCode)
	}
	if err != nil {
		return nil, fmt.Errorf("request API versions: %w", err)
	}
	return kversion.FromApiVersionsResponse(resp), nil
}

// FindWeaknesses maps each setting or missing right that weakens a promise to the topics that it
// concerns. outputs are those among topics that the cluster writes its records to. Topics whose
// settings it may not read are returned as unchecked; missing ones are skipped.
func (a *Admin) FindWeaknesses(ctx context.Context, topics, outputs []Topic) (found map[string][]string, unchecked []string, err error) {
	details, err := listTopics(ctx, a.adm, topicNames(topics))
	if err != nil {
		return nil, nil, fmt.Errorf("describe topics: %w", err)
	}
	found = map[string][]string{}
	for _, t := range topics {
		var weaknesses []string
		switch d, output := details[t.Name], slices.Contains(outputs, t); {
		case errors.Is(d.Err, kerr.TopicAuthorizationFailed):
			if output && !t.Optional { // the others are reported by what reads them
				weaknesses = []string{"no right to Write: delivery will block at the first record for this topic " +
					"until you grant the ACL"}
			}
		case isTopicMissing(d.Err):
		default:
			settings, err := readSettings(ctx, a.adm, t.Name)
			if err = cmp.Or(d.Err, err); isAny(err, permanentAdminErrors) {
				unchecked = append(unchecked, t.Name)
			} else if err != nil {
				return nil, nil, fmt.Errorf("topic %s: %w", t.Name, err)
			}
			replicas := d.Partitions.NumReplicas()
			for _, p := range d.Partitions {
				replicas = min(replicas, len(p.Replicas))
			}
			weaknesses = judgeSettings(t, output, replicas, settings)
		}
		for _, w := range weaknesses {
			found[w] = append(found[w], t.Name)
		}
	}
	return found, unchecked, nil
}

// judgeSettings ignores settings that are not shown: not every service has all of them.
func judgeSettings(t Topic, output bool, replicas int, settings map[string]string) (weaknesses []string) {
	note := func(format string, args ...any) { weaknesses = append(weaknesses, fmt.Sprintf(format, args...)) }
	switch inSync, err := strconv.Atoi(settings[settingMinInSync]); {
	case replicas == 1:
		note("replication factor 1: losing one broker loses its records")
	case err != nil:
	case inSync < safeInSync:
		note("%s=%d: an acknowledged record may be on one broker only, and be lost with it", settingMinInSync, inSync)
	case inSync >= replicas:
		note("%s=%d of %d replicas: nothing can be written while one broker is down", settingMinInSync, inSync, replicas)
	}
	if strings.EqualFold(settings[settingUnclean], "true") {
		note("%s=true: a replica that is behind may become leader and drop acknowledged records", settingUnclean)
	}
	if policy := settings[settingCleanup]; !t.Compacted && strings.Contains(policy, "compact") {
		note("%s=%s: compaction may remove a record before it is read, if a later record has the same key",
			settingCleanup, policy)
	}
	if limit, err := strconv.Atoi(settings[settingMaxBytes]); output && err == nil && limit < gzipAboveBytes {
		note("%s=%d: larger batches are split, and a larger record blocks delivery; raise the setting to %d",
			settingMaxBytes, limit, maxBatchBytes)
	}
	return weaknesses
}
