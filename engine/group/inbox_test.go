package group

import (
	"errors"
	"testing"
	"time"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
)

func TestOvertakenProposalIsLost(t *testing.T) {
	in, entry := newInbox(), &core.Entry{}
	first, _, third := in.addProposal(entry), in.addProposal(entry), in.addProposal(entry)
	if in.takeProposal(newInbox().addProposal(entry)) != nil {
		t.Error("another leadership's proposal was taken for our own")
	}
	if in.takeProposal(first) == nil || in.takeProposal(first) != nil || in.swapWork(work{}).lost != nil {
		t.Error("the first proposal is not found exactly once, without a loss")
	}
	in.takeProposal(third)
	if err := in.swapWork(work{}).lost; !errors.Is(err, errOvertaken) {
		t.Errorf("lost = %v after the third proposal overtook the second; want %v", err, errOvertaken)
	}
}

func TestEveryBatchHasSomebodyToProposeIt(t *testing.T) {
	for _, tt := range []struct {
		name               string
		records            int64
		inFlight           bool
		wakes, isForPoller bool
	}{
		{"few records", 1, false, false, true},
		{"few records behind an entry, which wakes the loop", 1, true, false, false},
		{"many records", wakeAfterRecords, true, true, false},
	} {
		in := newInbox()
		if tt.inFlight {
			in.addProposal(&core.Entry{})
		}
		in.postBatch(&leader.Batch{Position: tt.records}, time.Time{})
		if wakes, isForPoller := len(in.wake) > 0, in.hasUnattendedBatches(); wakes != tt.wakes || isForPoller != tt.isForPoller {
			t.Errorf("%s: wakes the loop = %t, left to the poller = %t; want %t, %t", tt.name, wakes, isForPoller, tt.wakes, tt.isForPoller)
		}
	}
}
