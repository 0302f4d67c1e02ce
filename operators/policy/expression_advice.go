package policy

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// This file helps an author who writes a condition as in SQL or Python, with "and", "or", "not" or "=".
// The advice is only a fault's detail, which is never stored.

const operatorAdvice = "write && for 'and', || for 'or', ! for 'not' and == for '='"

// conditionToken matches a comment, a string, a name, a run of spaces, an operator, or any other character.
var conditionToken = regexp.MustCompile(`(?s)//[^\n]*` +
	`|[bB]?[rR](?:""".*?"""|'''.*?'''|"[^"]*"|'[^']*')` +
	`|"""(?:\\.|[^\\])*?"""|'''(?:\\.|[^\\])*?'''|"(?:\\.|[^"\\])*"?|'(?:\\.|[^'\\])*'?` +
	`|[\w.]+|\s+|&&|\|\||<>|[=!<>]=*|.`)

// foreignOperators maps the operators of other languages to those of conditions. "not" also needs parentheses.
var foreignOperators = map[string]string{
	"and": "&&", "&": "&&", "or": "||", "|": "||", "=": "==", "===": "==", "<>": "!=", "!==": "!=",
}

// SuggestCondition rewrites the operators of other languages in a condition. It returns "" if the text has none, or
// if the result is still not an expression. The result may have other faults, such as an unknown variable.
func (u Use) SuggestCondition(text string) (string, error) {
	v, err := NewVocabulary(u.ListVariables())
	if err != nil {
		return "", err
	}
	suggestion, _ := v.suggestCondition(text)
	return suggestion, nil
}

func (v *Vocabulary) suggestCondition(text string) (suggestion string, hasForeignOperator bool) {
	if len(text) > MaxExpressionBytes {
		return "", false
	}
	rewritten := rewriteOperators(text)
	if rewritten == text {
		return "", false
	}
	if _, issues := v.env.Parse(rewritten); issues.Err() != nil {
		return "", true
	}
	return rewritten, true
}

// adviseOnFault replaces the library's words if the text has an operator of another language.
func (v *Vocabulary) adviseOnFault(text string, fault *ExpressionFault) *ExpressionFault {
	if fault.Code != CodeSyntax && fault.Code != CodeFunction { // not(x) parses as a call
		return fault
	}
	suggestion, hasForeignOperator := v.suggestCondition(text)
	if !hasForeignOperator {
		return fault
	}
	advised := *fault
	advised.Detail = operatorAdvice
	if suggestion != "" && !strings.ContainsFunc(suggestion, unicode.IsControl) { // a fault is one line
		advised.Detail += ", as in: " + suggestion
	}
	return &advised
}

// operatorRewriter builds a rewritten condition, token by token.
//
// "not" applies to a whole comparison, while ! applies only to the next value. So a comparison's "not" is noted, and
// the comparison is put in parentheses once it has ended.
type operatorRewriter struct {
	tokens []string
	open   []comparison // the current one at each depth of brackets
}

// comparison is the text between two logical operators.
type comparison struct {
	start     int // in tokens
	negations int
}

func rewriteOperators(text string) string {
	w := &operatorRewriter{open: []comparison{{}}}
	followsNot := false
	for _, token := range conditionToken.FindAllString(text, -1) {
		isNot := strings.EqualFold(token, "not")
		switch {
		case isNot:
			w.open[len(w.open)-1].negations++
		case followsNot && strings.TrimSpace(token) == "": // the space goes with the word
		default:
			w.addToken(token)
		}
		followsNot = isNot
	}
	for len(w.open) > 0 {
		w.endComparison()
	}
	return strings.Join(w.tokens, "")
}

func (w *operatorRewriter) addToken(token string) {
	if replacement, isForeign := foreignOperators[strings.ToLower(token)]; isForeign {
		token = replacement
	}
	isSeparator := slices.Contains([]string{"&&", "||", "?", ":", ","}, token)
	if isSeparator || (token == ")" || token == "]") && len(w.open) > 1 {
		w.endComparison()
	}
	w.tokens = append(w.tokens, token)
	if isSeparator || token == "(" || token == "[" {
		w.open = append(w.open, comparison{start: len(w.tokens)})
	}
}

func (w *operatorRewriter) endComparison() {
	last := w.open[len(w.open)-1]
	w.open = w.open[:len(w.open)-1]
	if last.negations == 0 {
		return
	}
	start, end := last.start, len(w.tokens)
	for start < end && isFiller(w.tokens[start]) {
		start++
	}
	for start < end && isFiller(w.tokens[end-1]) {
		end--
	}
	negated := strings.Join(w.tokens[start:end], "")
	if !isOneValue(w.tokens[start:end]) {
		negated = "(" + negated + ")"
	}
	w.tokens = slices.Replace(w.tokens, start, end, strings.Repeat("!", last.negations)+negated)
}

func isFiller(token string) bool {
	return strings.TrimSpace(token) == "" || strings.HasPrefix(token, "//")
}

// isOneValue reports whether the tokens are a single name, or are enclosed by one pair of parentheses.
func isOneValue(tokens []string) bool {
	depth := 0
	for i, token := range tokens {
		switch token {
		case "(":
			depth++
		case ")":
			depth--
		}
		if depth == 0 {
			return i == len(tokens)-1
		}
	}
	return false
}
