package archiver

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/objectstore"
	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/diskspace"
	"anabranch.dev/operators"
	"anabranch.dev/state/codec"
)

func TestSpoolOfLongOutage(t *testing.T) {
	var g spoolGauge
	began := time.Unix(0, 0)
	const seconds = 10 * maxSamples
	for i := uint64(1); i <= seconds; i++ { // Each second brings 8 entries of 100 bytes.
		g.addSample(1, sample{8 * i, 800 * int64(i)})
		g.markDue(8*i, began.Add(time.Duration(i-1)*time.Second))
	}
	now := began.Add(seconds * time.Second)
	if lag := g.measureLag(0, now); lag != seconds*time.Second || len(g.samples) > maxSamples {
		t.Errorf("lag %v with %d samples; want %d s with at most %d", lag, len(g.samples), seconds, maxSamples)
	}
	if cut := g.findIndexBeforeTail(1200); cut != 8*seconds-12 || g.measureBytes(cut) != 1200 {
		t.Errorf("findIndexBeforeTail(1200) = %d, followed by %d bytes; want %d", cut, g.measureBytes(cut), 8*seconds-12)
	}
	g.dropArchived(8 * seconds)
	if lag, bytes := g.measureLag(8*seconds, now), g.measureBytes(8*seconds); lag != 0 || bytes != 0 {
		t.Errorf("after the upload %d bytes have waited %v; want none", bytes, lag)
	}
}

func TestSpoolYieldsToDisk(t *testing.T) {
	const gib = 1 << 30
	for disk, want := range map[diskspace.Usage]int64{
		{}: 4 * gib,
		{SizeBytes: 100 * gib, FreeBytes: 50 * gib}:                  4 * gib,
		{SizeBytes: 100 * gib, FreeBytes: gib}:                       2 * gib,
		{SizeBytes: 100 * gib, FreeBytes: 0}:                         gib / 2,
		{SizeBytes: 100 * gib, FreeBytes: gib - 1}:                   3*gib/2 - 1, // a file of each replica goes
		{SizeBytes: 100 * gib, FreeBytes: 50 * gib, OverQuota: true}: 0,
	} {
		if got := computeRoom(4*gib, 2*gib, 8, disk); got != want {
			t.Errorf("computeRoom(%+v) = %d; want %d", disk, got, want)
		}
	}
}

func TestOnlyPassingTimeIsIdle(t *testing.T) {
	lane := func(kind uint64) core.Item {
		return core.Item{Lane: &core.Lane{Messages: []core.Message{{Kind: kind}}}}
	}
	idle := []core.Item{lane(core.KindWatermark), {LaneAck: &core.LaneAck{}}, {Inputs: &core.Inputs{}}}
	if isEventful(&core.Entry{Items: idle}, &core.Output{}) {
		t.Error("watermarks are eventful")
	}
	if !isEventful(&core.Entry{}, &core.Output{Records: []*operators.Record{{}}}) {
		t.Error("a timer's decision is not eventful")
	}
	for _, item := range []core.Item{lane(core.KindEvent), {Command: &core.Command{}}, {Range: &core.Range{}}, {Ack: &core.Ack{}}} {
		if !isEventful(&core.Entry{Items: append(idle, item)}, &core.Output{}) {
			t.Errorf("%+v is not eventful", item)
		}
	}
}

func TestWhoIsInCharge(t *testing.T) {
	leading := []groupReport{{Leads: true}}
	for _, c := range []struct {
		third report
		want  string
	}{
		{report{URL: "/a", Groups: leading}, "c"},
		{report{URL: "/a", Groups: leading, IsFailing: true}, "ac"},
		{report{}, "a"},
		{report{URL: "/a"}, ""},
	} {
		c.third.Node = "c"
		all, got := []*report{{Node: "a", URL: "/a"}, {Node: "b", URL: "/a"}, &c.third}, ""
		for _, r := range all {
			if isInCharge(r.Node, all) {
				got += r.Node
			}
		}
		if got != c.want {
			t.Errorf("beside %+v, %q are in charge; want %q", c.third, got, c.want)
		}
	}
}

func TestJournalOutlastsTornLine(t *testing.T) {
	j := newJournal(&config.Config{Dir: filepath.Join(t.TempDir(), "node"), Log: slog.New(slog.DiscardHandler)}, nil)
	const stored = "\n" + `25b59094 {"version":1,"timeline":{"incarnation":0,"cluster_id":""},"group":2,"index":7,"events":["YQ=="]}`
	if err := os.WriteFile(j.path, []byte(stored+stored[:30]), 0o600); err != nil {
		t.Fatal(err)
	}
	want := []journalEntry{{Version: 1, Group: 2, Index: 7, Events: [][]byte{[]byte("a")}}, {Version: 1, Index: 8}}
	if err := j.appendLineLocked(want[1]); err != nil {
		t.Fatal(err)
	}
	if err := j.loadFile(); err != nil || !reflect.DeepEqual(j.waiting, want) {
		t.Errorf("loadFile = %v, with %+v; want %+v", err, j.waiting, want)
	}
}

func TestJournalOfNewerBuildIsKept(t *testing.T) {
	j := newJournal(&config.Config{Dir: filepath.Join(t.TempDir(), "node"), Log: slog.New(slog.DiscardHandler)}, nil)
	const line = `{"events":{},"version":2}`
	if err := os.WriteFile(j.path, []byte(formatChecksum([]byte(line))+" "+line), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := j.uploadWaiting(t.Context(), nil); !errors.Is(err, archive.ErrNewerVersion) {
		t.Errorf("uploadWaiting = %v; want %v", err, archive.ErrNewerVersion)
	}
	if _, err := os.Stat(j.path); err != nil {
		t.Errorf("the file is not kept: %v", err)
	}
}

func TestErasureFromBeforeARecovery(t *testing.T) {
	store, j := &objectstore.Memory{}, newJournal(&config.Config{Codec: codec.New()}, nil)
	writer, err := archive.NewWriter(archive.Config{Store: store, Cluster: "shop", Key: []byte("key")}, "ORIGIN", archive.TimelineID{Incarnation: 2, ClusterID: "LATER"})
	if err != nil {
		t.Fatal(err)
	}
	event, err := j.cfg.Codec.Append(nil, core.Level, &operators.Event{})
	if err != nil {
		t.Fatal(err)
	}
	entry := journalEntry{Timeline: archive.TimelineID{Incarnation: 1, ClusterID: "EARLIER"}, Events: [][]byte{event}}
	if err := j.uploadEntry(t.Context(), writer, entry); err != nil {
		t.Fatal(err)
	}
	objects, err := store.List(t.Context(), "erasures/", "", 2)
	if err != nil || len(objects) != 1 || !strings.Contains(objects[0].Name, "EARLIER") {
		t.Errorf("erasures = %v, %v; want one of the earlier timeline", objects, err)
	}

	if err := store.Delete(t.Context(), "anabranch-archive"); err != nil {
		t.Fatal(err)
	}
	if err := j.uploadEntry(t.Context(), writer, entry); !errors.Is(err, archive.ErrVanished) {
		t.Errorf("an upload without the root = %v; want %v", err, archive.ErrVanished)
	}
}
