package textfile

import (
	"encoding/csv"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func openText(t testing.TB, text, encoding string) (*Table, error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "f")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	isColumn := func(name string) bool {
		return slices.Contains([]string{"sku", "name", "qty", "stock", "price", "store"}, foldName(name))
	}
	table, err := OpenExport(path, Options{Encoding: encoding, IsColumn: isColumn})
	if err == nil {
		t.Cleanup(func() { table.Close() })
	}
	return table, err
}

// readExport writes a § for each section and a ? for a row with a guess, or the error from its line on.
func readExport(t testing.TB, text, encoding string) string {
	t.Helper()
	var rows []string
	table, err := openText(t, text, encoding)
	if err == nil {
		for table.Next() {
			row := strings.Repeat("§", table.Section()) + strings.Join(table.Cells(), "/")
			if slices.ContainsFunc(table.Cells(), table.IsGuess) {
				row = "?"
			}
			rows = append(rows, row)
		}
		err = table.Err()
	}
	if err != nil {
		_, cause, _ := strings.Cut(err.Error(), string(filepath.Separator)+"f:")
		return cause
	}
	return fmt.Sprint(rows)
}

func TestOpenExport(t *testing.T) {
	const head, tabs = "sku,name,qty\n", "sku\tname\tqty\n"
	for _, c := range [][2]string{
		{head + `a,12" pan,1`, `[a/12" pan/1]`},
		{head + `a,"12" pan, deep",1`, `[a/12" pan, deep/1]`},
		{head + "a,\"pan 12\"\",1\nb,\"pot 9\"\",2\n", `[a/pan 12"/1 b/pot 9"/2]`},
		{head + `a,"Best" pan,"1"`, `[a/"Best" pan/1]`},
		{head + `="007","12\", deep",1`, `[007/12", deep/1]`},
		{head + `a,"C:\",1`, `[a/C:\/1]`},
		{head + "a,\"12\" pan\ndeep\",1\n", "[a/12\" pan\ndeep/1]"},
		{head + "a,\"x\nr, g, b, w\ny\",1\n", "[a/x\nr, g, b, w\ny/1]"},
		{"sku,qty,name\na,1,\"x\nr,g,b\"\n", "[a/1/x\nr,g,b]"},
		{tabs + "a\t\"Best\t1\nb\t12\"\t2\n", `[a/"Best/1 b/12"/2]`},
		{tabs + "a\t\"Best\t1\nb\t\"x\" y\t2\n", `[a/"Best/1 b/"x" y/2]`},
		{head + "a,\"x,1\nb,y,2\nc,12\",3\n", "2: an open quote makes"},
		{head + "a,\",1\nb,\",2\n", "2: an open quote makes"},
		{head + "a,\"x, y,1\nb,y,2\nc,12\",3\n", "2: an open quote makes"},
		{head + "a,\"x\nb,y,2\nd,z,4\nc,12\",3\n", "2: an open quote makes"},
		{head + "a,\"x,1\nb,\"y\",2\n", "2: a quote does not close"},
		{head + "a,\"x,1\n" + strings.Repeat("b\n", maxRowLines) + "\",1\n", "2: a quote is not closed"},
		{tabs + "a\tx\t\"1", "2: a quote is not closed"},

		{"sep=;\nStock, all, today\n\nsku;qty\na;1,5\n", "[a/1,5]"},
		{"Store,Berlin\nsku,qty\na,1\n", "[a/1]"},
		{"Stock\nx;y\na,b,c,d;1\n", "[a,b,c,d/1]"},
		{" sku | qty\n-----+----\n a | 1\n(1 row)\n", "[a/1]"},
		{"+---+---+\n| sku | qty |\n+---+---+\n| a | 1 |\n+---+---+\n1 row in set (0.00 sec)", "[a/1]"},
		{"sku,qty\n---,---\na,1\n\n(1 rows affected)\n\nCompletion time: 2026-11-02T10:00\n", "[a/1]"},
		{"sku,qty\na,1\nGenerated on Nov 2, 2026", "[a/1]"},
		{head + "a,x,1\nGenerated on Nov 2, 2026,,\nExported,2026-11-02,\nSource: the till\n", "[a/x/1]"},
		{head + "a,x,1\nb\nBlue mug large,,\nPrinted mug 2\n", "[a/x/1 b// Blue mug large// Printed mug 2//]"},
		{"Products\nsku\na\nb c\nGenerated on Nov 2, 2026\n", "[a b c]"},
		{"sku;\na;\n", "[a]"},
		{"x\na\n", "[a]"},
		{"```csv\nsku,qty\na,1\n```\n\x1a", "[a/1]"},

		{"sku,qty,\na,1\nb,2,,", "[a/1 b/2]"},
		{head + "a,x,1\nb,y,2,\nTotal,3", "[a/x/1 b/y/2 Total/3/]"},
		{head + "a,x\nb,y", "[a/x/ b/y/]"},
		{head + "a,x,1\nb,y", "3: the file is truncated"},
		{head + "a,x,1,5\n", "2: 4 columns; want 3"},
		{"x,y\na,1,5\nb,2\n", "2: 3 columns; want 2"},
		{head + "a,x,5,\nb,y,\n", "2: 4 columns; want 3"},
		{"sku,qty,\nb,2\na,1,5\n", "3: 3 columns; want 2"},
		{head + "a,x,1\nb;y;2\n", "3: the row is separated by ';'"},
		{head + "a,x\ny,1\nb,z,2\n", "3: the row seems to continue"},

		{"List May\nsku,qty\na,1\nc\n(2 rows)\nList June\nQty,SKU\n2,b\n", "[a/1 c/ §b/2]"},
		{"Berlin\nsku,qty\na,1\n\nHamburg\nsku,qty\nb,2\n", "[a/1 §b/2]"},
		{"sku,qty\na,1\nsku,price\nb,2\n", "3: this header has different columns"},
		{"sku,qty\na,1\n" + head + "b,x,2\n", "3: this header has different columns"},
		{"store,name\nx,y\nstore,Store\n", "[x/y store/Store]"},
	} {
		if got := readExport(t, c[0], ""); !strings.HasPrefix(got, c[1]) {
			t.Errorf("OpenExport(%.100q) = %.100q; want %q", c[0], got, c[1])
		}
	}
}

