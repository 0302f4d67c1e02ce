package analytics

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/operators"
)

// Snowplow returns the format of Snowplow's events in their three forms: as trackers send them, as the
// enriched stream's tab-separated rows, and as the JSON that the analytics SDKs make of those.
func Snowplow() wire.Format {
	return wire.Format{
		Text:       &wire.Translator{Matches: isSnowplowRow, Translate: translateSnowplowRow},
		Batch:      &wire.BatchEnvelope{Field: "schema", Prefix: "iglu:com.snowplowanalytics.snowplow/payload_data/", List: "data"},
		DecodeCall: decodeSnowplow,
	}
}

func decodeSnowplow(r wire.Record, typeName []byte) (operators.Event, bool) {
	root := r.Document().LooseAt(0)
	if len(typeName) > 0 || !isSnowplow(root) {
		return operators.Event{}, false
	}
	return decodeCall(r, readSnowplow(root)), true
}

// snowplowColumns are the columns of an enriched row that are read. The last is the row's last.
var snowplowColumns = [...]string{
	3: "collector_tstamp", 4: "dvce_created_tstamp", 5: "event", 6: "event_id", 12: "user_id", 15: "domain_userid", 29: "page_url",
	1: "platform", 77: "useragent",
	47: "mkt_medium", 48: "mkt_source", 51: "mkt_campaign",
	52: "contexts", 58: "unstruct_event", 119: "dvce_sent_tstamp", 123: "domain_sessionid", 124: "derived_tstamp",
	100: "os_timezone", 126: "event_name", 130: "true_tstamp",
}

// snowplowKinds maps the tracker protocol's kinds of event to their enriched names.
var snowplowKinds = map[string]string{
	"pv": "page_view", "pp": "page_ping", "se": "struct", "ue": "unstruct", "tr": "transaction", "ti": "transaction_item",
}

// Schemas' vendors, folded.
const (
	snowplowCore     = "comsnowplowanalyticssnowplow"
	snowplowShop     = snowplowCore + "ecommerce"
	snowplowEnhanced = "comgoogleanalyticsenhancedecommerce"
)

// snowplowActions maps the actions of Snowplow's and of "enhanced" e-commerce to our types.
var snowplowActions = map[string]string{
	"product_view": "product.viewed", "detail": "product.viewed",
	"list_click": "product.clicked", "click": "product.clicked",
	"add_to_cart": "cart.added", "add": "cart.added",
	"remove_from_cart": "cart.removed", "remove": "cart.removed",
	"checkout_step": "checkout.started", "checkout": "checkout.started",
	"promo_view": "promotion.viewed", "promo_click": "promotion.clicked",
	"list_view": "product.listed", "site_search": "product.searched",
	"transaction": "", "purchase": "", "refund": "", "trns_error": "",
}

// isSnowplowRow reports whether a value is one enriched row, and not JSON indented with tabs.
func isSnowplowRow(_ string, value []byte) bool {
	first, _ := document.SkipSpace(value, 0)
	return first != '{' && first != '[' && bytes.Count(value, []byte{'\t'}) == len(snowplowColumns)-1 && utf8.Valid(value)
}

// translateSnowplowRow converts an enriched row to the enriched JSON form.
func translateSnowplowRow(row []byte, _ int) (json []byte, code string) {
	var t document.Builder
	t.BeginObject("")
	for i, cell := range strings.Split(strings.TrimRight(string(row), "\r\n"), "\t") {
		if name := snowplowColumns[i]; name != "" {
			t.AddString(name, cell)
		}
	}
	t.EndContainer('}')
	return t.Text, ""
}

func isSnowplow(root document.Loose) bool {
	return snowplowKinds[root.FindText("e")] != "" || root.FindMember("event_id").IsPresent() &&
		root.FindMember("collector_tstamp", "derived_tstamp", "event_vendor", "domain_userid").IsPresent()
}

func findSnowplowOrigin(root document.Loose) callOrigin {
	switch root.FindText("platform", "p") {
	case "":
		return originUnknown
	case "web":
		return originWeb
	case "srv":
		return originServer
	}
	return originApp
}

