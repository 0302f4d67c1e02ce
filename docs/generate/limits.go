package main

import (
	"errors"
	"fmt"
	"go/constant"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/state"
)

const limitsIntro = `# Limits

These maximum sizes, counts and retention periods are built in. Adjustable limits are in the
[configuration](configuration.md) and the [policies](policies.md). There are three kinds of limit:

- **Rejects**: a Kafka event becomes a [dead letter](topics/dead-letters.md). An API request gets an [error](codes.md),
  or a response that says what was not done.
- **Defers**: nothing is lost. The remaining work follows in a later step or page, or the sender has to wait.
- **Drops**: the least important data is dropped or omitted. The [metric](metrics.md)
  ~anabranch_core_forgotten_total~ counts each drop. Its ~limit~ label is the name in the table.
  Omissions from query responses are not counted.

Long work is split into *steps*, so that the Raft group can process other events in between. Two kinds of work are not
split, so they delay those events:

- Processing one event. The work grows with the number of lines in an order, sale or return.
- Firing all timers that are due at the same time, such as the timers of backorders with the same promised date, or the
  next step for every case on a pallet. Only the timers that are overdue after a replay fire in batches.

Limits for a [large chain](features/large-chains.md) apply to SKUs that are stocked at many locations.
`

// A limitSection has the limits whose mark names its subject, as in "Limit (orders): Lines of an order."
type limitSection struct{ subject, heading, intro string }

// subjectRetention has columns of its own.
const subjectRetention = "retention"

var limitSections = []limitSection{
	{"events", "Records and events", ""},
	{"api", "API requests", "The [OpenAPI document](../openapi.json) gives the page size of every list."},
	{"orders", "Orders and sourcing", ""},
	{"stock", "Stock", ""},
	{"stores", "Tags, gates and counts", ""},
	{"reference", "Master data", ""},
	{"customers", "Customers and service", ""},
	{"credit", "Attribution", ""},
	{"reports", "Reports and proposals", ""},
	{"policies", "Policies", ""},
	{"operators", "Operators", "These limits apply to built-in and custom operators. " +
		"Orders, receipts and order books have higher limits, which fit the largest documents. " +
		"A message that fails changes nothing."},
	{"queues", "Queues", "A full queue slows down its source; this is back-pressure. [Memory and disk](resources.md) says what a node needs in all."},
	{subjectRetention, "Retention", "A row may be deleted later than the table says, by up to an hour or 1/32 of the time for which it is kept."},
}

// renderLimits writes limits.md from the constants that have the marks "Limit" and "Beyond".
func renderLimits(src source) (map[string]string, error) {
	constants, err := findLimits(src.root)
	if err != nil {
		return nil, err
	}
	rows, err := collectLimitRows(constants, newEvaluator(src.root))
	if err != nil {
		return nil, err
	}
	page := restoreBackticks(limitsIntro)
	for _, s := range limitSections {
		page += "\n## " + s.heading + "\n"
		if s.intro != "" {
			page += "\n" + s.intro + "\n"
		}
		columns := []string{"What", "Limit", "Kind", "When exceeded"}
		if s.subject == subjectRetention {
			columns = []string{"Data", "Kept for", "Afterwards"}
		}
		page += "\n" + formatTableHead(columns...) + strings.Join(rows[s.subject], "")
	}
	return map[string]string{"limits.md": page}, nil
}

func findLimits(root string) ([]declaredConstant, error) {
	return findConstants(root, "// Limit (", "// Beyond:", "// Beyond (")
}

// forgetting matches the kind of a limit that forgets, and the name under which it counts.
var forgetting = regexp.MustCompile(`^forgets ([a-z]+(?:_[a-z]+)*)$`)

// formatKind returns the cell for the argument of a mark "Beyond".
func formatKind(kind string) (string, error) {
	switch m := forgetting.FindStringSubmatch(kind); {
	case m != nil:
		return "Drops `" + m[1] + "`", nil
	case kind == "refusal":
		return "Rejects", nil
	case kind == "steps":
		return "Defers", nil
	}
	return "", errors.New(`needs a kind: "Beyond (refusal):", "Beyond (steps):" or "Beyond (forgets label_of_the_metric):"`)
}

// collectLimitRows returns the rows by subject.
func collectLimitRows(constants []declaredConstant, values *evaluator) (map[string][]string, error) {
	rows := map[string][]string{}
	for _, c := range constants {
		limit, hasLimit := c.findMark("Limit")
		beyond, hasBeyond := c.findMark("Beyond")
		if !hasLimit && !hasBeyond {
			continue
		}
		if limit.text == "" || beyond.text == "" {
			return nil, fmt.Errorf(`%s needs both "Limit (subject): what it bounds" and "Beyond (kind): what happens"`, c)
		}
		subject, unit, _ := strings.Cut(limit.argument, ", ")
		if !slices.ContainsFunc(limitSections, func(s limitSection) bool { return s.subject == subject }) {
			return nil, fmt.Errorf("%s has the subject %q, which is not in limitSections", c, subject)
		}
		if strings.HasSuffix(c.name, "Bytes") {
			unit = "bytes"
		}
		value, err := values.evaluateConstant(c)
		if err != nil {
			return nil, err
		}
		text, err := formatLimit(value, unit)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", c, err)
		}
		if subject == subjectRetention {
			rows[subject] = append(rows[subject], formatTableRow(limit.text, text, beyond.text))
			continue
		}
		kind, err := formatKind(beyond.argument)
		if err != nil {
			return nil, fmt.Errorf("%s %w", c, err)
		}
		rows[subject] = append(rows[subject], formatTableRow(limit.text, text, kind, beyond.text))
	}
	return rows, nil
}

// formatLimit returns a value with its unit. A duration needs none, because its type says what it is.
func formatLimit(v typedValue, unit string) (string, error) {
	if v.typeName != "" && v.typeName != "Time" {
		return "", fmt.Errorf("a limit of the type %s cannot be shown", v.typeName)
	}
	n, exact := constant.Int64Val(constant.ToInt(v.Value))
	switch {
	case !exact || n < 0:
		return "", fmt.Errorf("%s is no natural number", v.Value)
	case v.typeName == "Time":
		return formatDuration(state.Time(n)), nil
	case unit == "bytes":
		return formatBytes(n), nil
	}
	// The unit "times 64" marks a constant that counts rows of 64 items each.
	if factor, err := strconv.ParseInt(strings.TrimPrefix(unit, "times "), 10, 64); err == nil {
		return formatCount(n * factor), nil
	}
	return strings.TrimSpace(formatCount(n) + " " + unit), nil
}
