package retailcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"time"

	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/connectors/httpapi/retailapi/importbody"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/node"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/app/importfile"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/operators"
)

// importRun sends the rows of an import, one batch at a time. Any request may be repeated.
type importRun struct {
	client   *api.Client
	errs     io.Writer
	patience time.Duration
	logTime  time.Time // zero: the present

	files      *importfile.Import
	rehearses  bool // the nodes apply a dry run's rows to a copy of their state
	movesClock bool
	clockMoved time.Time
	batchBytes int
	result     importResult

	hasOpenOrders bool
	refused       []uint64 // a bit for each row
}

const (
	importBatchBytes = 640 << 10
	maxImportNotes   = 1000 // since each row may have another unknown field
	importPause      = 20 * time.Millisecond
)

func (r *importRun) addNote(format string, args ...any) {
	note := fmt.Sprintf(format, args...)
	if len(r.result.Notes) >= maxImportNotes {
		note = "further notes are omitted"
	}
	if !slices.Contains(r.result.Notes, note) {
		r.result.Notes = append(r.result.Notes, note)
		ui.Printf(r.errs, "note: %s\n", note)
	}
}

// importFiles reads everything and shows it before it sends anything.
func (r *importRun) importFiles(ctx context.Context, config *importfile.Config, files []importfile.File, out *ui.Output) (err error) {
	r.result = importResult{DryRun: r.result.DryRun, Types: []*importCount{}, Shortages: []importShortage{}, Notes: []string{}}
	config.IsDryRun = r.result.DryRun
	config.ListWeighed = func() (map[string]int64, error) { return r.listWeighed(ctx) }
	if r.files, err = importfile.Read(ctx, config, files); err != nil {
		return err
	}
	defer r.files.Close()
	if out.String() == "table" { // the other formats have it in the result
		var page ui.Page
		printImportPreview(&page, &r.files.Preview, config.Zone)
		if err := page.FlushTo(r.errs); err != nil {
			return err
		}
	}
	for _, note := range r.files.Notes {
		r.addNote("%s", note)
	}
	if len(r.files.Doubts) == 0 || r.result.DryRun {
		if err := r.importRows(ctx); err != nil {
			return err
		}
	}
	return r.result.printResult(out, r.files)
}

// listWeighed returns the decimals of the cluster's weighed products.
func (r *importRun) listWeighed(ctx context.Context) (map[string]int64, error) {
	// A wrong address is reported at once, and not after the patience for a restart.
	if _, _, err := api.Call[clusterapi.ClusterBody](ctx, r.client, api.Get(nil, "cluster")); err != nil {
		return nil, err
	}
	all := map[string]int64{}
	for query := (url.Values{}); ; {
		page, err := callPatiently[importbody.WeighedProducts](ctx, r, api.Get(query, "imports", "weighed"))
		if api.HasStatus(err, http.StatusNotFound) || api.ProblemCode(err) == operators.CodeLevelNeeded {
			return nil, importfile.ErrWeighedUnknown
		}
		maps.Copy(all, page.Decimals)
		if err != nil || page.Next == "" {
			return all, err
		}
		query.Set("after", page.Next)
	}
}

func (r *importRun) importRows(ctx context.Context) error {
	r.batchBytes, r.refused = importBatchBytes, make([]uint64, r.files.Events/64+1)
	if err := r.checkCluster(ctx); err != nil {
		return err
	}
	progress := ui.NewProgress(r.errs, "events", int64(r.files.Events))
	defer progress.Finish()
	var waiting []*importfile.Row
	var size, done int
	flush := func(endsPhase bool) error {
		err := r.sendRows(ctx, waiting)
		if err == nil && endsPhase && !r.result.DryRun {
			err = r.awaitGroups(ctx)
		}
		done, waiting, size = done+len(waiting), waiting[:0], 0
		progress.SetDone(int64(done))
		return err
	}
	err := r.files.VisitRows(func(row *importfile.Row) (err error) {
		if n := len(waiting); n > 0 {
			endsPhase, isFull := row.Phase != waiting[0].Phase, n >= importbody.MaxImportRows || size+len(row.Event) > r.batchBytes
			if endsPhase || isFull && !r.isRehearsedTogether(waiting[n-1], row) {
				err = flush(endsPhase)
			}
		}
		waiting, size = append(waiting, row), size+len(row.Event)
		return err
	})
	if err == nil && len(waiting) > 0 {
		err = flush(true)
	}
	if err != nil {
		return fmt.Errorf("the import is not complete, and can be run again: %w", err)
	}
	return r.reviewOpenOrders(ctx)
}

