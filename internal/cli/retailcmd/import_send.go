package retailcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/retailapi/importbody"
	"anabranch.dev/engine/node"
	"anabranch.dev/internal/cli/api"
	"anabranch.dev/internal/cli/importfile"
	"anabranch.dev/internal/cli/ui"
	"anabranch.dev/internal/feature"
)

// importRun sends the rows of an import, one batch at a time. Any request may be repeated.
type importRun struct {
	client   *api.Client
	errs     io.Writer
	patience time.Duration
	logTime  time.Time // zero: the present

	movesClock bool
	clockMoved time.Time
	batchBytes int
	result     importResult
	accepted   []*importfile.Row // counts and open orders
}

const (
	importBatchBytes = 640 << 10
	importPause      = 20 * time.Millisecond
	// typeOpenOrder is how the summary names an order.placed that is open.
	typeOpenOrder = "order.placed, open"
)

func (r *importRun) addNote(format string, args ...any) {
	if note := fmt.Sprintf(format, args...); !slices.Contains(r.result.Notes, note) {
		r.result.Notes = append(r.result.Notes, note)
		ui.Printf(r.errs, "note: %s\n", note)
	}
}

func (r *importRun) importRows(ctx context.Context, files *importfile.Reader) error {
	r.result = importResult{r.result.DryRun, []*importCount{}, append([]importfile.Refusal{}, files.Refused...), []importShortage{}, []string{}}
	r.batchBytes = importBatchBytes
	for _, note := range files.Notes {
		r.addNote("%s", note)
	}
	if err := r.checkCluster(ctx); err != nil {
		return err
	}
	progress := ui.NewProgress(r.errs, "events", int64(len(files.Rows)))
	defer progress.Finish()
	for rest := files.Rows; len(rest) > 0; {
		n, phase := r.cutBatch(rest), rest[0].Phase
		err := r.sendRows(ctx, rest[:n])
		if rest = rest[n:]; err == nil && !r.result.DryRun && (len(rest) == 0 || rest[0].Phase != phase) {
			err = r.awaitGroups(ctx)
		}
		if err != nil {
			return fmt.Errorf("the import is not complete, and can be run again: %w", err)
		}
		progress.SetDone(int64(len(files.Rows) - len(rest)))
	}
	return r.reviewOpenOrders(ctx)
}

func (r *importRun) checkCluster(ctx context.Context) error {
	status, _, err := api.Call[httpapi.ClusterBody](ctx, r.client, api.Get(nil, "cluster"))
	switch {
	case err != nil:
		return err
	case status.FeatureLevel < feature.Imports || status.Ready && status.LevelInForce < feature.Imports:
		return errors.New("this cluster takes no imports yet; upgrade its nodes and run 'anabranch cluster upgrade'")
	case status.Clock != node.ClockReplay && !r.logTime.IsZero():
		return ui.Usagef("--log-time needs a cluster on the replay clock")
	}
	if r.movesClock = status.Clock == node.ClockReplay && !r.result.DryRun; r.movesClock && r.logTime.IsZero() {
		r.addNote("the replay clock moves to the present")
	}
	return nil
}

// cutBatch returns how many rows go into the next request.
func (r *importRun) cutBatch(rows []*importfile.Row) (n int) {
	for size := 0; n < min(len(rows), importbody.MaxImportRows) && rows[n].Phase == rows[0].Phase; n++ {
		if size += len(rows[n].Event); n > 0 && size > r.batchBytes {
			break
		}
	}
	return n
}

// sendRows repeats until each row has its outcome.
func (r *importRun) sendRows(ctx context.Context, rows []*importfile.Row) error {
	for progressed := time.Now(); len(rows) > 0; {
		n := r.cutBatch(rows)
		outcomes, err := r.sendBatch(ctx, rows[:n])
		if p, ok := errors.AsType[*api.Problem](err); ok && p.Status == http.StatusRequestEntityTooLarge {
			if n > 1 {
				r.batchBytes /= 2
				continue
			}
			outcomes = []importbody.ImportOutcome{{Outcome: importbody.ImportRefused, Code: p.Code, Detail: p.Detail}}
		} else if err != nil {
			return err
		}
		var again []*importfile.Row
		for i := range outcomes {
			if outcomes[i].Outcome == importbody.ImportAgain {
				again = append(again, rows[i])
			} else {
				r.recordOutcome(rows[i], &outcomes[i])
			}
		}
		if rows = append(again, rows[n:]...); len(again) < n {
			progressed = time.Now()
		} else if time.Since(progressed) > r.patience {
			return fmt.Errorf("%s: no progress in %s: %s", rows[0].Position, r.patience, outcomes[0].Detail)
		} else if err := api.Sleep(ctx, 10*importPause); err != nil {
			return err
		}
	}
	return nil
}

