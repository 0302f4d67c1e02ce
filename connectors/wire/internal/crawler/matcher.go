package crawler

import (
	"regexp"
	"regexp/syntax"
	"strings"
)

// The simple way is to remove the exclusions from a user agent, which are the usual words of browsers, and to match the
// rest against one expression of all patterns. With more than a thousand patterns, that costs far more than a click.
//
// But each pattern needs a keyword, such as "googlebot". So a matcher looks for keywords first, and runs only the
// patterns whose keywords it finds. Most browsers' user agents have none.

// matcher matches user agents against the list. It does not change once it is built.
type matcher struct {
	exclusions *regexp.Regexp
	keywords   map[[2]byte][]keyword // by their first two bytes
	unindexed  []*regexp.Regexp      // the patterns without a keyword
}

// keyword is a text in lower case that makes its pattern worth running.
type keyword struct {
	text    string
	pattern *regexp.Regexp
}

// newMatcher takes lists with one regular expression on each line. It panics if one is invalid.
func newMatcher(crawlers, exclusions string) *matcher {
	m := &matcher{
		exclusions: regexp.MustCompile("(?i)" + strings.ReplaceAll(strings.TrimSuffix(exclusions, "\n"), "\n", "|")),
		keywords:   map[[2]byte][]keyword{},
	}
	for line := range strings.Lines(crawlers) {
		line = "(?i)" + strings.TrimSuffix(line, "\n")
		tree, err := syntax.Parse(line, syntax.Perl)
		if err != nil {
			panic(err)
		}
		pattern, texts := regexp.MustCompile(line), findKeywords(tree)
		if measureShortest(texts) < 2 {
			m.unindexed = append(m.unindexed, pattern)
			continue
		}
		for _, text := range texts {
			start := [2]byte{text[0], text[1]}
			m.keywords[start] = append(m.keywords[start], keyword{text, pattern})
		}
	}
	return m
}

// findKeywords returns texts of which every match of an expression contains one, or nil if it finds none.
func findKeywords(e *syntax.Regexp) (texts []string) {
	switch e.Op {
	case syntax.OpLiteral:
		return []string{strings.ToLower(string(e.Rune))}
	case syntax.OpCapture, syntax.OpPlus:
		return findKeywords(e.Sub[0])
	case syntax.OpConcat:
		for _, part := range e.Sub {
			if other := findKeywords(part); measureShortest(other) > measureShortest(texts) {
				texts = other
			}
		}
	case syntax.OpAlternate:
		for _, choice := range e.Sub {
			more := findKeywords(choice)
			if more == nil {
				return nil
			}
			texts = append(texts, more...)
		}
	}
	return texts
}

func measureShortest(texts []string) (length int) {
	for i, text := range texts {
		if i == 0 || len(text) < length {
			length = len(text)
		}
	}
	return length
}

func (m *matcher) matchAgent(agent string) bool {
	agent = strings.TrimSpace(agent)
	suspects := m.findSuspects(agent)
	if len(suspects) == 0 {
		return false
	}
	rest := m.exclusions.ReplaceAllString(agent, "")
	for pattern := range suspects {
		if pattern.MatchString(rest) {
			return true
		}
	}
	return false
}

// findSuspects returns the patterns that may match a user agent.
func (m *matcher) findSuspects(agent string) map[*regexp.Regexp]bool {
	suspects, lower := map[*regexp.Regexp]bool{}, strings.ToLower(agent)
	for _, pattern := range m.unindexed {
		if pattern.MatchString(agent) {
			suspects[pattern] = true
		}
	}
	for i := range len(lower) - 1 {
		for _, k := range m.keywords[[2]byte{lower[i], lower[i+1]}] {
			if strings.HasPrefix(lower[i:], k.text) {
				suspects[k.pattern] = true
			}
		}
	}
	return suspects
}
