package kafka

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"anabranch.dev/connectors"
)

// refusals are the answers to looking for a topic and making it that asking
// again can't change.
var refusals = append(slices.Clone(permanent),
	kerr.SaslAuthenticationFailed,
	kerr.UnsupportedSaslMechanism,
	kerr.IllegalSaslState,
	kerr.InvalidPartitions,
	kerr.InvalidReplicationFactor,
	kerr.InvalidConfig,
)

// CreateMissing makes those of the topics that don't exist and returns their
// names. It leaves the others as they are, so that it needs no right to make
// topics when there is nothing to make. An error that wraps
// [connectors.ErrPermanent] does not go away by itself.
func (a *Admin) CreateMissing(ctx context.Context, topics []Topic) (made []string, err error) {
	names := make([]string, len(topics))
	for i, t := range topics {
		names[i] = t.Name
	}
	present, err := a.Describe(ctx, names)
	if err != nil {
		return nil, mapRefusal(err)
	}
	var faults []error
	for i, t := range topics {
		if slices.ContainsFunc(present, func(info connectors.TopicInfo) bool { return info.Name == t.Name }) {
			continue
		}
		if err := ensure(ctx, a.adm, &topics[i]); err != nil {
			faults = append(faults, mapRefusal(fmt.Errorf("topic %s is missing and can't be made: %w", t.Name, err)))
			continue
		}
		made = append(made, t.Name)
	}
	return made, errors.Join(faults...)
}

func mapRefusal(err error) error {
	if isAny(err, refusals) {
		return fmt.Errorf("%w: %w", connectors.ErrPermanent, err)
	}
	return err
}

// CheckCleanup refuses, with [connectors.ErrPermanent], every topic that must be compacted
// and is not. It passes over missing topics, and returns the names of those whose
// settings it has no right to read.
func (a *Admin) CheckCleanup(ctx context.Context, topics []Topic) (unchecked []string, err error) {
	var faults []error
	for _, t := range topics {
		if !t.Compacted {
			continue
		}
		switch policy, err := cleanupPolicy(ctx, a.adm, t.Name); {
		case missing(err):
		case errors.Is(err, kerr.TopicAuthorizationFailed):
			unchecked = append(unchecked, t.Name)
		case err != nil:
			return nil, fmt.Errorf("topic %s: %w", t.Name, err)
		case policy != "compact":
			faults = append(faults, fmt.Errorf("%w: topic %s: cleanup.policy is %q, want compact", connectors.ErrPermanent, t.Name, policy))
		}
	}
	return unchecked, errors.Join(faults...)
}

// recreateOutputs makes deleted output topics again. It looks only after a failed Send,
// so that a change of leader costs no request more.
func (s *Sink) recreateOutputs(ctx context.Context) error {
	if !s.sendFailed {
		return nil
	}
	admin, err := NewAdmin(s.cfg)
	if err != nil {
		return err
	}
	defer admin.Close()
	made, err := admin.CreateMissing(ctx, s.cfg.Outputs)
	if len(made) > 0 {
		s.cfg.Log.Warn("output topics were missing and are made again", "topics", made)
	}
	if err != nil {
		return fmt.Errorf("output topics: %v", err) // never permanent: somebody else may make them
	}
	s.sendFailed = false
	return nil
}
