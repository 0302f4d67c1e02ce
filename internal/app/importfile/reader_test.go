package importfile_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/app/importfile"
	"anabranch.dev/topology"
)

// readCase is an import of the files f, g and so on.
type readCase struct {
	flags   string // the kind, then answers as FLAG=VALUE, and set:FIELD=VALUE
	text    string // of the files, with a form feed between them
	mapping string
	// want has parts of the transcript in their order, with " … " between them. One that begins with ! must not occur.
	// Neither must a doubt, refusal or error that is not named.
	want string
}

func (c readCase) prepare(t *testing.T) (*importfile.Config, []importfile.File, error) {
	t.Helper()
	shapes, err := wire.Shapes(new(topology.Plan))
	if err != nil {
		t.Fatal(err)
	}
	write := func(name, text string) string {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return name
	}
	config := &importfile.Config{Shapes: shapes, Zone: time.FixedZone("CET", 3600), AsOf: time.Date(2024, 5, 1, 0, 0, 0, 0, time.UTC),
		Columns: map[string]string{"InvoiceNo": "order"}, Defaults: map[string]string{"currency": "EUR"}, Assume: importfile.Assumptions{},
		ListWeighed: func() (map[string]int64, error) { return map[string]int64{"coffee": 3, "rice": 3}, nil }}
	words := strings.Split(c.flags, " ")
	for _, word := range words[1:] {
		switch name, value, _ := strings.Cut(word, "="); {
		case strings.HasPrefix(name, "set:"):
			config.Defaults[name[len("set:"):]] = value
		case name == "encoding":
			config.Encoding = value
		case name == "as-of":
			config.AsOf = time.Time{}
		default:
			config.Assume[name] = value
		}
	}
	var files []importfile.File
	for i, text := range strings.Split(c.text, "\f") {
		files = append(files, importfile.File{Path: write(string(rune('f'+i)), text), Kind: words[0]})
	}
	if c.mapping != "" {
		m, err := importfile.OpenMapping(write("m.yaml", c.mapping), os.ReadFile)
		config.Mappings = []*importfile.Mapping{m}
		return config, files, err
	}
	return config, files, config.Assume.Validate()
}

