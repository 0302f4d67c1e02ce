package textfile

import (
	"errors"
	"strings"
)

// JoinErrorLines makes one line of an error that has several, as those of errors.Join do.
func JoinErrorLines(err error) error {
	if err == nil || !strings.Contains(err.Error(), "\n") {
		return err
	}
	return errors.New(strings.ReplaceAll(err.Error(), "\n", "; "))
}

// SuggestName returns "; did you mean X?" for the known name that is nearest, or "" if none is near.
func SuggestName(name string, known []string) (advice string) {
	least := 3
	for _, k := range known {
		if edits := countEdits(strings.ToLower(name), strings.ToLower(k)); edits < least {
			least, advice = edits, "; did you mean "+k+"?"
		}
	}
	return advice
}

// countEdits returns the Levenshtein distance.
func countEdits(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0]++
		for j := range len(b) {
			if a[i] != b[j] {
				diagonal++
			}
			diagonal, row[j+1] = row[j+1], min(diagonal, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(b)]
}
