package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/template"
	"time"

	"anabranch.dev/bench"
	"anabranch.dev/internal/lib/stored"
)

// session is one invocation of the soak, up to the end of its last complete run.
type session struct {
	Began   time.Time       `json:"began"`
	Ended   time.Time       `json:"ended"`
	Machine bench.Machine   `json:"machine"`
	Sync    bench.Fdatasync `json:"fdatasync_us"`
	Runs    []result        `json:"runs"`
}

// Took is the session's duration.
func (s session) Took() time.Duration { return s.Ended.Sub(s.Began) }

// reportTemplate shows figures and a command for each part, and the command of each failed run.
var reportTemplate = template.Must(template.New("soak.md").Funcs(template.FuncMap{
	"utc":     func(t time.Time) string { return t.UTC().Format("2006-01-02 15:04") },
	"seconds": func(d time.Duration) time.Duration { return d.Round(time.Second) },
	"shell":   shellQuote,
}).Parse(`# Soak report

{{seconds .Took}} of ` + "`go run ./bench/soak`" + `. All tests shared the processors.
The JSON file of the same name has every run's command, commit and output.

| start (UTC) | time | machine | fdatasync p50 | p99 |
|---|---|---|---|---|
{{range .Sessions}}| {{utc .Began}} | {{seconds .Took}} | {{.Machine.Cores}} × {{.Machine.CPU}}, Linux {{.Machine.Kernel}} | {{.Sync.P50}} µs | {{.Sync.P99}} µs |
{{end}}
| part | runs | failed | time |
|---|---|---|---|
{{range .Parts}}| {{.Name}} | {{len .Runs}} | {{.Failed}} | {{seconds .Took}} |
{{end}}
The first run of each part, in that order:

~~~console unrun: the record of a soak
{{range .Parts}}$ {{shell (index .Runs 0).Args}}
{{end}}~~~
{{range .Parts}}{{range .Runs}}{{if .Fault}}
**Failed** ({{.Fault}}) at commit {{.Commit}}, after {{seconds .Took}}:

~~~console unrun: the record of a soak
$ {{shell .Args}}
~~~
{{end}}{{end}}{{end}}`))

// shellQuote joins arguments into a command that can be pasted into a shell.
func shellQuote(args []string) string {
	quoted := slices.Clone(args)
	for i, arg := range args {
		if arg == "" || strings.ContainsAny(arg, " |$;'") {
			quoted[i] = "'" + strings.ReplaceAll(arg, "'", `'\''`) + "'"
		}
	}
	return strings.Join(quoted, " ")
}

// section summarises the runs of one part.
type section struct {
	Name   string
	Failed int
	Took   time.Duration
	Runs   []result
}

// openSoak starts a session, after loading the earlier ones if there are any.
func openSoak(report, logs string, disk bench.Fdatasync, duration time.Duration) (*soak, error) {
	now := time.Now()
	s := &soak{logs: logs, report: report, until: now.Add(duration),
		now: session{Began: now, Machine: bench.ThisMachine(), Sync: disk}}
	text, err := os.ReadFile(s.resultsPath())
	if errors.Is(err, fs.ErrNotExist) {
		return s, nil
	}
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(text, &s.before); err != nil {
		return nil, fmt.Errorf("%s: %w", s.resultsPath(), err)
	}
	return s, nil
}

// resultsPath is the JSON file with the results of all sessions.
func (s *soak) resultsPath() string {
	return strings.TrimSuffix(s.report, filepath.Ext(s.report)) + ".json"
}

// writeReport writes the results and the report.
func (s *soak) writeReport() error {
	all := append(slices.Clone(s.before), s.now)
	record, err := json.MarshalIndent(all, "", "  ")
	if err != nil {
		return err
	}
	var text strings.Builder
	data := struct {
		Took     time.Duration
		Sessions []session
		Parts    []section
	}{Sessions: all, Parts: groupByPart(all)}
	for _, one := range all {
		data.Took += one.Took()
	}
	if err := reportTemplate.Execute(&text, data); err != nil {
		return err
	}
	return errors.Join(replaceFile(s.resultsPath(), string(record)+"\n"), replaceFile(s.report, text.String()))
}

// replaceFile writes a file atomically.
func replaceFile(path, text string) error {
	if err := stored.WriteFile(os.OpenFile, path+".new", []byte(text), os.O_TRUNC, 0o666); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}

// groupByPart returns the parts sorted by name, each with its runs sorted by time.
func groupByPart(all []session) []section {
	var runs []result
	for _, one := range all {
		runs = append(runs, one.Runs...)
	}
	slices.SortStableFunc(runs, func(a, b result) int {
		return cmp.Or(cmp.Compare(a.Part, b.Part), a.Began.Compare(b.Began))
	})
	var list []section
	for _, d := range runs {
		if len(list) == 0 || list[len(list)-1].Name != d.Part {
			list = append(list, section{Name: d.Part})
		}
		p := &list[len(list)-1]
		p.Took += d.Took
		if d.Fault != "" {
			p.Failed++
		}
		p.Runs = append(p.Runs, d)
	}
	return list
}
