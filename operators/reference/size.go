package reference

import (
	"slices"
	"strings"

	"anabranch.dev/internal/lib/vocabulary"
	"anabranch.dev/operators/event"
)

// This file reads the sizes that shops write. Operators decide by it, so a change needs a feature level.

// sizeOptions are the names of an option that is a size, folded. A name may also end in one, as "shoe size" does.
var sizeOptions = []string{"size", "sizes", "waist", "größe", "grösse", "groesse", "taille", "pointure", "talla", "taglia", "tamanho", "maat",
	"storlek", "størrelse", "rozmiar", "размер", "尺码", "尺碼", "尺寸", "鞋码", "サイズ", "사이즈"}

// findSizeOption returns the position of the first option that is a size, or -1.
func findSizeOption(p *event.Product) int {
	return slices.IndexFunc(p.Variant, func(option event.Attribute) bool {
		name := vocabulary.Fold(option.Name)
		return slices.ContainsFunc(sizeOptions, func(word string) bool { return strings.HasSuffix(name, word) })
	})
}

// FindSize returns a product's size as its variant writes it, or "".
func FindSize(p *event.Product) string {
	if at := findSizeOption(p); at >= 0 {
		return p.Variant[at].Value
	}
	return ""
}

// size is a size that can be ordered among those of the same scale.
type size struct {
	scale   string  // [letterScale], or the letters beside its numbers, such as "eu"
	numbers []int64 // in thousandths, or a letter's steps from M. None if it can't be ordered
}

const letterScale = "#"

func (s size) isComparable(other size) bool {
	return len(s.numbers) > 0 && len(other.numbers) > 0 && s.scale == other.scale
}

func (s size) compare(other size) int { return slices.Compare(s.numbers, other.numbers) }

// isSameSize takes "M" for "Medium", and "42.0" for "42".
func isSameSize(a, b string) bool {
	if x, y := parseSize(a), parseSize(b); x.isComparable(y) {
		return x.compare(y) == 0
	}
	return vocabulary.Equal(a, b)
}

func parseSize(label string) size {
	if steps, isLetter := parseLetterSize(vocabulary.Fold(label)); isLetter {
		return size{letterScale, []int64{steps}}
	}
	var s size
	for rest := fractions.Replace(label); rest != ""; {
		if isDigit(rest[0]) {
			var number int64
			number, rest = cutNumber(rest)
			s.numbers = append(s.numbers, number)
			continue
		}
		end := strings.IndexAny(rest, "0123456789")
		if end < 0 {
			end = len(rest)
		}
		s.scale, rest = s.scale+vocabulary.Fold(rest[:end]), rest[end:]
	}
	return s
}

var fractions = strings.NewReplacer(" 1/2", ".5", " ½", ".5", "½", ".5", " 1/3", ".333", "⅓", ".333", " 2/3", ".667", "⅔", ".667")

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

// cutNumber reads a number with a decimal point or comma, in thousandths. No size comes near the number at which it stops growing.
func cutNumber(text string) (thousandths int64, rest string) {
	for ; text != "" && isDigit(text[0]); text = text[1:] {
		thousandths = min(thousandths*10+int64(text[0]-'0')*1000, 1<<50)
	}
	if len(text) < 2 || text[0] != '.' && text[0] != ',' || !isDigit(text[1]) {
		return thousandths, text
	}
	text = text[1:]
	for unit := int64(100); text != "" && isDigit(text[0]); unit, text = unit/10, text[1:] {
		thousandths += int64(text[0]-'0') * unit
	}
	return thousandths, text
}

var letterWords = strings.NewReplacer("extra", "x", "small", "s", "medium", "m", "large", "l", "加", "x", "特", "x", "小", "s", "中", "m", "大", "l", "码", "", "号", "")

// parseLetterSize returns how many steps a folded size such as "xs", "3xl" or "xlarge" is from M.
func parseLetterSize(folded string) (steps int64, ok bool) {
	letters := letterWords.Replace(folded)
	base := strings.TrimLeft(letters, "x")
	steps = 1 + int64(len(letters)-len(base))
	if len(letters) == len("2xl") && isDigit(letters[0]) && letters[1] == 'x' {
		base, steps = letters[2:], 1+int64(letters[0]-'0')
	}
	switch base {
	case "s":
		return -steps, true
	case "l":
		return steps, true
	}
	return 0, letters == "m"
}
