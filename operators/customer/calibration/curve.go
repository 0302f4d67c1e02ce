package calibration

import (
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/fixed"
	"anabranch.dev/state"
)

// Model holds the parameters of a value policy that the chance of a purchase depends on.
type Model struct {
	R     state.Decimal `v:"r"`
	Alpha state.Decimal `v:"alpha"`
	A     state.Decimal `v:"a"`
	B     state.Decimal `v:"b"`
}

func modelOf(m *event.PurchaseModel) Model { return Model{R: m.R, Alpha: m.Alpha, A: m.A, B: m.B} }

// PurchaseModel returns the parameters in a policy's form, without its table.
func (m Model) PurchaseModel() *event.PurchaseModel {
	return &event.PurchaseModel{R: m.R, Alpha: m.Alpha, A: m.A, B: m.B}
}

// Band sums up cases with a similar chance.
type Band struct {
	Cases    int64         `v:"cases"`
	Expected state.Decimal `v:"expected"` // the sum of the model's chances
	Bought   int64         `v:"bought"`
}

func (b Band) addBand(more Band) Band {
	return Band{Cases: b.Cases + more.Cases, Expected: b.Expected + more.Expected, Bought: b.Bought + more.Bought}
}

func (b Band) meanChance() state.Decimal { return b.Expected / state.Decimal(b.Cases) }

// estimateShare counts the model's opinion as one more case, so that a purchase never seems certain or impossible.
func (b Band) estimateShare() state.Decimal {
	return (state.Decimal(b.Bought)*state.One + b.meanChance()) / state.Decimal(b.Cases+1)
}

func sumBands(bands []Band) (sum Band) {
	for _, b := range bands {
		sum = sum.addBand(b)
	}
	return sum
}

// bandEdges divide the chances into bands, in millionths. Most customers have a low chance.
var bandEdges = [...]state.Decimal{10_000, 25_000, 50_000, 100_000, 200_000, 350_000, 500_000, 700_000, 850_000}

// Tally is the cases of some customers.
type Tally struct {
	Bands []Band `v:"bands"` // by bandEdges, up to the highest that has a case
}

// AddCase counts what the model has said of a customer, and whether they then bought.
func (t *Tally) AddCase(chance state.Decimal, hasBought bool) {
	one := Band{Cases: 1, Expected: chance}
	if hasBought {
		one.Bought = 1
	}
	i, _ := slices.BinarySearch(bandEdges[:], chance)
	for len(t.Bands) <= i {
		t.Bands = append(t.Bands, Band{})
	}
	t.Bands[i] = t.Bands[i].addBand(one)
}

// addTallies changes neither tally, since they may belong to stored rows.
func addTallies(a, b Tally) Tally {
	sum := make([]Band, max(len(a.Bands), len(b.Bands)))
	copy(sum, a.Bands)
	for i, more := range b.Bands {
		sum[i] = sum[i].addBand(more)
	}
	return Tally{Bands: sum}
}

// Curve leads from the chance by a model to the share who bought.
type Curve struct {
	Model    Model      `v:"model"`
	Surveyed state.Time `v:"surveyed"`
	Points   []Band     `v:"points"` // both their chances and their shares rise
}

const (
	// A curve needs so many cases that a purchase has followed. The cases of one customer overlap, so these are fewer purchases.
	minBoughtCases = 200
	// A band with fewer cases joins its neighbour.
	minBandCases = 100
)

// fitPoints is an isotonic regression by pooling adjacent violators: a higher chance by the model never becomes a
// lower one. It returns nil if the cases are too few.
func fitPoints(t Tally) (points []Band) {
	remaining := sumBands(t.Bands)
	if remaining.Bought < minBoughtCases {
		return nil
	}
	var next Band
	for _, b := range t.Bands {
		next = next.addBand(b)
		remaining.Cases -= b.Cases
		isRestTooSmall := remaining.Cases > 0 && remaining.Cases < minBandCases
		if next.Cases < minBandCases || isRestTooSmall {
			continue
		}
		for len(points) > 0 && points[len(points)-1].estimateShare() >= next.estimateShare() {
			next = next.addBand(points[len(points)-1])
			points = points[:len(points)-1]
		}
		points = append(points, next)
		next = Band{}
	}
	return points
}

// CorrectChance interpolates between the points. Beyond them nothing was seen, and the curve goes half the way to 0 and to 1.
func (k *Curve) CorrectChance(chance state.Decimal) state.Decimal {
	from, share := state.Decimal(0), k.Points[0].estimateShare()/2
	for _, p := range k.Points {
		if chance < p.meanChance() {
			return share + fixed.MulDiv(p.estimateShare()-share, chance-from, p.meanChance()-from)
		}
		from, share = p.meanChance(), p.estimateShare()
	}
	return share + fixed.MulDiv((state.One-share)/2, chance-from, max(1, state.One-from))
}

// ChanceCalibration explains a calibrated chance of a purchase.
type ChanceCalibration struct {
	ModelChance state.Decimal `v:"model_chance"` // this customer's chance before it was calibrated
	Surveyed    state.Time    `v:"surveyed"`     // when the model was last compared with what customers did
	Cases       int64         `v:"cases"`        // how many forecasts were compared
	Expected    state.Decimal `v:"expected"`     // their mean chance by the model, from 0 to 1
	Bought      state.Decimal `v:"bought"`       // the share of them that a purchase followed, from 0 to 1
}

// ExplainChance says what the correction of a chance rests on.
func (k *Curve) ExplainChance(chance state.Decimal) *ChanceCalibration {
	all := sumBands(k.Points)
	return &ChanceCalibration{ModelChance: chance, Surveyed: k.Surveyed, Cases: all.Cases,
		Expected: all.meanChance(), Bought: fixed.MulDiv(state.One, all.Bought, all.Cases)}
}
