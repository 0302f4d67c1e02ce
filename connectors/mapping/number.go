package mapping

import (
	"bytes"
	"fmt"
	"math/big"
	"regexp"
	"strconv"
	"strings"

	"anabranch.dev/connectors/debezium"
	"anabranch.dev/connectors/wire"
)

// numberPattern bounds the digits, and keeps out the fractions and other bases that big.Rat would take.
var numberPattern = regexp.MustCompile(`^[+-]?(\d{1,40}(\.\d{0,60})?|\.\d{1,60})([eE][+-]?\d{1,2})?$`)

// numberWork is what exact arithmetic on one number counts towards maxWork.
const numberWork = 128

func parseNumber(n *big.Rat, text []byte) (ok bool) {
	if text = bytes.TrimSpace(text); numberPattern.Match(text) {
		_, ok = n.SetString(string(text))
	}
	return ok
}

// isPlainNumber reports whether a text is a JSON number without sign and exponent.
func isPlainNumber(text []byte) bool {
	points := 0
	for i, c := range text {
		if c == '.' && i > 0 && i < len(text)-1 {
			points++
		} else if c-'0' > 9 {
			return false
		}
	}
	return len(text) > 0 && points <= 1 && (text[0] != '0' || len(text) == 1 || text[1] == '.')
}

// formatNumber keeps 18 places, so that only the field's own rounding to six matters.
func formatNumber(n *big.Rat) []byte {
	return []byte(strings.TrimSuffix(strings.TrimRight(n.FloatString(18), "0"), "."))
}

func (tx *txn) readNumber(at string, v wire.Value) *big.Rat {
	n := new(big.Rat)
	if tx.work += numberWork; !parseNumber(n, tx.readText(tx.decodeScaled(at, v))) {
		tx.failValue(at, "a value is absent or not a number")
	}
	return n
}

func (tx *txn) makeInteger(n int64) wire.Value {
	from := len(tx.texts)
	tx.texts = strconv.AppendInt(tx.texts, n, 10)
	return wire.NewValue(wire.Number, tx.texts[from:])
}

var operations = map[string]func(z, x, y *big.Rat) *big.Rat{
	"multiply": (*big.Rat).Mul, "divide": (*big.Rat).Quo, "add": (*big.Rat).Add, "subtract": (*big.Rat).Sub,
}

func (c *compiler) compileArithmetic(at, name string, spec any) converter {
	operand, apply, places := c.compileValue(at, spec, numberTarget), operations[name], 0
	if text := fmt.Sprint(spec); name == "divide" && strings.TrimRight(text, "0") == "1" {
		places = len(text) - 1
	} else if name == "divide" && text == "0" {
		c.addFault(at, "division by zero")
	}
	return func(tx *txn, v wire.Value) wire.Value {
		// Minor units only need a point, which costs a fraction of a division.
		if text := tx.readText(v); places > 0 && len(text) > places && isPlainNumber(text) && bytes.IndexByte(text, '.') < 0 {
			from, point := len(tx.texts), len(text)-places
			tx.texts = append(append(append(tx.texts, text[:point]...), '.'), text[point:]...)
			return wire.NewValue(wire.Number, bytes.TrimRight(bytes.TrimRight(tx.texts[from:], "0"), "."))
		}
		x, y := tx.readNumber(at, v), tx.readNumber(at, operand(tx))
		if name == "divide" && y.Sign() == 0 {
			return tx.failValue(at, "division by zero")
		}
		return wire.NewValue(wire.Number, formatNumber(apply(x, x, y)))
	}
}

// decodeDecimal reads Kafka Connect's decimal. A number stays as it is, since a schema has decoded it already.
func (tx *txn) decodeDecimal(at string, v wire.Value, scale int) wire.Value {
	if v.Kind != wire.Text {
		return v
	}
	text, err := debezium.AppendDecimal(nil, tx.readText(v), scale)
	if err != nil {
		return tx.failValue(at, "the value is not a decimal in base64")
	}
	return wire.NewValue(wire.Number, text)
}

// decodeScaled reads Debezium's decimal that brings its own scale, and returns any other value as it is.
func (tx *txn) decodeScaled(at string, v wire.Value) wire.Value {
	if digits := v.Member("value"); digits.Kind == wire.Text && v.Len() == 2 && tx.decoder.format != "" {
		if scale, err := strconv.ParseInt(string(v.Member("scale").Bytes()), 10, 8); err == nil {
			return tx.decodeDecimal(at, digits, int(scale))
		}
	}
	return v
}
