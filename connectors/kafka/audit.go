package kafka

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Auditor writes one node's records of who has read which customer. It is safe for concurrent use.
// It needs neither a leader nor a transaction, so it works on every node.
type Auditor struct {
	client *kgo.Client
	topic  string
	node   string
}

// auditRecord is the value of a record on the audit topic.
type auditRecord struct {
	ID       string    `json:"id"`
	Type     string    `json:"type"`
	Time     time.Time `json:"time"`
	Node     string    `json:"node"`
	Token    string    `json:"token"`
	Subject  string    `json:"subject,omitempty"`
	Route    string    `json:"route"`
	Customer string    `json:"customer"`
}

const (
	// auditTimeout is how long a chunk of records may wait for the brokers.
	auditTimeout = 5 * time.Second
	// auditChunk bounds the records that one read has under way, and maxAuditQueue those of all. Beyond that, reads fail.
	auditChunk    = 1024
	maxAuditQueue = 64 * auditChunk
)

// NewAuditor connects lazily.
func NewAuditor(cfg Config, topic, node string) (*Auditor, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	cfg = cfg.withDefaults()
	c, err := newCompressor(cfg.Compression)
	if err != nil {
		return nil, err
	}
	client, err := cfg.newClient(
		kgo.RequiredAcks(kgo.AllISRAcks()),
		kgo.DisableIdempotentWrite(), // an idempotent producer can't give up a record that it has sent
		kgo.RecordDeliveryTimeout(auditTimeout),
		kgo.MaxBufferedRecords(maxAuditQueue),
		kgo.ProducerLinger(0),
		kgo.WithCompressor(c),
	)
	if err != nil {
		return nil, err
	}
	return &Auditor{client: client, topic: topic, node: node}, nil
}

// RecordReads writes a record for each customer, and returns once all in-sync replicas have them.
// name is a token's name. subject is the id that an identity provider has for the reader, if any; unlike a
// name, it can't be changed or given to somebody else. After an error, some records may be written all the same.
func (a *Auditor) RecordReads(ctx context.Context, name, subject, route string, customers []string) error {
	record := auditRecord{Type: "customer.read", Time: time.Now().UTC(), Node: a.node, Token: name, Subject: subject, Route: route}
	for chunk := range slices.Chunk(customers, auditChunk) {
		if err := a.writeChunk(ctx, record, chunk); err != nil {
			return fmt.Errorf("write to %s: %w", a.topic, nameTopicRight(err, "Write", a.topic))
		}
	}
	return nil
}

func (a *Auditor) writeChunk(ctx context.Context, record auditRecord, customers []string) error {
	ctx, cancel := context.WithTimeout(ctx, auditTimeout)
	defer cancel()
	results := make(chan error, len(customers))
	for _, record.Customer = range customers {
		record.ID = rand.Text()
		value, err := json.Marshal(record)
		if err != nil {
			return err
		}
		// Records have no key, so that compaction can't remove one. A cancelled record would fail
		// those of other reads in its partition.
		a.client.TryProduce(context.WithoutCancel(ctx), &kgo.Record{Topic: a.topic, Value: value}, func(_ *kgo.Record, err error) { results <- err })
	}
	for range customers {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case err := <-results:
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// Close ends its connections.
func (a *Auditor) Close() { a.client.Close() }