func TestStandardCSVReadsBack(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	parts := []string{"pan", "12", `"`, `\`, ", ", "; ", "\n", " ", "é", "="}
	for _, separator := range separators {
		rows := [][]string{{"sku", "name", "qty", "note"}}
		for range 2000 {
			row := []string{"a", "", "1", ""}
			for i := range random.IntN(16) {
				row[1+i%2*2] += parts[random.IntN(len(parts))]
			}
			rows = append(rows, row)
		}
		var text strings.Builder
		w := csv.NewWriter(&text)
		w.Comma = separator
		if err := w.WriteAll(rows); err != nil {
			t.Fatal(err)
		}
		table, err := openText(t, text.String(), "")
		if err != nil {
			t.Fatal(err)
		}
		for _, want := range rows[1:] {
			if !table.Next() || !slices.Equal(table.row, want) {
				t.Fatalf("row = %q, %v; want %q", table.row, table.Err(), want)
			}
		}
	}
}

func TestCodePages(t *testing.T) {
	for _, c := range []struct {
		encoding, words string
		isGuess         bool
	}{
		{"windows-1252", "Köln|Größe|café|12 €|£5|MÜNCHEN|Men’s|Öl|süß|1\u00a0234,50\u00a0€|Zürich – Süd", false},
		{"gbk", "A仓|北京|A内|AB南|1号店", true},
		{"big5", "台北|A倉", true},
		{"cp932", "東京|倉庫A|ｱ", true},
		{"cp1251", "Уфа|12в|A-Б", true},
		{"cp850", "Köln|Malmö|café|Straße|Málaga|München", true},
		{"Mac Roman", "Köln|café|García|España|Straße", true},
		{"win1250", "Plzeň|Łódź|Győr", true},
		{"windows-1254", "Şişli|İzmir", true},
	} {
		page, err := findEncoding(c.encoding)
		if err != nil {
			t.Fatal(err)
		}
		for word := range strings.SplitSeq(c.words, "|") {
			text, want := "sku;qty\n"+word+";1\n", "["+cleanCell(word)+"/1]"
			encoded, err := page.NewEncoder().String(text)
			if err != nil {
				t.Fatal(err)
			}
			for _, in := range []string{text, encoded} {
				if got := readExport(t, in, c.encoding); got != want {
					t.Errorf("%q in %s = %s; want %s", in, c.encoding, got, want)
				}
			}
			wantLine := 0
			if c.isGuess {
				want, wantLine = "[?]", 2
			}
			if got := readExport(t, encoded, ""); got != want {
				t.Errorf("%s in unnamed %s = %s; want %s", word, c.encoding, got, want)
			}
			r := NewReaderIn("f", strings.NewReader(encoded), "")
			if _, err := io.ReadAll(r); err != nil || r.GuessedLine() != wantLine {
				t.Errorf("GuessedLine(%s) = %d, %v; want %d", word, r.GuessedLine(), err, wantLine)
			}
		}
	}
	for _, name := range []string{"klingon", "iso-2022-jp", "cp037", "utf-32"} {
		if CheckEncoding(name) == nil {
			t.Errorf("CheckEncoding(%s) = nil; want an error", name)
		}
	}
}

func TestLongLineStreams(t *testing.T) {
	for _, unit := range []string{"仓", "\xb2\xd6"} {
		in := strings.NewReader("[" + strings.Repeat(unit, 1<<19))
		r := NewReaderIn("f", in, "gbk")
		if _, err := r.Read(make([]byte, 1)); err != nil || in.Len() == 0 {
			t.Fatalf("the first Read = %v and leaves %d bytes; want most left", err, in.Len())
		}
		if got, err := io.ReadAll(r); err != nil || string(got) != strings.Repeat("仓", 1<<19) {
			t.Errorf("a long line of %q has changed: %v", unit, err)
		}
	}
}

func TestNotesAreBounded(t *testing.T) {
	table, err := openText(t, "sku,qty\n"+strings.Repeat("Exported by Ann\n", 100), "")
	if err != nil {
		t.Fatal(err)
	}
	if table.Next() || len(table.Notes()) != maxNotes+1 || strings.Contains(table.Notes()[0], "Ann") {
		t.Errorf("Notes() = %q; want %d without cells", table.Notes(), maxNotes+1)
	}
}

func TestRowAllocatesOnce(t *testing.T) {
	table, err := openText(t, "sku,time,name,price\n"+strings.Repeat("W-1,2026-11-02 10:15:00 -0500,\"Mug, blue\",$9.00\n", 1000), "")
	if err != nil {
		t.Fatal(err)
	}
	got := testing.AllocsPerRun(900, func() {
		table.Next()
		cells := table.Cells()
		_, errName := ParseName(cells[0])
		_, _, errTime := ParseTime(cells[1], "", nil)
		_, errNumber := ParseNumber(cells[3], 0)
		if errName != nil || errTime != nil || errNumber != nil || ShowMark(cells[2]) != 0 || ShowDateOrder(cells[2]) != "" {
			t.Fatal(errName, errTime, errNumber)
		}
	})
	if got > 1 {
		t.Errorf("allocations a row = %v; want 1", got)
	}
}

func FuzzExport(f *testing.F) {
	f.Add("Title\nsku,name,qty\na,\"x\n12\" y\",1\n(1 row)\nqty,name,sku\n=\"1\",\xf6")
	f.Add("sep=\t\n\tsku\tqty\t\n--\n\"a\\\"\t1\t\t\nqty\tsku\n")
	f.Fuzz(func(t *testing.T, text string) {
		if readExport(t, text, "") == "" {
			t.Errorf("the error of %q does not name the file", text)
		}
	})
}
