package httpapi

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

type redriveInput struct {
	Body struct {
		Code  string `json:"code" minLength:"1" doc:"the code of the dead letters to retry"`
		After string `json:"after,omitempty" doc:"cursor: the value of next from the previous response; omit it to start a new run"`
		Limit int    `json:"limit,omitempty" minimum:"1" maximum:"1000" default:"200" doc:"maximum page size; a page also ends after about two seconds"`
	}
}

type redrivePageBody struct {
	Outcomes []redriveCount `json:"outcomes" doc:"outcome counts for this page"`
	Total    int            `json:"total" doc:"dead letters in the whole run; a dead letter that is deleted before its retry gets no outcome"`
	Complete bool           `json:"complete" doc:"false if there were too many dead letters to count in time; the run then covers only the oldest"`
	Next     string         `json:"next,omitempty" doc:"cursor to pass as after; absent when the run has ended"`
}

type redriveCount struct {
	Outcome string `json:"outcome" enum:"applied,duplicate,ignored,dead_letter,refused,unknown" doc:"as for a single redrive; unknown means that the cluster did not confirm the retry"`
	Code    string `json:"code,omitempty" doc:"why the retry failed or was rejected"`
	Count   int    `json:"count"` // the number of dead letters
}

// outcomeUnknown is that of a redrive or dismissal which may or may not have happened.
const outcomeUnknown = "unknown"

func (b *redrivePageBody) countOutcome(outcome, code string) {
	i := slices.IndexFunc(b.Outcomes, func(c redriveCount) bool { return c.Outcome == outcome && c.Code == code })
	if i < 0 {
		i = len(b.Outcomes)
		b.Outcomes = append(b.Outcomes, redriveCount{Outcome: outcome, Code: code})
	}
	b.Outcomes[i].Count++
}

// letterRun says which dead letters a bulk redrive or dismissal takes, and how far it is. It travels in the cursor,
// so any node can go on.
//
// A letter that fails again becomes a new one of the same code, which the run must not take. Its time does not tell
// that: groups have clocks of their own, and the replay clock stands still. But within a shard, ids only grow.
type letterRun struct {
	NewestIDs map[state.Shard]string `json:"newest"`
	LastTime  state.Time             `json:"until"` // of the newest letter; the list need not be read beyond it
	Total     int                    `json:"total"`
	Complete  bool                   `json:"complete"`
	After     string                 `json:"after"` // a [connectors.DeadLetterCursor]
}

func (r *letterRun) addLetter(d *operators.DeadLetter) {
	shard, _ := core.DeadLetterShard(d.ID)
	r.NewestIDs[shard] = max(r.NewestIDs[shard], d.ID)
	r.LastTime = d.LogTime
	r.Total++
}

func (r *letterRun) hasLetter(d *operators.DeadLetter) bool {
	shard, _ := core.DeadLetterShard(d.ID)
	return d.ID <= r.NewestIDs[shard]
}

func decodeRun(cursor string) (*letterRun, error) {
	run := new(letterRun)
	text, err := base64.RawURLEncoding.DecodeString(cursor)
	if err != nil || json.Unmarshal(text, run) != nil || run.Total == 0 {
		return nil, problem.New(http.StatusUnprocessableEntity, problem.CodeBadParameter,
			"invalid cursor: set after to the value of next from the previous response")
	}
	return run, nil
}

// findPause returns when to stop beginning further work, so that the caller sees progress and the request ends in time.
func findPause(ctx context.Context) time.Time {
	span := 2 * time.Second
	if deadline, ok := ctx.Deadline(); ok {
		span = min(span, time.Until(deadline)/3)
	}
	return time.Now().Add(span)
}

// openRun goes on with the run of a cursor, or else begins one with the letters that there are now.
func (a *deadLetterAPI) openRun(ctx context.Context, code, cursor string) (*letterRun, error) {
	if cursor != "" {
		return decodeRun(cursor)
	}
	run := &letterRun{NewestIDs: map[state.Shard]string{}}
	filter := connectors.DeadLetterFilter{Code: code, Limit: maxCountedLetters}
	for pause := findPause(ctx); ; {
		list, err := a.Cluster.DeadLetters(ctx, filter)
		if err != nil {
			return nil, err
		}
		for i := range list {
			run.addLetter(&list[i])
		}
		run.Complete = len(list) < filter.Limit
		if run.Complete || time.Now().After(pause) {
			return run, nil
		}
		filter.After = connectors.DeadLetterCursor(&list[len(list)-1])
	}
}

func (a *deadLetterAPI) redrivePage(ctx context.Context, in *redriveInput) (*route.Response[redrivePageBody], error) {
	return a.runPage(ctx, in, a.Cluster.Redrive)
}

// letterAction redrives or dismisses one dead letter.
type letterAction func(ctx context.Context, id string) (connectors.Reply, error)

// runPage fails only before its first action, so that the answers account for all that was done.
func (a *deadLetterAPI) runPage(
	ctx context.Context, in *redriveInput, act letterAction,
) (*route.Response[redrivePageBody], error) {
	run, err := a.openRun(ctx, in.Body.Code, in.Body.After)
	if err != nil {
		return nil, problem.Of("dead letters", err)
	}
	list, err := a.Cluster.DeadLetters(ctx, connectors.DeadLetterFilter{Code: in.Body.Code, After: run.After, Limit: in.Body.Limit})
	if err != nil {
		return nil, problem.Of("dead letters", err)
	}
	out, err := backend.RespondWithIndex(ctx, a.Cluster, "dead letters", redrivePageBody{Outcomes: []redriveCount{}, Total: run.Total, Complete: run.Complete})
	if err != nil {
		return nil, err
	}
	hasMore, pause := len(list) == in.Body.Limit, findPause(ctx)
	for i := range list {
		letter := &list[i]
		if letter.LogTime > run.LastTime {
			hasMore = false
			break
		}
		if i > 0 && time.Now().After(pause) {
			hasMore = true
			break
		}
		if run.hasLetter(letter) {
			out.Body.countOutcome(act.tryLetter(ctx, letter.ID))
		}
		run.After = connectors.DeadLetterCursor(letter)
	}
	if hasMore {
		text, _ := json.Marshal(run) // it holds only numbers and texts
		out.Body.Next = base64.RawURLEncoding.EncodeToString(text)
	}
	return out, nil
}

// tryLetter turns an error into an outcome. Otherwise one letter whose record can't be read would block all later ones.
func (act letterAction) tryLetter(ctx context.Context, id string) (outcome, code string) {
	reply, err := act(ctx, id)
	if err == nil {
		return reply.Outcome, reply.Code
	}
	switch code := problem.OfCommand(id, err).Code; code {
	case problem.CodeUnavailable, problem.CodeOverloaded, problem.CodeNotFound:
		return core.OutcomeRefused, code
	}
	return outcomeUnknown, ""
}
