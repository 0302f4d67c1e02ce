package registry

import (
	"encoding/base64"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"
	"google.golang.org/protobuf/encoding/protowire"

	"anabranch.dev/internal/testing/tier"
)

// repeatNumbered repeats a pattern with the numbers from 1 to n in place of each #.
func repeatNumbered(pattern string, n int) string {
	var b strings.Builder
	for i := range n {
		b.WriteString(strings.ReplaceAll(pattern, "#", fmt.Sprint(i+1)))
	}
	return b.String()
}

func nestText(opening, inner, closing string, n int) string {
	return strings.Repeat(opening, n) + inner + strings.Repeat(closing, n)
}

func avroFile(text string) []file { return []file{{"root", text, sr.TypeAvro}} }

func protoFiles(text string, imported ...file) []file {
	return append(imported, file{"root", proto3 + text, sr.TypeProtobuf})
}

func descriptorFile(b []byte) []file {
	return []file{{"root", base64.StdEncoding.EncodeToString(b), sr.TypeProtobuf}}
}

func avroTable(name, first string, columns int) string {
	return `{"type":"record","name":"` + name + `","fields":[` + first + repeatNumbered(`,{"name":"f#","type":["null","string"]}`, columns) + `]}`
}

// avroChain returns files of which each refers to the one before.
func avroChain(n int) (files []file) {
	previous := "int"
	for i := range n {
		name := fmt.Sprint("shop.T", i)
		files = append(files, file{name, avroTable(name, `{"name":"p","type":"`+previous+`"}`, 10), sr.TypeAvro})
		previous = name
	}
	return files
}

// protoDiamonds returns levels of two files, each of which imports both of the level below. The top one is a0.
func protoDiamonds(keyword string, levels int) (files []file) {
	for i := range levels {
		text := proto3
		if i+1 < levels {
			text += fmt.Sprintf(`%s "a%d"; %[1]s "b%[2]d";`, keyword, i+1)
		}
		files = append(files, file{fmt.Sprint("a", i), text, sr.TypeProtobuf}, file{fmt.Sprint("b", i), text, sr.TypeProtobuf})
	}
	return files
}

// compileCounting also returns the bytes that were allocated, which stand for the work.
func compileCounting(files []file) (decode decodeFunc, allocated uint64, err error) {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	decode, err = compileSchema(files)
	runtime.ReadMemStats(&after)
	return decode, after.TotalAlloc - before.TotalAlloc, err
}

func TestSchemasBeyondALimitAreRefusedEarly(t *testing.T) {
	const packageName, nestedType, messageType = 2, 3, 4 // numbers of fields in descriptor.proto
	wrap := func(n protowire.Number, b []byte) []byte {
		return protowire.AppendBytes(protowire.AppendTag(nil, n, protowire.BytesType), b)
	}
	var deep []byte
	for range maxSchemaDepth + 1 {
		deep = wrap(nestedType, deep)
	}
	long, halfOfParts := strings.Repeat("n", maxTypeNameBytes+1), strings.Repeat(";", maxSchemaParts/2)
	for name, tt := range map[string]struct {
		files []file
		want  string
	}{
		"deep Avro":        {avroFile(nestText(`{"type":"array","items":`, `"int"`, `}`, 60_000)), errSchemaTooDeep.Error()},
		"wide Avro":        {avroFile(`["int"` + strings.Repeat(`,"a"`, maxSchemaParts) + `]`), errSchemaTooWide.Error()},
		"Avro namespace":   {avroFile(`{"type":"record","name":"R","namespace":"` + long + `","fields":[]}`), errNameTooLong.Error()},
		"deep messages":    {protoFiles(nestText("message M{", "", "}", 60_000)), errSchemaTooDeep.Error()},
		"deep option":      {protoFiles("option (o) = " + nestText("{a:", "1", "}", 60_000) + ";"), errSchemaTooDeep.Error()},
		"deep angles":      {protoFiles("option (o) = {" + nestText("a<", "", ">", 60_000) + "};"), errSchemaTooDeep.Error()},
		"hidden closings":  {protoFiles(strings.Repeat(`message M{ /*}*/ reserved "\"}", '}'; //}`+"\n", maxSchemaDepth+1)), errSchemaTooDeep.Error()},
		"deep descriptor":  {descriptorFile(wrap(messageType, deep)), errSchemaTooDeep.Error()},
		"wide descriptor":  {descriptorFile([]byte(strings.Repeat(string(wrap(messageType, nil)), maxSchemaParts+1))), errSchemaTooWide.Error()},
		"long option":      {protoFiles("option (o) = {a:[1" + strings.Repeat(",1", maxSchemaParts) + "]};"), errSchemaTooWide.Error()},
		"wide together":    {protoFiles(`import "a";`+halfOfParts, file{"a", halfOfParts, sr.TypeProtobuf}), errSchemaTooWide.Error()},
		"many oneofs":      {protoFiles("message M{" + repeatNumbered("optional M f#=#;", 17_000) + "}"), errTooManySteps.Error()},
		"many maps":        {protoFiles("message M{" + repeatNumbered("map<int32,M> f#=#;", 4000) + "}"), errTooManySteps.Error()},
		"many extensions":  {protoFiles("message M{extensions 9999" + repeatNumbered(",#", 5000) + ";} extend M{" + repeatNumbered("M f#=#;", 5000) + "}"), errTooManySteps.Error()},
		"equal fields":     {protoFiles("message M{" + repeatNumbered("optional int32 f=#;", 5000) + "}"), "f is declared twice"},
		"long package":     {descriptorFile(wrap(packageName, []byte(long))), errNameTooLong.Error()},
		"long nested name": {protoFiles(nestText("message "+long[:100]+"{", "", "}", 6)), errNameTooLong.Error()},
		"public diamonds":  {protoFiles(`import "a0";`, protoDiamonds("import public", 100)...), errTooManyImports.Error()},
		"many look-ups": {protoFiles(`import "a0"; package a`+strings.Repeat(".a", 90)+"; message M{"+repeatNumbered("M f#=#;", 1000)+"}",
			protoDiamonds("import public", 10)...), errTooManySteps.Error()},
		"endless comment":  {protoFiles(strings.Repeat("/* ", 100_000)), "comment is not closed"},
		"deep JSON Schema": {[]file{{"root", nestText(`{"items":`, "{}", "}", 60_000), sr.TypeJSON}}, "depth"},
	} {
		_, allocated, err := compileCounting(tt.files)
		if !strings.Contains(fmt.Sprint(err), tt.want) || allocated > 64<<20 {
			t.Errorf("%s: compileSchema = %.200v after allocating %d MiB; want %q within 64 MiB", name, err, allocated>>20, tt.want)
		}
	}
}