// read returns the events without their quotes, and all that is said of them.
func (c readCase) read(t *testing.T) (events, said string) {
	t.Helper()
	config, files, err := c.prepare(t)
	if err != nil {
		return "", "error " + err.Error()
	}
	im, err := importfile.Read(t.Context(), config, files)
	if err != nil {
		return "", "error " + err.Error()
	}
	defer im.Close()
	var out strings.Builder
	if err := im.VisitRows(func(row *importfile.Row) error {
		fmt.Fprintf(&out, "%s %s %v\n", row.Position, strings.ReplaceAll(string(row.Event), `"`, ""), row.Open)
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	for _, row := range im.Refused {
		said += fmt.Sprintf("refused %s %s\n", row.Position, row.Detail)
	}
	for _, doubt := range im.Doubts {
		said += fmt.Sprintf("doubt %s\n", doubt)
	}
	return out.String(), said + strings.Join(im.Notes, "\n")
}

func checkCases(t *testing.T, cases []readCase) {
	t.Helper()
	t.Chdir(t.TempDir())
	for _, c := range cases {
		events, said := c.read(t)
		got, isRight := events+said, true
		rest := got
		for part := range strings.SplitSeq(c.want, " … ") {
			found := false
			if unwanted, isNegated := strings.CutPrefix(part, "!"); isNegated {
				found = !strings.Contains(got, unwanted)
			} else {
				_, rest, found = strings.Cut(rest, part)
			}
			isRight = isRight && found
		}
		for _, word := range []string{"doubt ", "refused ", "error "} {
			isRight = isRight && strings.Count("\n"+said, "\n"+word) == strings.Count(c.want, word)
		}
		if !isRight {
			t.Errorf("Read(%s, %.400q) =\n%.2000s\nwant %s", c.flags, c.text, got, c.want)
		}
		c.checkPrintedMapping(t, events)
	}
}

// checkPrintedMapping holds the flags to being a short form: the mapping that they print gives the same events.
func (c readCase) checkPrintedMapping(t *testing.T, want string) {
	t.Helper()
	if c.mapping != "" || want == "" || strings.ContainsAny(c.text, "{\f") {
		return
	}
	config, files, err := c.prepare(t)
	if err != nil {
		t.Fatal(err)
	}
	text, _, err := importfile.FindMappingText(config, files[0])
	if err != nil {
		t.Fatalf("FindMappingText(%q): %v", c.text, err)
	}
	c.mapping = string(text)
	if got, said := c.read(t); got != want {
		t.Errorf("the mapping\n%s\ngives\n%s%s\nwant\n%s", c.mapping, got, said, want)
	}
}

func TestRowsBecomeEvents(t *testing.T) {
	checkCases(t, []readCase{
		{flags: "history", text: "\ufeffExport\r\n\r\nDate;Invoice No;E-Mail;SKU;Quantity;Unit Price;Colour\r\n2.3.2024 10:00;B;;x;1;1,50;\r\n1.3.2024 10:00;A;a@b.c;007;2;1.234,50;red\r\n;B;;y;1;2;\r\n",
			want: `f:5 {type:order.placed,time:2024-03-01T09:00:00Z,order:A,currency:EUR,customer:[{type:email,value:a@b.c}],lines:[{line:1,sku:007,quantity:2,unit_price:1234.5}]} … f:4 … EUR,lines … {line:2,sku:y … "Colour" matches no field`},
		{flags: "history", text: "time,receipt,location,sku\n2024-03-01,1,q,x\n2024-03-02,1,q,y\n2024-03-01,1,q,z\n", want: "f:2 … sku:z … f:3 … sku:y"},
		{flags: "history", text: "time,receipt,location,sku\n,1,,w\n2024-03-01,1,q,x\n2024-03-01,2,q,y\n,1,,z\n", want: "sku:w},{line:2,sku:x},{line:3,sku:z"},
		{flags: "history", text: "time,order,receipt,location,sku\n2024-03-01,A,,,x\n2024-03-02,,1,q,y\n", want: "order.placed … sale.completed"},
		{flags: "history", text: "time,order,sku,quantity\n2024-03-01,A,x,1\n2024-03-01,A,y,many\n", want: `refused f:3 quantity "many" … all 2 rows`},
		{flags: "history", text: "time,order,sku\n2024-03-01,A,x\n,,y\n2024-03-01,B,x\n", want: "{line:2,sku:y … f:3: treated as another line item"},
		{flags: "history", text: "time,order,sku\n2024-03-01,A,x\n2024-03-01,,y\n2024-03-01,B,x\n", want: "f:4 … refused f:3 … no order or receipt number … all 2 rows"},
		{flags: "history", text: "time,order,sku,reserved,reserved_at\n2024-03-01,A,x,1,q\n", want: "} []\n"},
		{flags: "history", text: "type,time,order,sku\nOrder.Cancelled,2024-02-01,A,\n,2024-03-01,A,x\nsimple,2024-03-01,B,x\n", want: "f:3 … order.cancelled … order:A,currency:EUR} … refused f:4 type is not an event type"},
		{flags: "history", text: "type,time,order,sku\norder.shipped,2024-03-02,A,x\norder.shipped,2024-03-03,A,y\norder.shipped,2024-03-02,A,z\n", want: "sku:x},{line:2,sku:z}] … f:3"},
		{flags: "history", text: "Time,Date,Time Zone,order,sku\n9:10 pm,2024-03-01,Eastern Time (US & Canada),A,x\n,2024-03-05,,B,x\n", want: "2024-03-02T02:10:00Z … 2024-03-04T23:00:00Z"},
		{flags: "history set:quantity=2 set:backorder=yes set:region=$north set:loyalty=7 set:time=2024-01-01", text: "order,loyalty,sku\nA,,x\nB,8,x\nB,8,\n",
			want: "2023-12-31T23:00:00Z … value:7}],destination:{region:$north},backorder:true … quantity:2 … value:8}], … !line:2"},
		{flags: "history set:quantity=some", text: "time,order,sku\n2024-03-01,A,x\n", want: "error --set quantity: the value is not a number"},
		{flags: "history set:channel=moon", text: "time,order,sku\n2024-03-01,A,x\n", want: `error --set: "moon" is not one of`},
		{flags: "history", text: "time,order,customer,sku\n2024-03-01,A,loyalty:7,x\n2024-03-01,B,7,x\n", want: "{type:loyalty,value:7} … refused f:3 the customer has no identifier type"},
		{flags: "links", text: "time,email,email,phone,loyalty\n2024-03-01,a@b.c,d@e.f,False,17850.0\n2024-03-01,,,8.6138E+12,1\n",
			want: "a@b.c},{type:email,value:d@e.f},{type:loyalty,value:17850}] … refused f:3 a spreadsheet has converted phone to a number"},
		{flags: "locations set:pools=shop", text: "location,lat,pools,takes returns\nq,52.520,a; b,ja\nr,,,\n", want: "lat:52.52,takes_returns:true,pools:[a,b] … pools:[shop]"},
		{flags: "open-orders", text: "time,order,sku,quantity,reserved,reserved at,shipped\n2024-03-01,A,x,3,2,q,1\n", want: "quantity:3}]} [{[{q  2}] [{  1}] 0}]"},
		{flags: "stock as-of=", text: "sku,location,quantity\nx,q,1\n", want: "error  … --as-of"},
		{flags: "stock", text: "sku,location,quantity\n", want: "f: has no rows"},
		{flags: "stock", text: "sku,location,quantity\n4711.00,12.0,1\n4711.0,13.0,1\n'00701,12.0,1\n", want: "sku:00701,location:12, … sku:4711.0, … sku:4711.00,"},
	})
}

func TestDocuments(t *testing.T) {
	long := `{"sku":"x","brand":"` + strings.Repeat("b", 1000) + `"}`
	checkCases(t, []readCase{
		{flags: "open-orders", text: `{"order":"A","lines":[{"reserved_at":"q"}]}`, want: "refused f:1 … reserved must be"},
		{flags: "products as-of=", text: "[\n {\n  \"sku\": \"x\"\n },\n {\"sku\": \"y\"}]", want: "f:2 {type:product,time:1970-01-02T00:00:00Z … f:5"},
		{text: `{"type":"order.shipped","order":7,"time":"2024-03-01T00:00:00Z"}` + "\n{\"type\":\n" + `{"type":"order.placed","order":"7","time":"2024-03-01T10:00:00Z"}`, want: "f:3 … f:1 … refused f:2"},
		{text: `{"specversion":"1.0","type":"product","time":"2024-03-01T00:00:00Z","data":{"sku":"x"}}`, want: "{type:product,time:2024-03-01T00:00:00Z,sku:x}"},
		{flags: "products", text: strings.Repeat(long+"\n", 600) + `{"sku":"y"}`, want: "f:600 … f:601 … sku:y"},
		{flags: "products", text: "[" + strings.Repeat(long+",", 600) + "\n" + `{"sku":"y"}]`, want: "f:2 … sku:y"},
		{flags: "products", text: "[{\"sku\":\"x\"},\n{\"sku\":", want: "error f:2: the value that starts here"},
		{flags: "products", text: " \n", want: "error f: is empty"},
	})
}

func TestMappings(t *testing.T) {
	const orders = `
mapping:
  group: $.no
  time: {from: $.day, layout: dd~MM~yyyy}
  rules:
    - {when: {$.state: void}, ignore: true}
    - when: {$.state: paid}
      type: order.placed
      fields:
        order: W-{$.no}
        lines:
          each: $rows
          where: {$item.sum: {above: 0}}
          fields: {sku: $item.item, quantity: $item.count, unit_price: {from: $item.sum, divide: $item.count}}`
	const wide = `
unpivot: {columns: '^in (?P<key>.+)$'}
mapping: {type: stock.counted, fields: {sku: $.item, location: $.key, quantity: $.value}}`
	checkCases(t, []readCase{
		{mapping: orders, text: "No;Day;State;Item;Count;Sum\n1;02~03~2024;paid;x;4;1.000,00 €\n2;;;y;1;1\n1;;;z;1;0,00\n2;02~03~2024;void;y;2;1\n3;02~03~2024;paid;tip;1;0\n4;02~03~2024;odd;x;1;1\n",
			want: `2024-03-01T23:00:00Z,order:W-1,currency:EUR,lines:[{line:1,sku:x,quantity:4,unit_price:250}] … refused f:7 no rule matches the record; $.state is "odd" … f:3 and 1 more: skipped … f:6: skipped … !W-2 … !W-3`},
		{mapping: orders, flags: "open-orders set:reserved=3 set:reserved_at=q", text: "No,Day,State,Item,Count,Sum\n1,02~03~2024,paid,x,3,10\n1,,,y,3,9\n",
			want: "sku:x,quantity:2,unit_price:3.333333 … {line:3,sku:x,quantity:1,unit_price:3.333334}]} [{[{q  2}] [] 0} {[{q  3}] [] 0} {[{q  1}] [] 0}]"},
		{mapping: orders, text: "No,Day,State,Item,Count,Sum\n1,02~03~2024,paid,rice,1500 g,9\n2,02~03~2024,paid,rice,1.5,9\n", want: "quantity:1500,unit_price:6, … refused f:2 quantity 1500 g is in thousandths"},
		{mapping: orders, text: "No,Day,State,Item,Count,Summ\n1,,,,,\n", want: `error f: has no column "sum"`},
		{mapping: "header: [Other]" + orders, flags: "products", text: "sku,brand\nx,y\n", want: "error --mapping m.yaml matches none of the files"},
		{mapping: "mappings: {}", text: "a,b\n", want: `error m.yaml: unknown key "mappings"`},
		{mapping: "mapping: {type: order.placed, time: $.t, fields: {order: $.n, lines: [{sku: $.s}]}}", text: "t,n,s\n2024-03-01,1,x\n2024-03-01,1,x\n", want: "doubt f:3 … group"},
		{mapping: wide, text: "item,in q,in r\nx,1,\ny,2,3\nTotal,3,3\n", want: "sku:x,location:q,quantity:1 … location:q,quantity:2 … location:r,quantity:3 … !sku:Total … !sku:x,location:r"},
		{mapping: "topic: t\nmapping: {type: product, each: $.items, fields: {sku: $item.id}}", text: `{"items":[{"id":1},{"id":2}]}` + "\n{}", want: "sku:1,currency:EUR … sku:2 … refused f:2"},
	})
}

func TestDocumentedImportMapping(t *testing.T) {
	page, err := os.ReadFile("../../../docs/reference/import-files.md")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(page), t.Name()+"\n")
	mapping, _, _ := strings.Cut(rest, "```")
	checkCases(t, []readCase{{mapping: mapping, text: "Number,Day,Clock,Status,Article,Count,Line total\n1,2024-03-01,10:00,,x,2,€9.00\n1,,,,TIP,1,1\n2,2024-03-01,11:00,void,x,1,1\n",
		want: "time:2024-03-01T09:00:00Z,order:1,channel:own_online,currency:EUR,lines:[{line:1,sku:x,quantity:2,unit_price:4.5}] … !order:2"}})
}
