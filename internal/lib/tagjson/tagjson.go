// Package tagjson reads the JSON that a node writes into structs whose fields are named by the tag v.
//
// Package wire's readers are for input: they apply its limits, and would refuse a long list. This reader applies none,
// and ignores unknown fields. Start at [Unmarshal].
package tagjson

import (
	"bytes"
	"encoding"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math/big"
	"reflect"
	"strings"
	"time"

	"anabranch.dev/state"
)

// Unmarshal reads a document into what a pointer points to. It differs from [json.Unmarshal] in three ways:
//
//   - A struct that has v tags is read by those tags. Any other struct is read by its json tags or field names. The
//     options of a json tag have no effect.
//   - It reads [state.Time], [state.Decimal] and [state.WideDecimal].
//   - Bytes are hexadecimal.
func Unmarshal(doc []byte, pointer any) error {
	v := reflect.ValueOf(pointer)
	if v.Kind() != reflect.Pointer || v.IsNil() {
		return &json.InvalidUnmarshalError{Type: reflect.TypeOf(pointer)}
	}
	if !json.Valid(doc) {
		return json.Unmarshal(doc, new(json.RawMessage)) // says what is wrong
	}
	return readValue(bytes.TrimSpace(doc), v.Elem())
}

// RangeError means that a number does not fit into a [state.Decimal].
type RangeError struct{ Number string }

func (e *RangeError) Error() string {
	return e.Number + " is too large for a state.Decimal; use a state.WideDecimal"
}

func readValue(doc []byte, v reflect.Value) error {
	if doc == nil || string(doc) == "null" {
		return nil
	}
	switch p := v.Addr().Interface().(type) {
	case json.Unmarshaler:
		return p.UnmarshalJSON(doc)
	case *state.Decimal:
		return readDecimal(doc, p)
	case *state.WideDecimal:
		value, ok := state.ParseWideDecimal(strings.Trim(string(doc), `"`))
		if !ok {
			return fmt.Errorf("%s is not a decimal", doc)
		}
		*p = value
		return nil
	case *state.Time:
		if doc[0] == '"' { // a duration is a number
			var t time.Time
			err := t.UnmarshalJSON(doc)
			*p = state.TimeOf(t)
			return err
		}
	case *[]byte:
		var err error
		*p, err = hex.DecodeString(strings.Trim(string(doc), `"`))
		return err
	case encoding.TextUnmarshaler:
		return json.Unmarshal(doc, p)
	}
	switch {
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		return readValue(doc, v.Elem())
	case v.Kind() == reflect.Slice:
		return readSlice(doc, v)
	case v.Kind() == reflect.Map && v.Type().Key().Kind() == reflect.String:
		return readMap(doc, v)
	case v.Kind() == reflect.Struct:
		return readStruct(doc, v)
	}
	return json.Unmarshal(doc, v.Addr().Interface())
}

func readDecimal(doc []byte, p *state.Decimal) error {
	value, ok := new(big.Rat).SetString(strings.Trim(string(doc), `"`))
	if !ok || !value.Mul(value, big.NewRat(int64(state.One), 1)).IsInt() {
		return fmt.Errorf("%s is not a decimal", doc)
	}
	if !value.Num().IsInt64() {
		return &RangeError{string(doc)}
	}
	*p = state.Decimal(value.Num().Int64())
	return nil
}

func readSlice(doc []byte, v reflect.Value) error {
	var items []json.RawMessage
	if err := json.Unmarshal(doc, &items); err != nil {
		return err
	}
	v.Set(reflect.MakeSlice(v.Type(), len(items), len(items)))
	for i, item := range items {
		if err := readValue(item, v.Index(i)); err != nil {
			return fmt.Errorf("item %d: %w", i, err)
		}
	}
	return nil
}

func readMap(doc []byte, v reflect.Value) error {
	var members map[string]json.RawMessage
	if err := json.Unmarshal(doc, &members); err != nil {
		return err
	}
	v.Set(reflect.MakeMapWithSize(v.Type(), len(members)))
	for name, member := range members {
		value := reflect.New(v.Type().Elem()).Elem()
		if err := readValue(member, value); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		v.SetMapIndex(reflect.ValueOf(name).Convert(v.Type().Key()), value)
	}
	return nil
}

func readStruct(doc []byte, v reflect.Value) error {
	var members map[string]json.RawMessage
	if err := json.Unmarshal(doc, &members); err != nil {
		return err
	}
	for _, f := range ListFields(v.Type()) {
		field, err := v.FieldByIndexErr(f.Index)
		if err != nil {
			return fmt.Errorf("%s embeds a pointer; embed the struct itself: %w", v.Type(), err)
		}
		if err := readValue(members[f.Name], field); err != nil {
			return fmt.Errorf("%s: %w", f.Name, err)
		}
	}
	return nil
}
