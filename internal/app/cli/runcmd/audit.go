package runcmd

import (
	"context"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/internal/app/assembly"
)

// openAudit returns what records a node's reads of customers, or nil without a topic.
func (c *closers) openAudit(cfg kafka.Config, topic, node string) (access.AuditFunc, error) {
	if topic == "" {
		return nil, nil
	}
	auditor, err := kafka.NewAuditor(cfg, topic, node)
	if err != nil {
		return nil, err
	}
	c.deferClose(func() error { auditor.Close(); return nil })
	return func(ctx context.Context, name, route string, customers []string) error {
		return auditor.RecordReads(ctx, name, access.CallerOf(ctx).Subject, route, customers)
	}, nil
}

// listAuditTopics returns the audit's topic, if it has one.
func listAuditTopics(name string) []kafka.Topic {
	if name == "" {
		return nil
	}
	return []kafka.Topic{{Name: name, Partitions: assembly.Partitions}}
}
