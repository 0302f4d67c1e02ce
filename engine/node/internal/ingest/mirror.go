package ingest

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
)

// mirrorReader looks into the Kafka that the node reaches, for one command. It connects anew, so that it has no
// metadata of an earlier cluster.
type mirrorReader struct {
	cfg     *config.Config
	fetcher connectors.Fetcher
}

func openMirror(cfg *config.Config) (*mirrorReader, error) {
	if cfg.NewFetcher == nil {
		return nil, errNoInputs
	}
	f, err := cfg.NewFetcher()
	return &mirrorReader{cfg, f}, err
}

func (m *mirrorReader) close() { m.fetcher.Close() }

// mirrorTopic is a topic with the bounds of all its partitions.
type mirrorTopic struct {
	connectors.TopicInfo
	ends map[int32]int64
}

func (t *mirrorTopic) partitionID(n int32) connectors.PartitionID {
	return connectors.PartitionID{Topic: t.Name, TopicID: t.TopicID, Partition: n}
}

// describeTopics returns the topics that exist, by name. It fails if a partition has no leader.
func (m *mirrorReader) describeTopics(ctx context.Context, names []string) (map[string]*mirrorTopic, error) {
	if len(names) == 0 { // Kafka would describe all topics
		return nil, nil
	}
	infos, err := m.fetcher.Describe(ctx, names)
	if err != nil {
		return nil, err
	}
	topics := map[string]*mirrorTopic{}
	for _, info := range infos {
		ends, err := findOffsets(ctx, m.fetcher, info.Name, 0)
		if err != nil {
			return nil, err
		}
		for n, start := range info.Starts {
			if _, hasEnd := ends[int32(n)]; !hasEnd || start == connectors.UnknownStart {
				return nil, fmt.Errorf("%s partition %d has no leader in Kafka", info.Name, n)
			}
		}
		topics[info.Name] = &mirrorTopic{info, ends}
	}
	return topics, nil
}

// watchGrowth waits for a period, and reports whether any of the topics has grown meanwhile.
func (m *mirrorReader) watchGrowth(ctx context.Context, names []string, period time.Duration) (bool, error) {
	before, err := m.describeTopics(ctx, names)
	if err != nil {
		return false, err
	}
	if !wait.Sleep(ctx, period) {
		return false, ctx.Err()
	}
	after, err := m.describeTopics(ctx, names)
	if err != nil {
		return false, err
	}
	return !maps.EqualFunc(before, after, func(a, b *mirrorTopic) bool { return maps.Equal(a.ends, b.ends) }), nil
}

// findOffset returns a partition's first offset whose timestamp is at least a time, or else its end.
func findOffset(ctx context.Context, f connectors.Fetcher, topic string, n int32, from state.Time) (int64, error) {
	found, err := findOffsets(ctx, f, topic, max(from, 1)) // 0 would ask for the ends
	offset, known := found[n]
	if err == nil && !known {
		err = fmt.Errorf("%s partition %d has no leader in Kafka", topic, n)
	}
	return offset, err
}

// partitionScan reads the committed records of [next, end) until visit returns false.
type partitionScan struct {
	next, end int64
	visit     func(r *connectors.RawRecord) bool
}

// scanPatience is how long scans wait for open transactions. A broker aborts those of a killed MirrorMaker sooner.
const scanPatience = 2 * time.Minute

// runScans reads all partitions at once. It waits for open transactions, whose records may yet be committed.
func (m *mirrorReader) runScans(ctx context.Context, scans map[connectors.PartitionID]*partitionScan) error {
	f, err := m.cfg.NewFetcher() // an earlier scan's long polls would hold these up
	if err != nil {
		return err
	}
	defer f.Close()
	running := maps.Clone(scans)
	maps.DeleteFunc(running, func(_ connectors.PartitionID, s *partitionScan) bool { return s.next >= s.end })
	for id, s := range running {
		f.Assign(id, s.next)
	}
	for lastMoved := time.Now(); len(running) > 0; {
		fetches, err := f.Poll(ctx)
		if err != nil {
			return err
		}
		for i := range fetches {
			fetch, s := &fetches[i], running[fetches[i].Partition]
			switch {
			case s == nil:
				continue
			case fetch.Err != nil:
				return fetch.Err
			case fetch.Position > s.next:
				lastMoved = time.Now()
			case time.Since(lastMoved) > scanPatience:
				return fmt.Errorf("%s partition %d: the transaction at offset %d is still open; kafka-transactions.sh "+
					"can find and abort it", fetch.Partition.Topic, fetch.Partition.Partition, fetch.Position)
			}
			if !s.addFetch(fetch) {
				delete(running, fetch.Partition)
				f.Remove(fetch.Partition)
			}
		}
	}
	return nil
}

// addFetch reports whether the scan needs more.
func (s *partitionScan) addFetch(f *connectors.Fetch) bool {
	s.next = min(f.Position, s.end)
	for i := range f.Records {
		if r := &f.Records[i]; !r.Control && r.Offset < s.end && !s.visit(r) {
			return false
		}
	}
	return s.next < s.end
}

// firstTailOffsets is how much of a partition's end is read first for its latest timestamp. More is read if those
// offsets hold only transaction markers and aborted records.
const firstTailOffsets = 1000

// readLastTimes returns the latest timestamp at the end of each partition that has a record. It ignores timestamps in
// the future.
func (m *mirrorReader) readLastTimes(
	ctx context.Context, topics map[string]*mirrorTopic,
) (map[connectors.PartitionID]state.Time, error) {
	times, now := map[connectors.PartitionID]state.Time{}, state.TimeOf(m.cfg.WallClock())
	for done, length := int64(0), int64(firstTailOffsets); ; done, length = length, 8*length {
		scans := map[connectors.PartitionID]*partitionScan{}
		for _, t := range topics {
			for n := range t.Partitions {
				id, end := t.partitionID(n), t.ends[n]-done
				if _, isKnown := times[id]; isKnown || end <= t.Starts[n] {
					continue
				}
				scans[id] = &partitionScan{next: max(t.Starts[n], t.ends[n]-length), end: end,
					visit: func(r *connectors.RawRecord) bool {
						if r.Time <= now {
							times[id] = max(times[id], r.Time)
						}
						return true
					}}
			}
		}
		if len(scans) == 0 {
			return times, nil
		}
		if err := m.runScans(ctx, scans); err != nil {
			return nil, err
		}
	}
}

// hasOldRecords reports whether the successor of a replaced partition begins with a record that may have been applied.
func hasOldRecords(ctx context.Context, f connectors.Fetcher, topic string, old *openPartition) (bool, error) {
	if _, canSearch := f.(connectors.OffsetFinder); !canSearch || old.Next == 0 {
		return false, nil
	}
	// The event clock is too rough to resume by, but good enough to suspect a mirror.
	latest, n := cmp.Or(old.Resume.LatestApplied(), old.Resume.High), int32(old.Partition.Partition)
	ctx, cancel := context.WithTimeout(ctx, describeTimeout)
	defer cancel()
	// In this order, a record that is written between the two requests does not count as old.
	firstNew, err := findOffset(ctx, f, topic, n, latest+state.Millisecond)
	if err != nil {
		return false, err
	}
	first, err := findOffset(ctx, f, topic, n, 0)
	return first < firstNew, err
}