func readSnowplow(root document.Loose) *analyticsCall {
	entities, unreadable := readSnowplowEntities(root)
	user, app := entities.findFirst(snowplowShop+"user"), entities.findFirst(snowplowCore+"clientsession")
	account := root.FindText("user_id", "uid")
	if !user.FindMember("is_guest").HasKind(document.KindTrue) { // guests may share an id
		account = cmp.Or(account, user.FindText("id"))
	}
	c := &analyticsCall{
		analyticsEvent: analyticsEvent{name: "unstruct"},
		unreadable:     unreadable,
		id:             root.FindText("event_id", "eid"),
		source:         "snowplow",
		times:          snowplowTimes(root),
		timezone:       readSnowplowZone(root),
		session:        cmp.Or(root.FindText("domain_sessionid", "sid"), app.FindText("sessionId")),
		url:            root.FindText("page_url", "url"),
		identifiers: []rawIdentifier{
			{"cookie", cmp.Or(root.FindText("domain_userid", "duid"), app.FindText("userId"))},
			{"account", account}, {"email", user.FindText("email")},
		},
	}
	c.userAgent = root.FindText("useragent", "ua")
	if c.userAgent != "" {
		c.origin = findSnowplowOrigin(root)
	}
	// Snowplow has no identify call. After a login, every event names the user.
	c.linksUser = account != "" || user.FindText("email") != ""
	c.utm = cmp.Or(wire.NewUTM(root.FindText("mkt_campaign"), root.FindText("mkt_source"), root.FindText("mkt_medium")), wire.ReadUTM(c.url))
	kind := root.FindText("event", "e", "event_name")
	for short, name := range snowplowKinds {
		if kind == short || kind == name {
			c.name = name
		}
	}
	entities.readAction(c)
	c.sentName = cmp.Or(c.sentName, root.FindText("event_name"), c.name)
	switch c.name {
	case "transaction", "transaction_item", "purchase", "refund":
		c.why = whyNoOrders
	case "page_view": // not a page ping, which repeats it
		c.readAsLanding()
	}
	return c
}

func snowplowTimes(root document.Loose) callTimes {
	find := func(names ...string) string {
		text := root.FindText(names...)
		if t, err := time.Parse(time.DateTime, text); err == nil { // rows are in UTC without saying so
			return t.Format(time.RFC3339Nano)
		}
		return text
	}
	t := callTimes{settled: find("true_tstamp", "ttm", "derived_tstamp"), neverAhead: true}
	if t.settled == "" {
		t.created, t.sent, t.received = find("dvce_created_tstamp", "dtm"), find("dvce_sent_tstamp", "stm"), find("collector_tstamp")
		if t.sent == "" {
			t.settled = t.received
		}
	}
	return t
}

// snowplowEntities holds the data of a self-describing event and of its contexts, by the folded
// vendor and name of their schemas. All versions of a schema are read alike.
type snowplowEntities map[string][]document.Loose

func (s snowplowEntities) findFirst(schema string) document.Loose { return cmp.Or(s[schema]...) }

// readAction fills in what an e-commerce event says.
func (s snowplowEntities) readAction(c *analyticsCall) {
	c.sentName = cmp.Or(s.findFirst(snowplowShop+"snowplowecommerceaction").FindText("type"), s.findFirst(snowplowEnhanced+"action").FindText("action"))
	for _, name := range []string{"add_to_cart", "remove_from_cart", "site_search"} { // with schemas of their own
		if data := s.findFirst(snowplowCore + document.FoldName(name)); data.IsPresent() {
			c.sentName, c.properties = name, data
		}
	}
	action := strings.ToLower(c.sentName)
	eventType, known := snowplowActions[action]
	switch { // "enhanced" e-commerce has one action for whatever is shown
	case action != "view":
	case len(s[snowplowEnhanced+"promofieldobject"]) > 0:
		eventType, known = "promotion.viewed", true
	case len(s[snowplowEnhanced+"impressionfieldobject"]) > 0:
		eventType, known = "product.listed", true
	}
	if !known {
		return
	}
	c.name, c.eventType = action, eventType
	switch subject := subjectField(eventType); {
	case c.properties.IsPresent():
		var terms []string
		for _, term := range c.properties.FindMember("terms").ListItems() {
			terms = append(terms, term.AsText())
		}
		c.query = strings.Join(terms, " ")
	case subject == "sku":
		c.subjects = append(s[snowplowShop+"product"], s[snowplowEnhanced+"productfieldobject"]...)
	case subject == "campaign":
		c.subjects = append(s[snowplowShop+"promotion"], s[snowplowEnhanced+"promofieldobject"]...)
	case eventType == "checkout.started":
		step := cmp.Or(s.findFirst(snowplowShop+"checkoutstep"), s.findFirst(snowplowEnhanced+"actionfieldobject"))
		if n, _, _ := notation.ParseInteger([]byte(step.FindText("step"))); n > 1 {
			c.eventType, c.why = "", "only the first step starts a checkout"
		}
	}
}

