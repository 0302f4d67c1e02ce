package eventcmd

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/internal/app/cli/ui"
)

func TestSplitEvents(t *testing.T) {
	for file, want := range map[string]string{
		"{\n\"a\":1\n}\n\n{}{}":                    "1:{\n\"a\":1\n} 5:{} 5:{} ",
		"\ufeff[\r\n{},\r\n{}\r\n]\r\n[7]":         "2:{} 3:{} 5:7 ",
		"\xff\xfe{\x00}\x00\r\x00\n\x00{\x00}\x00": "1:{} 2:{} ",
		"{\"a\":\"caf\xe9\"}":                      `1:{"a":"café"} `,
		"{}\n\n{\n\"a\":,\n}":                      "-:4: not JSON",
		"{}\n{\"a\":":                              "-:2: not JSON",
		" []\n":                                    "-: no events",
		"":                                         "-: no events",
	} {
		text, err := ui.ReadFile(strings.NewReader(file), "-")
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		events, err := splitEvents("-", text)
		for _, e := range events {
			got += fmt.Sprintf("%d:%s ", e.line, e.text)
		}
		if got != want && !strings.HasPrefix(fmt.Sprint(err), want) {
			t.Errorf("%q = %q, %v; want %q", file, got, err, want)
		}
	}
}
