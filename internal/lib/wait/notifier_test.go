package wait

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestChangeBeforeTheWaitIsNotMissed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nt, start := NewNotifier(), time.Now()
		change := nt.NextChange()
		nt.NotifyAll()
		SleepOrWake(t.Context(), time.Hour, change)
		nt.WaitBriefly(t.Context())
		if got := time.Since(start); got != recheckEvery {
			t.Errorf("waited %v; want only the second wait, %v", got, recheckEvery)
		}
	})
}
