package kafka

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"anabranch.dev/connectors"
	"anabranch.dev/state"
)

// Lineage is what Kafka remembers of the clusters of one name. Delivery at least once leaves no such trace.
type Lineage struct {
	// Incarnation is the highest of the cluster that was asked for, or 0 if Kafka knows none.
	Incarnation uint64
	// Others says when the other clusters of the name have last delivered, by their origins.
	Others map[string]state.Time
}

// lineageRecords is how many of a partition's latest progress records are read first.
const lineageRecords = 10_000

// ReadLineage looks for cfg.Cluster and cfg.Origin. It only reads, so it is harmless beside a running cluster.
//
// It needs both of its sources: transactional ids expire, and an incarnation that has delivered nothing has no progress.
func ReadLineage(ctx context.Context, cfg Config) (*Lineage, error) {
	f, err := NewFetcher(cfg)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	l := &Lineage{Others: map[string]state.Time{}}
	if err := l.readProgress(ctx, f); err != nil {
		return nil, fmt.Errorf("read progress: %w", err)
	}
	listed, err := f.adm.ListTransactions(ctx, nil, nil)
	if err != nil {
		return nil, fmt.Errorf("list transactional ids: %w", err)
	}
	for id := range listed {
		if incarnation, ok := parseTransactionalID(cfg.idPrefix(), id); ok {
			l.Incarnation = max(l.Incarnation, incarnation)
		}
	}
	return l, nil
}

// readProgress reads the ends of the progress topics, where the latest incarnation has written. It reads
// the rest, which may be gigabytes, only if other records may have pushed that incarnation's back.
func (l *Lineage) readProgress(ctx context.Context, f *Fetcher) error {
	heads, err := f.listSpans(ctx, []string{ProgressTopic(f.cfg.Cluster), SharedProgressTopic(f.cfg.Cluster)}, f.adm.ListStartOffsets)
	if err != nil {
		return err
	}
	tails := map[connectors.PartitionID]span{}
	for id, s := range heads {
		split := max(s.next, s.end-lineageRecords)
		heads[id], tails[id] = span{s.next, split}, span{split, s.end}
	}
	addRecord := func(id connectors.PartitionID, r *connectors.RawRecord) error {
		if err := l.addProgress(f.cfg.Origin, r); err != nil {
			return fmt.Errorf("%s partition %d offset %d: %w", id.Topic, id.Partition, r.Offset, err)
		}
		return nil
	}
	if err := f.readSpans(ctx, tails, addRecord); err != nil {
		return err
	}
	if l.Incarnation > 0 && len(l.Others) == 0 {
		return nil
	}
	return f.readSpans(ctx, heads, addRecord)
}

func (l *Lineage) addProgress(ownOrigin string, r *connectors.RawRecord) error {
	origin := connectors.OriginOf(r.Key)
	if origin != ownOrigin {
		l.Others[origin] = max(l.Others[origin], r.Time)
		return nil
	}
	number, _, _ := strings.Cut(strings.TrimPrefix(string(r.Key), origin+"/"), "/")
	incarnation, err := strconv.ParseUint(number, 10, 64)
	if err != nil {
		return fmt.Errorf("progress key %q: %w", r.Key, err)
	}
	l.Incarnation = max(l.Incarnation, incarnation)
	return nil
}
