package reference

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/stabletext"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/rehearsal"
	"anabranch.dev/state"
)

// Operator validates and broadcasts one record of reference data. Its key is a [LocationKey],
// [ProductKey] and so on.
type Operator struct {
	Location operators.In[event.Location] `call:"updateLocation" topic:"reference" key:"LocationKey(e)"`
	Product  operators.In[event.Product]  `call:"updateProduct" topic:"reference" key:"ProductKey(e)"`
	Price    operators.In[event.Price]    `call:"updatePrice" topic:"reference" key:"PriceKey(e)"`
	Staff    operators.In[event.Staff]    `call:"updateStaff" topic:"reference" key:"StaffKey(e)"`
	Reader   operators.In[event.Reader]   `call:"updateReader" topic:"reference" key:"ReaderKey(e)"`
	Beacon   operators.In[event.Beacon]   `call:"updateBeacon" topic:"reference" key:"BeaconKey(e)"`
	District operators.In[event.District] `call:"updateDistrict" topic:"reference" key:"DistrictKey(e)"`
	Survey   operators.In[event.Survey]   `call:"updateSurvey" topic:"reference" key:"SurveyKey(e)"`

	Service  operators.In[event.DeliveryService]          `call:"updateService" topic:"reference" key:"ServiceKey(e)" since:"feature.DeliveryServices"`
	Services operators.Publication[event.DeliveryService] `name:"delivery_services" since:"feature.DeliveryServices"` // row: service

	Neighbours     operators.In[event.Neighbours]          `call:"updateNeighbours" topic:"reference" key:"NeighboursKey(e)" since:"feature.Recommendations"`
	NeighbourLists operators.Publication[event.Neighbours] `name:"neighbours" since:"feature.Recommendations"`    // row: SKU
	PopularItems   operators.Publication[Item]             `name:"popular_items" since:"feature.Recommendations"` // the most popular first

	Locations  operators.Publication[event.Location] `name:"locations"`           // row: location
	Products   operators.Publication[event.Product]  `name:"products"`            // row: SKU
	Prices     operators.Publication[event.Price]    `name:"prices"`              // row: [PriceRow]
	StaffList  operators.Publication[event.Staff]    `name:"staff"`               // row: staff
	Readers    operators.Publication[event.Reader]   `name:"readers"`             // row: [ReaderRow]
	Beacons    operators.Publication[event.Beacon]   `name:"beacons"`             // row: [BeaconRow]
	Districts  operators.Publication[event.District] `name:"districts"`           // row: district
	Surveys    operators.Publication[Survey]         `name:"surveys"`             // row: location
	Items      operators.Publication[Item]           `name:"items"`               // rows: [ItemRows] and the SKU
	Sites      operators.Publication[Site]           `name:"sites"`               // see [FindSite]
	StaffIndex operators.Publication[StaffRef]       `name:"owners"`              // rows: [IdentifierPrefix] and the employee
	Gates      operators.Publication[Gate]           `name:"gates" shared:"true"` // see [GateIndex]

	Deletions operators.Publication[Deletion] `name:"deleted_locations" since:"feature.UnfitPlaces"` // row: location
	Members   operators.Publication[Member]   `name:"location_groups" since:"feature.LocationGroups"`

	Styles operators.Publication[Item] `name:"styles" since:"feature.ProductNames"` // see [Catalogue.WalkStyle]

	ExchangeRate  operators.In[event.ExchangeRate]          `call:"updateExchangeRate" topic:"reference" key:"ExchangeRateKey(e)" since:"feature.HomeCurrency"`
	ExchangeRates operators.Publication[event.ExchangeRate] `name:"exchange_rates" since:"feature.HomeCurrency"`                                              // see [Convert]
	RateMissing   operators.In[event.ExchangeRateMissing]   `name:"exchange_rate.missing" call:"alertMissingRate" since:"feature.HomeCurrency" shared:"true"` // from homes, to the [MissingRateKey]
	RateAlert     operators.Out[event.ExchangeRateMissing]  `name:"exchange_rate.missing" topic:"alerts" since:"feature.HomeCurrency"`
	rateAlerts    operators.Table[RateAlert]                `name:"rate_alerts" rows:"1"`

	Alert    operators.Out[event.MasterDataAlert] `name:"master_data.alert" topic:"alerts" since:"feature.SharedGTINs"`
	reported operators.Table[Reported]            `name:"reported" rows:"2"`

	AlertRegistered operators.Out[event.AlertRegistered] `name:"alert.told" since:"feature.SharedGTINs" shared:"true"` // key decision id

	// Shared GTINs and GLNs; see shared.go.
	Claim       operators.Out[Claim]         `name:"code.claimed" since:"feature.SharedGTINs"`
	Claimed     operators.In[Claim]          `name:"code.claimed" call:"noteClaim" since:"feature.SharedGTINs"`
	earlyClaims operators.Table[EarlyClaims] `name:"early_claims" rows:"1" lifetime:"state.Day"`
	codeCheck   operators.Timer              `name:"code_check" call:"checkCode"`

	// Purchases in several currencies without a home currency; see currency.go.
	Used operators.In[CurrencyUsed] `name:"currency.used" call:"noteCurrency" since:"feature.EarnedValue" shared:"true"`

	Unconverted operators.Publication[UnconvertedCurrencies] `name:"unconverted_currencies" since:"feature.EarnedValue"`

	currencies    operators.Table[UnconvertedCurrencies] `name:"currencies" rows:"1"`
	currencyCheck operators.Timer                        `name:"currency_check" call:"checkCurrencies"`

	surveyCheck operators.Timer `name:"survey_check" call:"checkSurvey"`

	// Described notifies the SKU, whose stage can't observe changes of a broadcast.
	Described       operators.Out[event.ProductDescribed] `name:"product.described" shared:"true"`
	DeletionChanged operators.Out[DeletionChanged]        `name:"deletion.changed" since:"feature.UnfitPlaces" shared:"true"` // key location

	productQuery operators.Query[operators.NoQuestion, event.Product] `name:"product" call:"answerProduct"` // for the rights of brands

	pricesQuery operators.Query[PricesQuestion, PricesAnswer] `name:"prices" call:"answerPrices"`

	// For imports.
	rehearsalQuery operators.Query[rehearsal.Question, rehearsal.Answer] `name:"rehearsal" call:"rehearseImport"`
	weighedQuery   operators.Query[WeighedQuestion, WeighedAnswer]       `name:"weighed" call:"answerWeighed"`

	namesQuery operators.Query[NamesQuestion, NamesAnswer] `name:"names" call:"answerNames"`

	styled  operators.Table[Styled]  `name:"styled" rows:"1"`
	latest  operators.Table[Latest]  `name:"latest" rows:"1"`
	indexed operators.Table[Indexed] `name:"indexed" rows:"maxOwn" erase:"remains"`
}

