package kafka

import (
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"anabranch.dev/connectors"
)

// fencedErrors are a broker's replies to a producer whose transactional id was taken over.
var fencedErrors = []error{kerr.ProducerFenced, kerr.InvalidProducerEpoch}

// permanentErrors are the replies that a retry can't change.
var permanentErrors = []error{
	kerr.MessageTooLarge,
	kerr.RecordListTooLarge,
	kerr.InvalidRecord,
	kerr.InvalidTimestamp,
	kerr.InvalidTopicException,
	kerr.PolicyViolation,
	kerr.UnsupportedVersion,
	kerr.UnsupportedCompressionType,
	kerr.TopicAuthorizationFailed,
	kerr.ClusterAuthorizationFailed,
	kerr.TransactionalIDAuthorizationFailed,
	kerr.InvalidTransactionTimeout,
}

func isAny(err error, list []error) bool {
	return slices.ContainsFunc(list, func(e error) bool { return errors.Is(err, e) })
}

// errorSeverity ranks the errors of one call's records: a fenced or permanent one explains the others.
func errorSeverity(err error) int {
	switch {
	case err == nil:
		return 0
	case isAny(err, fencedErrors):
		return 3
	case isAny(err, permanentErrors):
		return 2
	default:
		return 1
	}
}

// classifyProduceError classifies an error from before the commit. Nothing is committed, so unclassified
// errors may be retried.
func classifyProduceError(err error) error {
	if isAny(err, fencedErrors) {
		return fmt.Errorf("%w: %w", connectors.ErrFenced, err)
	}
	return markPermanent(permanentErrors, err)
}

// classifyCommitError classifies an error of a commit. Fenced or not, the broker may have committed: a
// response can be lost, and the client retries by itself.
func classifyCommitError(err error) error {
	if isAny(err, fencedErrors) {
		return fmt.Errorf("%w: %w", connectors.ErrFenced, err)
	}
	return fmt.Errorf("%w: %w", connectors.ErrMaybe, err)
}

// markPermanent wraps [connectors.ErrPermanent] around an error that is in the list.
func markPermanent(list []error, err error) error {
	if isAny(err, list) {
		return fmt.Errorf("%w: %w", connectors.ErrPermanent, err)
	}
	return err
}

// permanentAdminErrors are the replies to describing or creating a topic that a retry can't change.
var permanentAdminErrors = append(slices.Clone(permanentErrors),
	kerr.SaslAuthenticationFailed,
	kerr.UnsupportedSaslMechanism,
	kerr.IllegalSaslState,
	kerr.InvalidPartitions,
	kerr.InvalidReplicationFactor,
	kerr.InvalidConfig,
)

func isTopicMissing(err error) bool {
	return errors.Is(err, connectors.ErrTopicMissing) || errors.Is(err, kerr.UnknownTopicOrPartition)
}

// progressLostf formats a permanent [connectors.ErrProgressLost].
func progressLostf(format string, args ...any) error {
	return fmt.Errorf("%w: %w: "+format, append([]any{connectors.ErrProgressLost, connectors.ErrPermanent}, args...)...)
}