func (r *importRun) checkCluster(ctx context.Context) error {
	status, _, err := api.Call[clusterapi.ClusterBody](ctx, r.client, api.Get(nil, "cluster"))
	switch {
	case err != nil:
		return err
	case status.FeatureLevel < feature.Imports || status.Ready && status.LevelInForce < feature.Imports:
		return errors.New("this cluster does not support imports yet; " +
			"upgrade its nodes and run 'anabranch cluster upgrade'")
	case status.Clock != node.ClockReplay && !r.logTime.IsZero():
		return ui.Usagef("--log-time needs a cluster on the replay clock (cluster.clock: replay); " +
			"omit the flag for this cluster")
	}
	r.result.Off = status.Off
	for _, off := range status.Off {
		ui.Printf(r.errs, "switched off: %s; to change that, run: %s\n", off.Effect, off.Command)
	}
	if status.Ready && status.LevelInForce < feature.HistoryCounts {
		ui.Printf(r.errs, "until 'anabranch cluster upgrade' has run, "+
			"imported history may be missing from sales reports; import it again afterwards\n")
	}
	r.rehearses = r.result.DryRun && status.LevelInForce >= feature.ImportRehearsal
	if r.result.DryRun && !r.rehearses {
		r.addNote("until 'anabranch cluster upgrade' has run, a dry run does not compare the rows with earlier imports")
	}
	if r.movesClock = status.Clock == node.ClockReplay && !r.result.DryRun; r.movesClock && r.logTime.IsZero() {
		r.addNote("the replay clock moves to the present")
	}
	return nil
}

// isRehearsedTogether reports whether two rows must be in one request, since a node forgets a rehearsal after each.
func (r *importRun) isRehearsedTogether(a, b *importfile.Row) bool {
	return r.rehearses && a.Subject != "" && a.Subject == b.Subject
}

// cutBatch returns how many rows go into the next request.
func (r *importRun) cutBatch(rows []*importfile.Row) (n int) {
	for size := 0; n < min(len(rows), importbody.MaxImportRows); n++ {
		if size += len(rows[n].Event); n > 0 && size > r.batchBytes {
			break
		}
	}
	for r.rehearses && n > 1 && n+len(r.files.References.ListFor(rows[:n])) > importbody.MaxImportRows {
		n /= 2
	}
	for whole := n; whole > 0; whole-- {
		if whole == len(rows) || !r.isRehearsedTogether(rows[whole-1], rows[whole]) {
			return whole
		}
	}
	r.addNote("%s: an order, receipt or inventory position has too many events for one request, "+
		"so the dry run checks them in parts", rows[0].File)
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
		} else if !wait.Sleep(ctx, 10*importPause) {
			return ctx.Err()
		}
	}
	return nil
}

// sendBatch keeps a replay clock moving, so that timers and stock levels don't pile up at one instant.
func (r *importRun) sendBatch(ctx context.Context, rows []*importfile.Row) ([]importbody.ImportOutcome, error) {
	batch, path := importbody.ImportBatch{Rehearse: r.rehearses}, []string{"imports"}
	if r.rehearses {
		batch.Rows = r.files.References.ListFor(rows)
	}
	references := len(batch.Rows)
	for _, row := range rows {
		batch.Rows = append(batch.Rows, row.ImportRow)
	}
	if r.result.DryRun {
		path, batch.LogTime = append(path, "check"), r.logTime
	}
	if r.movesClock && (len(rows) == 0 || time.Since(r.clockMoved) > time.Second/2) {
		batch.LogTime = cmp.Or(r.logTime, time.Now())
	}
	answer, err := callPatiently[importbody.ImportAnswer](ctx, r, api.Post(batch, path...))
	if err != nil {
		return nil, err
	}
	if len(answer.Rows) != len(batch.Rows) {
		return nil, fmt.Errorf("%s: the response covers %d of %d rows, but must have one result for each row sent",
			r.client.LastAddr, len(answer.Rows), len(batch.Rows))
	}
	if !batch.LogTime.IsZero() {
		r.clockMoved = time.Now()
	}
	return answer.Rows[references:], nil
}

// callPatiently outlasts a rate limit, an election and a restart.
func callPatiently[T any](ctx context.Context, r *importRun, request api.Request) (T, error) {
	for began, pause := time.Now(), importPause; ; pause = min(2*pause, time.Second) {
		answer, _, err := api.Call[T](ctx, r.client, request)
		if !api.IsTemporary(err) || time.Since(began) > r.patience {
			return answer, err
		}
		if !wait.Sleep(ctx, pause) {
			return answer, ctx.Err()
		}
	}
}

func (r *importRun) recordOutcome(row *importfile.Row, o *importbody.ImportOutcome) {
	switch count := r.result.findCount(row.Label()); o.Outcome {
	case importbody.ImportRefused:
		r.refused[row.Index/64] |= 1 << (row.Index % 64)
		r.files.AddRefusal(importfile.Refusal{Position: row.Position, Type: count.Type, Code: o.Code, Detail: o.Detail})
		return
	case importbody.ImportDuplicate:
		count.Known++
	default:
		count.Taken++
	}
	r.hasOpenOrders = r.hasOpenOrders || len(row.Open) > 0
	for _, s := range o.Shortages {
		r.result.Shortages = append(r.result.Shortages, importShortage{row.Key, s})
	}
	for _, field := range o.Unknown {
		sentence, _ := wire.ExplainUnknown(row.Type, field)
		r.addNote("%s: %s", row.File, sentence)
	}
}

func (r *importRun) isRefused(row *importfile.Row) bool {
	return r.refused[row.Index/64]&(1<<(row.Index%64)) != 0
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
		status, err := callPatiently[clusterapi.ClusterBody](ctx, r, api.Get(nil, "cluster"))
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
			if !wait.Sleep(ctx, importPause) {
				return ctx.Err()
			}
		}
	}
	return nil
}