// Latest is the event time of the newest version of a fact.
type Latest struct {
	Time     state.Time `v:"time"`
	Deleted  bool       `v:"deleted"`
	Decimals int64      `v:"decimals" since:"feature.Decimals"` // of a product; survives its deletion, as its stock does
	Unseen   bool       `v:"unseen" since:"feature.Decimals"`   // a product that was only ever deleted: its decimals are open
}

const rowLatest = "latest"

// Keys of facts.
func LocationKey(e *event.Location) string { return "location/" + e.Location }
func ProductKey(e *event.Product) string   { return "product/" + e.SKU }
func PriceKey(e *event.Price) string       { return "price/" + PriceRow(e.SKU, e.Channel) }
func StaffKey(e *event.Staff) string       { return "staff/" + e.Staff }
func ReaderKey(e *event.Reader) string     { return "reader/" + ReaderRow(e.Reader, e.Antenna) }
func BeaconKey(e *event.Beacon) string     { return "beacon/" + BeaconRow(e.Beacon) }
func DistrictKey(e *event.District) string { return "district/" + e.District }

// PriceRow is the row of an SKU's price in a channel class.
func PriceRow(sku, channel string) string { return sku + "/" + channel }
func SurveyKey(e *event.Survey) string    { return "survey/" + e.Location }

// ReaderRow is the row of an antenna of a reader.
func ReaderRow(reader string, antenna int64) string {
	return string(strconv.AppendInt(append(append(make([]byte, 0, 64), reader...), '/'), antenna, 10))
}

