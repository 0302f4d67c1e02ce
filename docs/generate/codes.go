package main

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"anabranch.dev/connectors/wire"
)

// A codeTable is a table of codes.md, with the text that stands before it.
type codeTable struct {
	label   string // of the mark that puts a code into this table
	intro   string
	columns []string
}

// Labels of marks that are treated specially.
const (
	labelUnreadable = "Advice"      // is optional, and follows what [wire.DescribeCode] says
	labelRefused    = "Dead letter" // needs a second mark, labelRemedy
	labelRemedy     = "Remedy"
	labelBug        = "Bug"
)

const codesIntro = `# Error codes and alarms

Anabranch reports failures as [dead letters](#codes-of-dead-letters), [HTTP API errors](#errors-of-the-api),
[alarms](#alarms) and [cluster status problems](#problems-of-the-cluster). Many codes refer to a [limit](limits.md).

## Codes of dead letters

A [dead letter](topics/dead-letters.md) reports an event that could not be applied. Its codes do not change between releases.
`

// codeTables are in the order of the page. The console shows the rows up to the codes of conditions as its advice.
var codeTables = []codeTable{
	{labelUnreadable, `### The record can't be read

A redrive reads the same bytes again, so it helps only after you have corrected the topic's [mapping](mappings.md), or after an upgrade to a release that can decode them.
Otherwise fix the producer and send the event again. The event may keep its id.`, []string{"Code", "Cause"}},

	{labelRefused, "### The event can't be applied as it is", []string{"Code", "Cause", "What to do"}},

	{labelBug, `### Limits and bugs

These codes mean that Anabranch has a bug, or that the data of one key, such as one order or SKU, has outgrown a limit. The failed message has changed
nothing. Report the dead letter, and redrive it after an upgrade.`, []string{"Code", "Cause"}},

	{"Invalid condition", `### Codes of conditions

The rules of a policy have [conditions](features/order-sourcing.md#conditions). If a condition is invalid, the publication fails with ~policy_invalid~,
and the error gives the line, the column and one of these codes:`, []string{"Code", "Meaning"}},

	{"Failed condition", `#### Evaluation failures, which count as true

A valid condition can still fail when it is evaluated for an order. The condition is then treated as true,
and the order is not dead-lettered.
The decision gives one of the following codes after the rule's name, as in ~rule:far-away (overflow)~:`, []string{"Code", "Meaning"}},

	{"API error", `## Errors of the API

The [HTTP API](http.md) returns errors as RFC 9457 problem details. ~code~ is stable, but ~detail~ may change.
A request whose event is rejected gets a [dead-letter code](#codes-of-dead-letters), usually with the status 422, or with 409 if it conflicts with a known order.
The API has these codes of its own:`, []string{"Code", "Status", "Meaning"}},

	{"Alarm", `## Alarms

An alarm is a problem that a node reports by itself. A critical alarm makes the node not ready.
[On call](../operate/on-call.md#alarms) says where alarms appear.`, []string{"Code", "Severity", "Raised when"}},

	{"Status problem", `## Problems of the cluster

~cluster status~ and the ~problems~ of [~/v1/cluster~](cluster-status.md) list each problem with a recommended action.
They include the alarms of all nodes, with the severity ~stopped~ if the alarm is critical and ~unsafe~ if it is not. These are the other problems:`,
		[]string{"Code", "Severity", "Meaning"}},
}

// Every code in these folders must be described.
var (
	// deadLetterFolders repeat some of each other's codes, and one description serves all the constants.
	deadLetterFolders = []string{"connectors/wire/", "operators/"}
	otherCodeFolders  = []string{"connectors/httpapi/", "engine/leader/", "engine/node/internal/ingest/", "engine/node/internal/monitor/"}
)

var codeName = regexp.MustCompile(`^[cC]ode[A-Z]`)

// renderCodes writes codes.md from the marks on the constants whose names begin with Code.
func renderCodes(src source) (map[string]string, error) {
	constants, err := findConstants(src.root, "\tCode", "\tcode", "const Code", "const code")
	if err != nil {
		return nil, err
	}
	rows, err := collectCodeRows(constants, newEvaluator(src.root))
	if err != nil {
		return nil, err
	}
	page := codesIntro
	for _, t := range codeTables {
		page += "\n" + restoreBackticks(t.intro) + "\n\n" + formatTableHead(t.columns...)
		page += strings.Join(slices.Sorted(maps.Values(rows[t.label])), "")
	}
	return map[string]string{"codes.md": page}, nil
}

// codeRows holds the rows of the tables by label and code.
type codeRows map[string]map[string]string

func collectCodeRows(constants []declaredConstant, values *evaluator) (codeRows, error) {
	rows := codeRows{}
	for _, t := range codeTables {
		rows[t.label] = map[string]string{}
	}
	var unmarked []declaredConstant
	for _, c := range constants {
		if !codeName.MatchString(c.name) {
			continue
		}
		if !slices.ContainsFunc(c.marks, func(m mark) bool { return rows[m.label] != nil }) {
			unmarked = append(unmarked, c)
			continue
		}
		code, err := values.evaluateString(c)
		if err != nil {
			return nil, err
		}
		if err := rows.addMarked(c, code); err != nil {
			return nil, err
		}
	}
	for _, c := range unmarked {
		if err := rows.addUnmarked(c); err != nil {
			return nil, err
		}
	}
	return rows, nil
}

func (rows codeRows) addMarked(c declaredConstant, code string) error {
	for _, t := range codeTables {
		m, ok := c.findMark(t.label)
		if !ok {
			continue
		}
		cells := []string{m.text}
		switch {
		case t.label == labelUnreadable && wire.DescribeCode(code) == "":
			return fmt.Errorf("%s has advice, but wire.DescribeCode does not describe it", c)
		case t.label == labelUnreadable:
			cells[0] = formatCommentText(wire.DescribeCode(code)) + ". " + m.text
		case t.label == labelRefused:
			remedy, _ := c.findMark(labelRemedy)
			cells = append(cells, remedy.text)
		case len(t.columns) == 3:
			cells = []string{m.argument, m.text}
		}
		if i := slices.Index(cells, ""); i >= 0 {
			return fmt.Errorf("%s has nothing for the column %q", c, t.columns[i+1])
		}
		if rows[t.label][code] != "" {
			return fmt.Errorf("%s describes %s a second time", c, code)
		}
		rows[t.label][code] = formatTableRow(append([]string{formatCodeWords(code)}, cells...)...)
	}
	return nil
}

// addUnmarked adds a code that the decoder describes, and fails for one that nothing describes.
func (rows codeRows) addUnmarked(c declaredConstant) error {
	code := readStringLiteral(c.value)
	if code == "" || !isInFolders(c.path, slices.Concat(deadLetterFolders, otherCodeFolders)) {
		return nil // it is another name for a code, or a code that only nodes see
	}
	if isInFolders(c.path, deadLetterFolders) {
		if rows[labelUnreadable][code]+rows[labelRefused][code]+rows[labelBug][code] != "" {
			return nil
		}
		if cause := wire.DescribeCode(code); cause != "" {
			rows[labelUnreadable][code] = formatTableRow(formatCodeWords(code), formatCommentText(cause))
			return nil
		}
	}
	return fmt.Errorf("%s has no description: add a mark such as %q and %q to its doc comment", c, labelRefused+":", labelRemedy+":")
}

func isInFolders(name string, folders []string) bool {
	return slices.ContainsFunc(folders, func(folder string) bool { return strings.HasPrefix(name, folder) })
}
