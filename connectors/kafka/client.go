package kafka

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"anabranch.dev/internal/lib/wait"
)

// newClient returns a client with the shared connection options and more. It dials lazily.
func (c *Config) newClient(more ...kgo.Opt) (*kgo.Client, error) {
	opts := []kgo.Opt{
		kgo.SeedBrokers(c.Brokers...),
		kgo.ClientID("anabranch"),
		kgo.Dialer(brokerDialer.dialHost),
		kgo.RetryTimeout(c.TransactionTimeout),
		kgo.RequestRetries(maxRequestRetries),
		// The defaults, 250 ms and 5 s, would be the largest part of a failover.
		kgo.RetryBackoffFn(retryBackoff),
		kgo.MetadataMinAge(50 * time.Millisecond),
		kgo.DisableClientMetrics(),
	}
	if c.TLS != nil {
		if err := c.TLS.openFiles(cmp.Or(c.Log, slog.Default())); err != nil {
			return nil, err
		}
		opts = append(opts, kgo.Dialer(c.TLS.dialBroker))
	}
	if c.dial != nil {
		opts = append(opts, kgo.Dialer(c.dial))
	}
	if c.SASL != nil {
		mechanism, err := c.SASL.loadMechanism(c.Log)
		if err != nil {
			return nil, err
		}
		opts = append(opts, kgo.SASL(mechanism))
	}
	return kgo.NewClient(append(opts, more...)...)
}

// maxRequestRetries lets the retries of a request last as long as Kafka needs to replace a dead broker.
const maxRequestRetries = 60

// retryBackoff doubles from 20 ms to 250 ms. Decisions may wait that long after Kafka has replaced a dead broker.
func retryBackoff(tries int) time.Duration {
	return min(20*time.Millisecond<<min(max(tries-1, 0), 6), 250*time.Millisecond)
}

// awaitRetry sleeps for the backoff. It returns false if ctx ends first.
func awaitRetry(ctx context.Context, tries int) bool {
	return wait.Sleep(ctx, retryBackoff(tries))
}

func (s *SASL) loadMechanism(log *slog.Logger) (sasl.Mechanism, error) {
	if _, err := s.readPassword(); err != nil {
		return nil, err
	}
	scramAuth := func(context.Context) (scram.Auth, error) {
		password, err := s.readPassword()
		return scram.Auth{User: s.User, Pass: password}, err
	}
	switch s.Mechanism {
	case MechanismOAuthBearer:
		return s.loadOAuth(log)
	case MechanismAWSMSKIAM:
		return cmp.Or(s.AWS, &AWS{}).loadMechanism(log)
	case MechanismScramSHA256:
		return scram.Sha256(scramAuth), nil
	case MechanismScramSHA512:
		return scram.Sha512(scramAuth), nil
	default:
		return plain.Plain(func(context.Context) (plain.Auth, error) {
			password, err := s.readPassword()
			return plain.Auth{User: s.User, Pass: password}, err
		}), nil
	}
}

// readPassword is read for each connection: it may be changed while we run.
func (s *SASL) readPassword() (string, error) {
	if s.PasswordFile == "" {
		return s.Password, nil
	}
	b, err := os.ReadFile(s.PasswordFile)
	if err != nil {
		return "", fmt.Errorf("kafka.sasl.password_file: %w", err)
	}
	return strings.TrimRight(string(b), "\r\n"), nil
}