// BeaconRow is the row of a beacon by its name; see [SignalRow].
func BeaconRow(beacon string) string { return stabletext.ToLower(beacon) }

// SignalRow is the row of the beacon that sends a signal.
func SignalRow(s *event.BeaconSignal) string {
	if s.UUID == "" {
		return BeaconRow(s.Namespace + "/" + s.Instance)
	}
	return BeaconRow(s.UUID + "/" + strconv.FormatInt(s.Major, 10) + "/" + strconv.FormatInt(s.Minor, 10))
}

func (o *Operator) updateLocation(c operators.Context, e *event.Location) error {
	if !e.Deleted && c.Level() >= feature.ZoneNames {
		e = new(*e)
		if e.Timezone = TranslateZone(e.Timezone); !operators.Scratch[TimeZones](c).HasZone(e.Timezone) {
			return rejectInvalid("location %s: timezone %q is not known, want a name such as Europe/Berlin", e.Location,
				operators.Public(e.Timezone))
		}
	}
	before := o.Locations.Get(c, e.Location)
	newest, err := publishLatest(o, c, o.Locations, e.Location, e, e.Deleted, func(e *event.Location) error {
		return cmp.Or(checkLocation(e), checkSites(e, c.Level()), checkGroups(e))
	})
	if newest {
		o.indexGroups(c, before, e)
	}
	if newest && c.Level() >= feature.UnfitPlaces {
		o.markDeletion(c, e)
	}
	if newest && c.Level() >= feature.EPCIS {
		rows := listSiteRows(e)
		changed := updateIndex(o, c, o.Sites, rows, Site{Location: e.Location})
		o.claimCodes(c, kindGLN, e.Location, rows, changed)
	}
	return err
}

func (o *Operator) updateProduct(c operators.Context, e *event.Product) error {
	e = dropEmptyOptions(o.keepNaming(c, e))
	before, known := o.latest.Get(c, rowLatest)
	newest, err := publishLatest(o, c, o.Products, e.SKU, e, e.Deleted, checkProduct)
	if !newest {
		return err
	}
	known = known && !before.Unseen
	if e.Deleted && !known && c.Level() >= feature.Decimals {
		o.latest.Set(c, rowLatest, Latest{Time: c.EventTime(), Deleted: true, Unseen: true})
	}
	if !e.Deleted && e.Decimals != before.Decimals {
		if known { // its stock and open orders would be off by a factor of 1000
			return operators.Rejectf(event.CodeDecimals,
				"product %s: decimals can't be changed to %d from %d; use a new SKU",
				e.SKU, e.Decimals, before.Decimals)
		}
		o.latest.Set(c, rowLatest, Latest{Time: c.EventTime(), Decimals: e.Decimals})
	}
	rows := itemRows(e)
	changed := updateIndex(o, c, o.Items, rows, Item{SKU: e.SKU})
	o.claimCodes(c, kindGTIN, e.SKU, rows, changed)
	if c.Level() >= feature.ProductNames {
		o.indexStyle(c, e)
	}
	o.Described.Emit(c, e.SKU, &event.ProductDescribed{SKU: e.SKU, Resent: c.Level() >= feature.Proposals && known && before.Time == c.EventTime()})
	return nil
}

func (o *Operator) answerProduct(r operators.Reader, _ *operators.NoQuestion) (*event.Product, error) {
	return o.Products.Get(r, strings.TrimPrefix(r.Key(), ProductKey(new(event.Product)))), nil
}

func (o *Operator) updatePrice(c operators.Context, e *event.Price) error {
	newest, err := publishLatest(o, c, o.Prices, PriceRow(e.SKU, e.Channel), e, e.Deleted, checkPrice)
	if newest && c.Level() >= feature.Proposals {
		o.Described.Emit(c, e.SKU, &event.ProductDescribed{SKU: e.SKU, Repriced: true})
	}
	return err
}

func (o *Operator) updateStaff(c operators.Context, e *event.Staff) error {
	newest, err := publishLatest(o, c, o.StaffList, e.Staff, e, e.Deleted, checkStaff)
	if newest {
		updateIndex(o, c, o.StaffIndex, staffIndexRows(e, c.Level()), StaffRef{Staff: e.Staff})
	}
	return err
}

