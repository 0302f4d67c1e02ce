package diskspace

import (
	"log/slog"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"anabranch.dev/engine/node/internal/config"
)

func TestFreeSpaceIsDistrustedOnlyAfterAQuota(t *testing.T) {
	roomy := Usage{SizeBytes: gib, FreeBytes: gib}
	for name, tt := range map[string]struct {
		atRefusal Usage
		hasRoom   bool
	}{
		"quota":     {roomy, false},
		"full disk": {Usage{SizeBytes: gib}, true},
		"no inodes": {Usage{SizeBytes: gib, FreeBytes: gib, NoInodes: true}, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			g, disk := NewGauge(&config.Config{Log: slog.New(slog.DiscardHandler)}), tt.atRefusal
			g.readUsage = func(string) (Usage, error) { return disk, nil }
			wantRoomAfter := func(pause time.Duration, want bool) {
				<-time.After(pause)
				g.MeasureDisk()
				if got := g.Usage().SpareBytes() > 0; got != want {
					t.Errorf("%s: room after %v = %v; want %v", name, pause, got, want)
				}
			}
			g.RecordRefusal(syscall.ENOSPC)
			disk = roomy
			wantRoomAfter(MeasureEvery, false)
			wantRoomAfter(refusalLasts, tt.hasRoom)
			wantRoomAfter(refusalRemembered, true)
		})
	}
}