// readSnowplowEntities collects an event's entities, and names a member that can't be read.
func readSnowplowEntities(root document.Loose) (s snowplowEntities, unreadable string) {
	s = snowplowEntities{}
	add := func(schema string, data document.Loose) {
		schema = foldSchema(schema)
		s[schema] = append(s[schema], data.ListItems()...)
	}
	for _, name := range []string{"unstruct_event", "ue_pr", "ue_px", "contexts", "co", "cx"} {
		wrapper, ok := parseEmbedded(root.FindMember(name))
		if !ok {
			unreadable = name
		}
		for _, entity := range cmp.Or(wrapper.FindMember("data"), wrapper).ListItems() {
			schema, _, _ := strings.Cut(strings.TrimPrefix(entity.FindText("schema"), "iglu:"), "/jsonschema/")
			data, ok := parseEmbedded(entity.FindMember("data"))
			if !ok && entity.FindText("data") != "" && slices.Contains(snowplowSchemas, foldSchema(schema)) {
				unreadable = name
			}
			add(schema, data)
		}
	}
	for name, data := range root.AllChildren { // the SDKs put the schema into the member's name
		schema := findColumnSchema(name)
		if schema == "" || !slices.Contains(snowplowSchemas, schema) {
			continue
		}
		for _, item := range data.ListItems() { // a warehouse writes the column, or each of its items, as JSON text
			entities, ok := parseEmbedded(item)
			if !ok {
				unreadable = schema // unlike the name, it is no text of the sender's
			}
			if !entities.HasKind(document.KindNull) {
				add(schema, entities)
			}
		}
	}
	return s, unreadable
}

// snowplowSchemas are those that are read. Other columns may hold any text.
var snowplowSchemas = []string{
	snowplowCore + "clientsession", snowplowCore + "addtocart", snowplowCore + "removefromcart",
	snowplowCore + "sitesearch", snowplowShop + "snowplowecommerceaction", snowplowShop + "user",
	snowplowShop + "product", snowplowShop + "promotion", snowplowShop + "checkoutstep",
	snowplowEnhanced + "action", snowplowEnhanced + "actionfieldobject", snowplowEnhanced + "productfieldobject",
	snowplowEnhanced + "promofieldobject", snowplowEnhanced + "impressionfieldobject",
}

// findColumnSchema returns the folded schema that a column is named after, or "". Snowflake's names are in capitals.
func findColumnSchema(name []byte) string {
	for _, prefix := range []string{"unstruct_event_", "contexts_"} {
		if len(name) > len(prefix) && bytes.EqualFold(name[:len(prefix)], []byte(prefix)) {
			return foldSchema(string(name[len(prefix):]))
		}
	}
	return ""
}

func foldSchema(schema string) string {
	return strings.TrimRight(document.FoldName(schema), "0123456789")
}

var toURLAlphabet = strings.NewReplacer("+", "-", "/", "_", "=", "")

// parseEmbedded parses a string that holds JSON, plain or in base64. Other values stay as they are.
func parseEmbedded(v document.Loose) (document.Loose, bool) {
	if !v.HasKind(document.KindString) {
		return v, true
	}
	text, err := base64.RawURLEncoding.DecodeString(toURLAlphabet.Replace(v.AsText()))
	if err != nil || v.AsText() == "null" { // a brace is no base64
		text = []byte(v.AsText())
	}
	if doc := new(document.Document); doc.ParseJSON(text) {
		return parseEmbedded(doc.LooseAt(0)) // an export may have encoded the text again
	}
	return document.Loose{}, false
}
