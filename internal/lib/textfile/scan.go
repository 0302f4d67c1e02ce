package textfile

import (
	"strings"
	"unicode"
)

const digits = "0123456789"

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

func beginsWithDigit(text string) bool { return text != "" && isDigit(text[0]) }

// cutDigits splits after the digits with which text begins.
func cutDigits(text string) (number, rest string) {
	end := 0
	for end < len(text) && isDigit(text[end]) {
		end++
	}
	return text[:end], text[end:]
}

// cutWord splits after the letters with which text begins.
func cutWord(text string) (word, rest string) {
	rest = strings.TrimLeftFunc(text, unicode.IsLetter)
	return text[:len(text)-len(rest)], rest
}

// cutAnyPrefix removes the first of the prefixes that text has, and returns it.
func cutAnyPrefix(text string, prefixes ...string) (prefix, rest string) {
	for _, prefix := range prefixes {
		if text != "" && text[0] == prefix[0] && strings.HasPrefix(text, prefix) {
			return prefix, text[len(prefix):]
		}
	}
	return "", text
}

// readInt returns the value of a few digits.
func readInt(number string) (n int) {
	for i := range len(number) {
		n = 10*n + int(number[i]-'0')
	}
	return n
}

// lookUpFolded finds a short word regardless of case, without allocating.
func lookUpFolded[V any](words map[string]V, word string) (value V, found bool) {
	var buffer [32]byte
	if word == "" || len(word) > len(buffer) {
		return value, false
	}
	value, found = words[string(appendFolded(buffer[:0], word))]
	return value, found
}

// indexWords numbers the lists from 1, and returns the number of each word in them.
func indexWords(lists ...string) map[string]int {
	index := map[string]int{}
	for i, list := range lists {
		for word := range strings.FieldsSeq(list) {
			index[word] = i + 1
		}
	}
	return index
}
