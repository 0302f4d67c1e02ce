package pebblestate

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"anabranch.dev/state"
)

// Options say where a store is and how much it may use. Dir, Tables and Codec
// are required.
type Options struct {
	Dir    string
	Tables []*state.Table // all tables of the topology and of the core
	Codec  state.Codec

	FS  vfs.FS       // default: the operating system's files
	Log *slog.Logger // for Pebble's errors; default: discarded

	HotBytes   int64         // approximate memory for rows, encoded or decoded; default 512 MiB
	QueueBytes int64         // Commit blocks above this many unwritten bytes; default twice FlushBytes, at least 4 MiB
	CacheBytes int64         // Pebble's cache of blocks; default 32 MiB
	FlushBytes int64         // encoded bytes that trigger a run; default 1/4 of HotBytes, 1 to 64 MiB
	FlushEvery time.Duration // longest time between runs; default 5 s

	// Knows is the highest feature level of rows that [Inspect] decodes; 0: any.
	Knows uint8

	limits limits // default: defaultLimits
}

// Validate reports every fault.
func (o *Options) Validate() error {
	var errs []error
	if o.Dir == "" {
		errs = append(errs, errors.New("no directory"))
	}
	if o.Codec == nil {
		errs = append(errs, errors.New("no codec"))
	}
	seen := make(map[state.TableID]*state.Table, len(o.Tables))
	for _, t := range o.Tables {
		if other := seen[t.ID]; other != nil {
			errs = append(errs, fmt.Errorf("tables %s and %s have the same id", other, t))
		}
		seen[t.ID] = t
	}
	for _, n := range []int64{o.HotBytes, o.QueueBytes, o.CacheBytes, o.FlushBytes, int64(o.FlushEvery)} {
		if n < 0 {
			errs = append(errs, fmt.Errorf("negative limit %d", n))
		}
	}
	return errors.Join(errs...)
}

func (o Options) withDefaults() Options {
	const mib = 1 << 20
	o.HotBytes = cmp.Or(o.HotBytes, 512*mib)
	o.CacheBytes = cmp.Or(o.CacheBytes, 32*mib)
	o.FlushBytes = cmp.Or(o.FlushBytes, min(max(o.HotBytes/4, mib), 64*mib))
	o.QueueBytes = cmp.Or(o.QueueBytes, max(2*o.FlushBytes, 4*mib))
	o.FlushEvery = cmp.Or(o.FlushEvery, 5*time.Second)
	o.limits = cmp.Or(o.limits, defaultLimits.scaleTo(o.FlushBytes))
	if o.FS == nil {
		o.FS = defaultFS()
	}
	o.Log = cmp.Or(o.Log, slog.New(slog.DiscardHandler))
	return o
}

// decodedBytes bounds slots and open cells. The row log gets what they leave of HotBytes.
func (o *Options) decodedBytes() int64 { return o.HotBytes / 4 }

// deferredBytes bounds the values of deferred changes.
func (o *Options) deferredBytes() int64 { return min(o.HotBytes/16, max(o.FlushBytes/2, 32<<20)) }

// prefetchBytes bounds the rows that are read ahead. They count towards HotBytes.
func (o *Options) prefetchBytes() int64 { return max(o.HotBytes/8, 64<<10) }

// filterBytes bounds the Bloom filters of keys in Pebble. It allows at least 25 million keys.
func (o *Options) filterBytes() int64 { return max(o.HotBytes/4, 64<<20) }

// limits are tuning thresholds. Tests lower them to reach every path.
type limits struct {
	loadRows, loadBytes int    // the largest table that is loaded whole
	noteRows            int    // the largest table whose keys are noted on load
	smallRows           int    // the largest table that is reloaded whole on a miss
	listedRows          int    // the fewest rows that a walk lists as expiring next
	deferredRows        int    // the most rows whose encoding is deferred
	probationUses       int    // a new resident must be reused within this many cell uses to stay
	ingestBytes         int    // runs of this size are ingested as sstables, smaller ones batched
	blockBytes          int    // size of sstable blocks
	lostHashBits        uint64 // for tests to make hashes collide
}

var defaultLimits = limits{loadRows: 512, loadBytes: 256 << 10, noteRows: 16 << 10, smallRows: 32, listedRows: 16,
	deferredRows: 8 << 10, probationUses: 32 << 10, ingestBytes: 1 << 20, blockBytes: 8 << 10}

// scaleTo lets more rows stay decoded and deferred if runs are large. A row has to be
// encoded only once for each run, but a cut stops the apply goroutine while it copies those deferred.
func (l limits) scaleTo(flushBytes int64) limits {
	factor := int(flushBytes / (32 << 20))
	l.deferredRows, l.probationUses = max(factor, 1)*l.deferredRows, max(factor-1, 1)*l.probationUses
	return l
}

// diskReader loads rows from Pebble for the apply goroutine. Opening an iterator costs more
// than using it, so it keeps one even after newer rows are written: those are all in memory
// until one is evicted. For the same reason it can usually skip Pebble's memtables, which have
// no Bloom filter and are slow to search.
type diskReader struct {
	s      *Store
	it     *pebble.Iterator
	index  uint64 // the iterator sees all entries up to here
	prefix []byte
	renew  atomic.Bool // close the iterator at the next commit
}