func TestWorkGrowsInStepWithASchema(t *testing.T) {
	tier.Require(t, tier.CI) // allocates much
	for name, build := range map[string]func(n int) []file{
		"Avro columns":    func(n int) []file { return avroFile(avroTable("R", `{"name":"a","type":"int"}`, 40*n)) },
		"Avro references": avroChain,
		"Protobuf columns": func(n int) []file {
			return protoFiles("message M{" + repeatNumbered("/**/ optional string f#=#;", 20*n) + "}")
		},
		"Protobuf imports": func(n int) []file { return protoFiles(`import "a0";`, protoDiamonds("import", n/2)...) },
		"options of ranges": func(n int) []file {
			text := "message M{ extensions " + repeatNumbered("#,", n) + "999 [" + repeatNumbered("declaration={number:#},", n) + "verification=DECLARATION]; }"
			return []file{{"root", text, sr.TypeProtobuf}}
		},
	} {
		_, small, smallErr := compileCounting(build(25))
		_, large, err := compileCounting(build(250))
		if smallErr != nil || err != nil || large > 20*small {
			t.Errorf("%s: compileSchema = %v with %d bytes, and at ten times the size %v with %d; want at most 20 times", name, smallErr, small, err, large)
		}
	}
}

func TestWideTableIsRead(t *testing.T) {
	const columns = 4000
	for _, tt := range []struct {
		files []file
		body  string
	}{
		{avroFile(avroTable("Row", `{"name":"sku","type":"string"}`, columns)), "\x06mug" + strings.Repeat("\x00", columns)},
		{protoFiles("message Row { string sku = 5000;" + repeatNumbered("optional string f# = #;", columns) + "}"), "\x00\xc2\xb8\x02\x03mug"},
	} {
		decode, err := compileSchema(tt.files)
		if err != nil {
			t.Fatal(err)
		}
		got, _, err := decode(nil, payload{body: []byte(tt.body)})
		if err != nil || !strings.HasSuffix(string(got), `"sku":"mug"}`) {
			t.Errorf("%v: decode = %.100s, %v; want the SKU", tt.files[0].format, got, err)
		}
	}
}

func TestParserGetsNoLongLines(t *testing.T) {
	plain, err := new(schemaSize).addProtoSource(`message M { reserved "r"` + repeatNumbered(`, "r#"`, 10_000) + "; }")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(plain)) {
		if len(line) > 2*longLineBytes {
			t.Fatalf("addProtoSource returns a line of %d bytes", len(line))
		}
	}
	_, err = compileSchema(protoFiles("/* one\ntwo */ // still two\nmessage {"))
	if !strings.Contains(fmt.Sprint(err), "root:3:") {
		t.Errorf("compileSchema = %v; want an error in line 3", err)
	}
}
