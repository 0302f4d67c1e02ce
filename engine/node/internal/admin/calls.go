package admin

import "anabranch.dev/engine/node/internal/rpc"

// The calls that this package answers. Released builds use these names, so they never change.
const (
	callDeadLetters  = "dead_letters"
	callDeadLetter   = "dead_letter"
	callRedrive      = "redrive"
	callDismiss      = "dismiss"
	callHoldLanes    = "hold_lanes"
	callBeginCopy    = "begin_copy"
	callReleaseLanes = "release_lanes"
	callCopied       = "copied"
	callReadCopy     = "read_copy"
	callDropCopy     = "drop_copy"
	callSkip         = "skip"
	callRepair       = "repair_progress"
	callAcceptClock  = "accept_clock"
	callPause        = "pause"
	callResume       = "resume"
	callErasures     = "erasures"
	callStateTopics  = "state_topics"
)

// Handlers returns the calls that this package answers.
func Handlers(dl *DeadLetters, sn *Snapshots, rp *Repairer, er *Erasures, st *StateTopics) rpc.Handlers {
	return rpc.Handlers{
		callDeadLetters:  rpc.NewHandler(dl.serveList),
		callDeadLetter:   rpc.NewHandler(dl.serveFind),
		callRedrive:      rpc.NewHandler(dl.serveRedrive),
		callDismiss:      rpc.NewHandler(dl.serveDismiss),
		callHoldLanes:    rpc.NewHandler(sn.serveHoldLanes),
		callBeginCopy:    rpc.NewHandler(sn.serveBeginCopy),
		callReleaseLanes: rpc.NewHandler(sn.serveReleaseLanes),
		callCopied:       rpc.NewHandler(sn.serveDescribeCopy),
		callReadCopy:     rpc.NewHandler(sn.serveReadCopy),
		callDropCopy:     rpc.NewHandler(rpc.WithEmptyAnswer(sn.serveDropCopies)),
		callSkip:         rpc.NewHandler(rpc.WithEmptyAnswer(rp.serveSkip)),
		callRepair:       rpc.NewHandler(rp.serveRepairProgress),
		callAcceptClock:  rpc.NewHandler(rp.serveAcceptClock),
		callPause:        rpc.NewHandler(rp.servePause(true)),
		callResume:       rpc.NewHandler(rp.servePause(false)),
		callErasures:     rpc.NewHandler(er.serveProgress),
		callStateTopics:  rpc.NewHandler(st.serveStateTopics),
	}
}
