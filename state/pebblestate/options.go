package pebblestate

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"time"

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
	Log *slog.Logger // where Pebble's complaints go; default: nowhere

	HotBytes   int64         // rows kept in memory, encoded or decoded, about; default 512 MiB
	QueueBytes int64         // encoded rows that are not written; Commit blocks above it; default twice FlushBytes, at least 4 MiB
	CacheBytes int64         // Pebble's cache of blocks; default 32 MiB
	FlushBytes int64         // encoded rows collected before they are written at once; default 1/4 of HotBytes, 1 to 64 MiB
	FlushEvery time.Duration // longest time before they are: what is deleted meanwhile is never written; default 5 s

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
	o.limits = cmp.Or(o.limits, defaultLimits)
	if o.FS == nil {
		o.FS = defaultFS()
	}
	if o.Log == nil {
		o.Log = slog.New(slog.NewTextHandler(io.Discard, nil))
	}
	return o
}

// decodedBytes is the most that slots and open cells take. The log has what they leave.
func (o *Options) decodedBytes() int64 { return o.HotBytes / 2 }

// deferredBytes is the most that the values of deferred changes take.
func (o *Options) deferredBytes() int64 { return min(o.HotBytes/16, 32<<20) }

// filterBytes bounds the Bloom filters of keys in Pebble: for 25 million, at least.
func (o *Options) filterBytes() int64 { return max(o.HotBytes/4, 64<<20) }
