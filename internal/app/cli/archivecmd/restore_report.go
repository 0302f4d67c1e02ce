package archivecmd

import (
	"maps"
	"slices"
	"strings"
	"time"

	"anabranch.dev/engine/archive/restore"
	"anabranch.dev/engine/backup"
	"anabranch.dev/internal/app/cli/ui"
)

// restoreReport is the output of restore.
type restoreReport struct {
	Dir         string           `json:"dir"`
	Incarnation uint64           `json:"incarnation"` // that the restored cluster begins
	Replayed    replayReport     `json:"replayed"`
	Later       laterReport      `json:"later"`
	Told        *toldReport      `json:"told"` // nil without Kafka
	Undelivered int              `json:"undelivered"`
	Warnings    []string         `json:"warnings"`
	Manifest    *backup.Manifest `json:"manifest"`
}

type replayReport struct {
	Incarnation uint64     `json:"incarnation"`
	From        time.Time  `json:"from"`
	To          time.Time  `json:"to"`
	Entries     int        `json:"entries"`
	Digests     int        `json:"digests"`
	Groups      []groupCut `json:"groups"`
}

type groupCut struct {
	Index   uint64    `json:"index"`
	LogTime time.Time `json:"log_time"`
}

// laterReport counts what became of the input after the cut.
type laterReport struct {
	Commands    int `json:"commands"`
	Events      int `json:"events"`
	LeftOut     int `json:"left_out"`
	Kept        int `json:"kept"`
	Erasures    int `json:"erasures"`
	Refused     int `json:"refused"`
	DeadLetters int `json:"dead_letters"`
}

func (r *restoreReport) addResult(request *restore.Request, result *restore.Result) {
	r.Dir, r.Incarnation, r.Manifest, r.Undelivered = request.BackupDir, request.Incarnation, result.Manifest, result.OutboxRecords
	s, redo := request.Snapshot, result.Redo
	r.Replayed = replayReport{Incarnation: s.Timeline.Incarnation, From: s.Time.Wall(), To: max(s.Time, result.Time).Wall(),
		Entries: result.Cut.Entries, Digests: result.Cut.Digests}
	for _, g := range result.Cut.Groups {
		r.Replayed.Groups = append(r.Replayed.Groups, groupCut{g.Index, g.LogTime.Wall()})
	}
	r.Later = laterReport{Commands: redo.Commands, Events: redo.Events, LeftOut: redo.LeftOut, Kept: redo.Kept,
		Erasures: redo.Erasures, Refused: redo.Refused, DeadLetters: redo.DeadLetters}
}

// render begins with the orders, which may fill several screens.
func (r *restoreReport) render(w *ui.Page, program string) {
	if r.Told != nil {
		r.Told.render(w)
	}
	w.Printf("Replayed incarnation %d from %s to %s, with %s compared.\n",
		r.Replayed.Incarnation, formatTime(r.Replayed.From), formatTime(r.Replayed.To), ui.Plural(r.Replayed.Digests, "digest"))
	groups := ui.NewTable(">GROUP", ">INDEX", "LOG TIME")
	for g, cut := range r.Replayed.Groups {
		groups.AddRow(g, cut.Index, formatTime(cut.LogTime))
	}
	w.PrintFilledTables(groups, r.Later.makeTable())

	w.Printf("\n%s: cluster %s, %s; it begins incarnation %d, with %s to deliver. Unless this is a drill:\n",
		r.Dir, r.Manifest.Cluster, ui.FormatBytes(r.Manifest.Bytes()), r.Incarnation, ui.Plural(r.Undelivered, "record"))
	authenticated := ""
	if r.Manifest.MAC != "" {
		authenticated = " --require-authenticated"
	}
	w.Printf("  1. Make sure that the old cluster stays stopped, and copy the directory to each node.\n")
	w.Printf("  2. On each node, with an empty node.data: %s snapshot restore %s --config FILE%s\n",
		program, ui.QuoteWord(r.Dir), authenticated)
	w.Printf("  3. Start the nodes. If there are several, run '%s cluster init' once.\n", program)
}

func (l laterReport) makeTable() *ui.Table {
	t := ui.NewTable("AFTER THAT", ">COUNT")
	addCount := func(what string, count int) {
		if count > 0 {
			t.AddRow(what, count)
		}
	}
	addCount("API commands submitted again", l.Commands)
	addCount("Kafka events applied again", l.Events)
	addCount("events excluded", l.LeftOut)
	addCount("erasures and withdrawals that can't be excluded", l.Kept)
	addCount("erasures repeated", l.Erasures)
	addCount("commands rejected", l.Refused)
	addCount("dead letters", l.DeadLetters)
	return t
}

// maxShownOrders covers the last seconds of a busy cluster.
const maxShownOrders = 5000

func (t *toldReport) render(w *ui.Page) {
	if t.Records == 0 {
		w.Printf("No records were published to Kafka after the restore point.\n\n")
		return
	}
	if len(t.Orders) > 0 {
		w.Printf("Records of %s were published to Kafka after the restore point. "+
			"These orders may be decided again, or be lost:\n", ui.Plural(len(t.Orders), "order"))
		renderOrders(w, t.Orders)
	}
	if len(t.APIOrders) > 0 {
		w.Printf("Input from Kafka is read again. " +
			"The following orders were placed or changed by API commands, which may be missing from the archive. " +
			"Check them once the cluster is running:\n")
		renderOrders(w, t.APIOrders)
	}
	topics := ui.NewTable("TOPIC", ">TOLD SINCE")
	for _, name := range slices.Sorted(maps.Keys(t.Topics)) {
		topics.AddRow(name, t.Topics[name])
	}
	w.PrintTable(topics)
	w.Printf("\nThese records are in %s.\n", t.File)
}

func renderOrders(w *ui.Page, orders []string) {
	shown := orders[:min(len(orders), maxShownOrders)]
	for line := range slices.Chunk(shown, 8) {
		w.Printf("  %s\n", strings.Join(line, "  "))
	}
	if len(shown) < len(orders) {
		w.Printf("  and %d more; the file of already published records has all orders, as does -o json\n",
			len(orders)-len(shown))
	}
	w.Println()
}
