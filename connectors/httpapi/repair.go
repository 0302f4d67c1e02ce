package httpapi

import (
	"context"
	"net/http"

	"anabranch.dev/connectors"
)

type repairAnswer struct {
	Index uint64 `header:"Anabranch-Index" doc:"log index that the answer is good for"`
	Body  struct {
		Repaired []int `json:"repaired" doc:"groups whose progress was lost and is begun anew"`
	}
}

type clockAnswer struct {
	Index uint64 `header:"Anabranch-Index" doc:"log index that the answer is good for"`
	Body  struct {
		Groups []clockChangeBody `json:"groups"`
	}
}

type clockChangeBody struct {
	Group int    `json:"group"`
	From  string `json:"from" format:"date-time" doc:"log time before"`
	To    string `json:"to" format:"date-time" doc:"the leader's wall clock"`
}

func (a *api) registerRepairs() {
	register(a, http.MethodPost, "/v1/cluster/repair-progress", "repair-progress", "Begin the progress in Kafka anew where it is lost", a.repairProgress)
	register(a, http.MethodPost, "/v1/cluster/accept-clock", "accept-clock", "Have log time follow the leaders' wall clocks, forward or back", a.acceptClock)
}

func (a *api) repairProgress(ctx context.Context, _ *struct{}) (out *repairAnswer, err error) {
	out = &repairAnswer{}
	out.Index, err = a.repair(ctx, "repair of progress", func(r connectors.Repairer) error {
		repaired, err := r.RepairProgress(ctx)
		out.Body.Repaired = append([]int{}, repaired...)
		return err
	})
	return out, err
}

func (a *api) acceptClock(ctx context.Context, _ *struct{}) (out *clockAnswer, err error) {
	out = &clockAnswer{}
	out.Index, err = a.repair(ctx, "accepting the clock", func(r connectors.Repairer) error {
		changes, err := r.AcceptClock(ctx)
		for _, c := range changes {
			out.Body.Groups = append(out.Body.Groups, clockChangeBody{c.Group, timeText(c.From), timeText(c.To)})
		}
		return err
	})
	return out, err
}

// repair carries a repair out and returns the index that is applied afterwards.
func (a *api) repair(ctx context.Context, what string, do func(connectors.Repairer) error) (uint64, error) {
	r, ok := a.cfg.Cluster.(connectors.Repairer)
	if !ok {
		return 0, problem(http.StatusConflict, codeRefused, what+" is not offered by this cluster")
	}
	if err := do(r); err != nil {
		return 0, refused(problemOfCommand(what, err))
	}
	index, err := a.applied(ctx)
	if err != nil {
		return 0, problemOf(what+" is done; status", err)
	}
	return index, nil
}