func (o *Operator) updateReader(c operators.Context, e *event.Reader) error {
	newest, err := publishLatest(o, c, o.Readers, ReaderRow(e.Reader, e.Antenna), e, e.Deleted, checkReader)
	if newest && c.Level() >= feature.Gates {
		o.indexGate(c, e)
	}
	return err
}

func (o *Operator) updateBeacon(c operators.Context, e *event.Beacon) error {
	_, err := publishLatest(o, c, o.Beacons, BeaconRow(e.Beacon), e, e.Deleted, checkBeacon)
	return err
}

func (o *Operator) updateDistrict(c operators.Context, e *event.District) error {
	_, err := publishLatest(o, c, o.Districts, e.District, e, e.Deleted, checkDistrict)
	return err
}

// publishLatest publishes e unless a newer version is known, and reports whether it did. Of two
// versions with the same event time the one applied later stays.
func publishLatest[E any](o *Operator, c operators.Context, p operators.Publication[E], row string, e *E,
	deleted bool, check func(e *E) error) (newest bool, err error) {
	if err := checkName(row, c.Level()); err != nil {
		return false, err
	}
	if !deleted {
		if err := check(e); err != nil {
			return false, err
		}
	}
	l, known := o.latest.Get(c, rowLatest)
	if known && l.Time > c.EventTime() {
		return false, nil
	}
	o.latest.Set(c, rowLatest, Latest{Time: c.EventTime(), Deleted: deleted, Decimals: l.Decimals})
	if deleted {
		p.Withdraw(c, row)
		return true, nil
	}
	p.Publish(c, row, *e)
	return true, nil
}

// Item is an entry of an index of SKUs, by GTIN, by style or by popularity.
type Item struct {
	SKU string `v:"sku"`
}

// StaffRef is an entry of the index of staff by device, card or post.
type StaffRef struct {
	Staff string `v:"staff"`
}

// Indexed marks an index row of this record, to be withdrawn when the record changes.
type Indexed struct {
	Since state.Time `v:"since"` // event time of the version that put it there
}

// IdentifierPrefix is the row prefix of the employees with a device or card.
func IdentifierPrefix(i event.Identifier) string { return operators.RowKey(event.IdentifierKey(i)) }

// RolePrefix is the row prefix of a role at a location. It can't collide with an identifier's key,
// which has a colon.
func RolePrefix(location, role string) string { return operators.RowKey("post", location, role) }

// IsStaff reports whether the device or card with an [event.IdentifierKey] is an employee's.
func IsStaff(r operators.Reader, owners operators.Broadcast[StaffRef], key string) bool {
	row, _ := owners.First(r, key) // the rows of its [IdentifierPrefix] come first
	return len(row) > len(key) && row[len(key)] == 0
}

func staffIndexRows(e *event.Staff, level uint8) (rows []string) {
	if e.Deleted {
		return nil
	}
	role := event.RespellWord(level, event.StaffRoles, e.Role)
	if row := RolePrefix(e.Location, role) + e.Staff; e.Location != "" && e.Role != "" && len(row) <= state.KeyLimitsAt(level).Row {
		rows = append(rows, row)
	}
	for _, i := range e.Own {
		if row := IdentifierPrefix(i) + e.Staff; !slices.Contains(rows, row) {
			rows = append(rows, row)
		}
	}
	return rows
}

// updateIndex publishes value in these rows and withdraws it from all others that it was in. It returns the rows
// that it has published or withdrawn.
func updateIndex[R any](o *Operator, c operators.Context, p operators.Publication[R], rows []string, value R) []string {
	var gone, added []string
	o.indexed.Scan(c, "", func(row string, _ *Indexed) bool {
		if !slices.Contains(rows, row) {
			gone = append(gone, row)
		}
		return true
	})
	for _, row := range gone {
		p.Withdraw(c, row)
		o.indexed.Delete(c, row)
	}
	for _, row := range rows {
		if _, there := o.indexed.Get(c, row); !there {
			p.Publish(c, row, value)
			o.indexed.Set(c, row, Indexed{Since: c.EventTime()})
			added = append(added, row)
		}
	}
	return append(gone, added...)
}
