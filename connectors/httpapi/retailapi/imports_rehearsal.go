package retailapi

import (
	"context"
	"net/http"
	"sync"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/retailapi/importbody"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/rehearsal"
	"anabranch.dev/state"
)

// A rehearsal asks each key what it would do with its rows of a batch. The keys of reference data are asked first, and
// what they would publish travels with the questions to the others.

const referenceStage = "reference"

// rehearsedKey is a key of a stage with its rows. Either all of them get their outcome, or all must be sent again.
type rehearsedKey struct {
	stage, key string
	rows       []*pastRow
	question   rehearsal.Question
	answer     *rehearsal.Answer
}

// batchFacts are the broadcast rows that a batch would publish.
type batchFacts map[rehearsal.Name]rehearsal.Fact

// requireRehearsals refuses a request while some node may not know its questions.
func (a *importAPI) requireRehearsals() error {
	if !a.Stages.HasLevel(feature.ImportRehearsal) {
		return problem.New(http.StatusConflict, operators.CodeLevelNeeded,
			"import dry runs and the list of weighed products need a newer feature level: run cluster upgrade first")
	}
	return nil
}

func (a *importAPI) rehearseRows(ctx context.Context, rows []*pastRow, now state.Time) {
	lastStart := time.Now().Add(a.Timeout / 2)
	references, others := a.groupByKey(rows, now)
	a.rehearseKeys(ctx, references, nil, lastStart)
	facts := batchFacts{}
	for _, k := range references {
		if k.answer == nil { // any other row may depend on it
			return
		}
		for _, fact := range k.answer.Published {
			facts[fact.Name] = fact
		}
	}
	a.rehearseKeys(ctx, others, facts, lastStart)
}

// groupByKey leaves out what is said about persons, which is always taken.
func (a *importAPI) groupByKey(rows []*pastRow, now state.Time) (references, others []*rehearsedKey) {
	keys := map[[2]string]*rehearsedKey{}
	for _, row := range rows {
		if row.Outcome == importbody.ImportRefused {
			continue
		}
		e := &row.events[0]
		input := a.Plan.Input(e.Type)
		payload, ok := rehearsal.NewPayload(e.Payload.Value)
		if !ok || !a.Stages.HasQuery(input.Port.Stage, rehearsal.Query) {
			continue
		}
		stage, key := input.Port.Stage, input.Key(e.Payload.Value)
		k := keys[[2]string{stage, key}]
		if k == nil {
			k = &rehearsedKey{stage: stage, key: key, question: rehearsal.Question{Now: now}}
			keys[[2]string{stage, key}] = k
			if stage == referenceStage {
				references = append(references, k)
			} else {
				others = append(others, k)
			}
		}
		row.Outcome = importbody.ImportAgain
		k.rows = append(k.rows, row)
		k.question.Rows = append(k.question.Rows, rehearsal.Row{Time: e.Time, Event: payload})
	}
	return references, others
}

// rehearseKeys asks many keys at once, so that they share the leader's proof that it still leads.
func (a *importAPI) rehearseKeys(ctx context.Context, keys []*rehearsedKey, facts batchFacts, lastStart time.Time) {
	queue := make(chan *rehearsedKey, len(keys))
	for _, k := range keys {
		queue <- k
	}
	close(queue)
	var workers sync.WaitGroup
	for range min(len(keys), importWorkers) {
		workers.Go(func() {
			for k := range queue {
				if time.Now().Before(lastStart) {
					a.rehearseKey(ctx, k, facts)
				}
			}
		})
	}
	workers.Wait()
}

// rehearseKey sends only the facts that a key needs, since a batch may have thousands. If the key turns out to
// read further ones, such as the parts of a bundle, it is asked again.
func (a *importAPI) rehearseKey(ctx context.Context, k *rehearsedKey, facts batchFacts) {
	if len(facts) > 0 {
		k.addFacts(facts, listLikelyFacts(k.question.Rows))
	}
	hasTriedFormer := false
	for k.answer == nil {
		answer, index, err := backend.Query[rehearsal.Answer](ctx, a.Stages, k.stage, rehearsal.Query, k.key, &k.question, connectors.Linearizable)
		if err != nil {
			for _, row := range k.rows {
				row.Detail = err.Error()
			}
			return
		}
		added := k.addFacts(facts, answer.Read)
		if added == 0 && !hasTriedFormer {
			added, hasTriedFormer = a.useFormerEvents(k, answer), true
		}
		if added == 0 {
			k.takeAnswer(answer, index)
		}
	}
}

// useFormerEvents puts [importAPI.findFormerEvent] into the question for each row that has one, and counts them.
func (a *importAPI) useFormerEvents(k *rehearsedKey, answer *rehearsal.Answer) (count int) {
	for i, row := range k.rows {
		if former := a.findFormerEvent(row, answer.Outcomes[i].Code); former != nil {
			k.question.Rows[i].Event, _ = rehearsal.NewPayload(former.Payload.Value) // it has the row's type
			count++
		}
	}
	return count
}

// addFacts adds to the question those of the named facts that the batch has, and returns their number.
func (k *rehearsedKey) addFacts(facts batchFacts, names []rehearsal.Name) int {
	added := map[rehearsal.Name]bool{}
	for _, name := range names {
		if fact, ok := facts[name]; ok && !added[name] {
			added[name] = true
			k.question.Facts = append(k.question.Facts, fact)
		}
	}
	return len(added)
}

func (k *rehearsedKey) takeAnswer(answer *rehearsal.Answer, index uint64) {
	k.answer = answer
	for i, row := range k.rows {
		row.index = index
		switch outcome := answer.Outcomes[i]; {
		case outcome.Code != "":
			row.refuse(outcome.Code, outcome.Detail)
		case outcome.IsDuplicate:
			row.Outcome = importbody.ImportDuplicate
		default:
			row.Outcome = importbody.ImportValid
		}
	}
}

// listLikelyFacts names the products that rows sell or count, and the locations of the counts.
func listLikelyFacts(rows []rehearsal.Row) (names []rehearsal.Name) {
	for i := range rows {
		var lines []event.Line
		switch e := &rows[i].Event; {
		case e.Order != nil && e.Order.Placed != nil:
			lines = e.Order.Placed.Lines
		case e.Sale != nil && e.Sale.Sold != nil:
			lines = e.Sale.Sold.Lines
		case e.Count != nil:
			lines = []event.Line{{SKU: e.Count.SKU}}
			names = append(names, rehearsal.Name{Table: "locations", Row: e.Count.Location})
		}
		for _, l := range lines {
			names = append(names, rehearsal.Name{Table: "products", Row: l.SKU})
		}
	}
	return names
}