// sendBatch keeps a replay clock moving, so that timers and stock levels don't pile up at one instant.
func (r *importRun) sendBatch(ctx context.Context, rows []*importfile.Row) ([]importbody.ImportOutcome, error) {
	batch, path := importbody.ImportBatch{Rows: make([]importbody.ImportRow, len(rows))}, []string{"imports"}
	for i, row := range rows {
		batch.Rows[i] = row.ImportRow
	}
	if r.result.DryRun {
		path = append(path, "check")
	}
	if r.movesClock && (len(rows) == 0 || time.Since(r.clockMoved) > time.Second/2) {
		batch.LogTime = cmp.Or(r.logTime, time.Now())
	}
	answer, err := callPatiently[importbody.ImportAnswer](ctx, r, api.Post(batch, path...))
	if err == nil && len(answer.Rows) != len(rows) {
		err = fmt.Errorf("%s: answered for %d of %d rows", r.client.LastAddr, len(answer.Rows), len(rows))
	}
	if err == nil && !batch.LogTime.IsZero() {
		r.clockMoved = time.Now()
	}
	return answer.Rows, err
}

// callPatiently outlasts a rate limit, an election and a restart.
func callPatiently[T any](ctx context.Context, r *importRun, request api.Request) (T, error) {
	for began, pause := time.Now(), importPause; ; pause = min(2*pause, time.Second) {
		answer, _, err := api.Call[T](ctx, r.client, request)
		if !api.IsTemporary(err) || time.Since(began) > r.patience {
			return answer, err
		}
		if err := api.Sleep(ctx, pause); err != nil {
			return answer, err
		}
	}
}

func (r *importRun) recordOutcome(row *importfile.Row, o *importbody.ImportOutcome) {
	name := row.Type
	if len(row.Open) > 0 {
		name = typeOpenOrder
	}
	switch count := r.result.findCount(name); o.Outcome {
	case importbody.ImportRefused:
		r.result.Refused = append(r.result.Refused, importfile.Refusal{Position: row.Position, Type: name, Code: o.Code, Detail: o.Detail})
		return
	case importbody.ImportDuplicate:
		count.Known++
	default:
		count.Taken++
	}
	if len(row.Open) > 0 || r.result.DryRun && row.Type == importfile.TypeCount {
		r.accepted = append(r.accepted, row)
	}
	for _, s := range o.Shortages {
		r.result.Shortages = append(r.result.Shortages, importShortage{row.Key, s})
	}
	for _, field := range o.Unknown {
		r.addNote("%s: %s has no field %s, which is left out", row.File, row.Type, field)
	}
}

// awaitGroups waits until what the rows have caused has reached the other groups. A live cluster is never idle as
// a whole, so it is enough to see each group without messages under way, a few times over.
func (r *importRun) awaitGroups(ctx context.Context) error {
	const rounds = 3
	idle, began := map[int]bool{}, time.Now()
	for round := 0; round < rounds; {
		if r.movesClock && len(idle) == 0 { // its timers fire only when it is told the time
			if _, err := r.sendBatch(ctx, nil); err != nil {
				return err
			}
		}
		status, err := callPatiently[httpapi.ClusterBody](ctx, r, api.Get(nil, "cluster"))
		if err != nil {
			return err
		}
		for _, n := range status.ListNodes() {
			for _, g := range n.Groups {
				if g.Role == "leader" && g.LaneMessages == 0 {
					idle[g.Group] = true
				}
			}
		}
		switch {
		case len(idle) >= status.CountGroups():
			clear(idle)
			round++
		case time.Since(began) > r.patience:
			r.addNote("the groups were still exchanging messages after %s", r.patience)
			return nil
		default:
			if err := api.Sleep(ctx, importPause); err != nil {
				return err
			}
		}
	}
	return nil
}
