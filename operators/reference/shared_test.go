package reference_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/masterdata"
)

const coatGTIN = "9521234000013"

// catalogue is master data in four groups. It collects the alerts as text.
type catalogue struct {
	*operatortest.Rig
	t      *testing.T
	alerts []string

	lastAlert string // its id
}

func newCatalogue(t *testing.T, level uint64) *catalogue {
	rig, err := operatortest.NewRigAt(level, 4, storytest.BuildPlan(t, &masterdata.Feature{}), 20_000*state.Day)
	if err != nil {
		t.Fatal(err)
	}
	return &catalogue{Rig: rig, t: t}
}

func (k *catalogue) collectAlerts(effects *operatortest.Effects, err error) {
	k.t.Helper()
	if err != nil {
		k.t.Fatal(err)
	}
	for _, r := range effects.Records {
		a, isAlert := r.Payload.Value.(*event.MasterDataAlert)
		if !isAlert {
			k.t.Fatalf("unexpected record %+v", r.Payload.Value)
		}
		text := fmt.Sprintf("%s %v %s", a.Kind, a.Names, a.Used)
		if a.More {
			text += " of more"
		}
		k.alerts, k.lastAlert = append(k.alerts, strings.TrimSpace(text)), r.ID
	}
}

func (k *catalogue) countRows(key string) (rows int) {
	countRow := func(*state.Table, string, state.Visitable) { rows++ }
	if err := k.Rows(masterdata.StageReference, key, countRow); err != nil {
		k.t.Fatal(err)
	}
	return rows
}

func (k *catalogue) sendProduct(sku, gtin string) {
	k.collectAlerts(k.Tell("product", &event.Product{SKU: sku, GTIN: gtin}, operatortest.Envelope{}))
}

// deliverSlowly delivers what waits between groups in a random order, with time for the check after each message.
func (k *catalogue) deliverSlowly(dice *rand.Rand) {
	for more := true; more; {
		effects, delivered, err := k.Deliver(dice.IntN)
		k.collectAlerts(effects, err)
		k.Slow(false) // or the watermarks of each step would keep the lanes full
		k.collectAlerts(k.Step(state.Second))
		k.Slow(true)
		more = delivered
	}
}

func (k *catalogue) expectAlerts(when string, want ...string) {
	k.t.Helper()
	k.collectAlerts(k.Step(state.Minute))
	if !slices.Equal(k.alerts, want) {
		k.t.Errorf("%s: alerts = %q; want %q", when, k.alerts, want)
	}
	k.alerts = nil
}

// Neither product sees the other's broadcast, and claims may overtake the broadcasts.
func TestSimultaneousProductsRaiseOneAlert(t *testing.T) {
	for seed := range uint64(40) {
		k, dice := newCatalogue(t, feature.SharedGTINs), rand.New(rand.NewPCG(seed, 0))
		a, b, c := fmt.Sprint("a", seed), fmt.Sprint("b", seed), fmt.Sprint("c", seed)
		k.Slow(true)
		k.sendProduct(b, coatGTIN)
		k.sendProduct(a, "0"+coatGTIN)
		k.deliverSlowly(dice)
		k.expectAlerts("shared", fmt.Sprintf("shared_gtin [%s %s] %[1]s", a, b))

		k.sendProduct(a, "")
		k.deliverSlowly(dice)
		k.sendProduct(c, coatGTIN)
		k.deliverSlowly(dice)
		k.expectAlerts("shared with another", fmt.Sprintf("shared_gtin [%s %s] %[1]s", b, c))
	}
}

func TestProductsFromBeforeTheUpgrade(t *testing.T) {
	const hatGTIN = "9521234000020"
	k := newCatalogue(t, feature.SharedGTINs-1)
	k.sendProduct("coat-1", coatGTIN)
	k.sendProduct("coat-2", coatGTIN)
	k.sendProduct("hat-1", hatGTIN)
	k.expectAlerts("before the upgrade")
	if err := k.Raise(feature.SharedGTINs); err != nil {
		t.Fatal(err)
	}
	k.sendProduct("coat-2", coatGTIN)
	k.expectAlerts("one is resent", "shared_gtin [coat-1 coat-2] coat-1")
	k.sendProduct("hat-2", hatGTIN)
	k.expectAlerts("a new one joins", "shared_gtin [hat-1 hat-2] hat-1")
}

func TestOwnGTINCostsNoLastingRow(t *testing.T) {
	k := newCatalogue(t, feature.SharedGTINs)
	k.Slow(true)
	k.sendProduct("coat", coatGTIN)
	k.deliverSlowly(rand.New(rand.NewPCG(1, 0)))
	k.Slow(false)
	k.collectAlerts(k.Step(2 * state.Day))
	k.expectAlerts("one product")
	if rows := k.countRows("gtin/0" + coatGTIN); rows != 0 {
		t.Errorf("the GTIN has %d rows; want none", rows)
	}
}

func TestPlaceholderGTINRaisesOneAlert(t *testing.T) {
	k := newCatalogue(t, feature.SharedGTINs)
	sendAll := func() {
		for i := range 100 {
			k.sendProduct(fmt.Sprintf("%02d", 99-i), "00000000")
		}
	}
	sendAll()
	k.expectAlerts("loaded", "shared_gtin [00 01 02 03 04 05 06 07] 00 of more")
	sendAll()
	k.expectAlerts("resent")
}
