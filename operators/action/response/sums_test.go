package response

import (
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

const start = 20_000 * state.Day

func listFeatures(pairs ...string) (features []Feature) {
	for pair := range slices.Chunk(pairs, 2) {
		features = append(features, Feature{Name: pair[0], Value: pair[1]})
	}
	return features
}

func newOffer(hasResponse bool, features []Feature) *Observation {
	e := &Observation{Features: features, Counted: start, Probability: state.One, Offers: 1}
	if hasResponse {
		e.Responses = 1
	}
	return e
}

func checkPrediction(t *testing.T, m *Model, want, tolerance float64, features []Feature) {
	t.Helper()
	if got := float64(m.Predict(state.One/5, features)) / float64(state.One); math.Abs(got-want) > tolerance {
		t.Errorf("Predict(%v) = %.4f; want %.4f ± %.4f", features, got, want, tolerance)
	}
}

// Gold customers mostly come through the app here, but only the tier matters.
func TestFitSeparatesCorrelatedFeatures(t *testing.T) {
	dice, s := rand.New(rand.NewPCG(1, 2)), &Sums{}
	for range 40_000 {
		tier, channel, rate := "silver", "web", 0.05
		if dice.IntN(2) == 0 {
			tier, rate = "gold", 0.25
		}
		if (dice.IntN(10) > 0) == (tier == "gold") {
			channel = "app"
		}
		s.addObservation(newOffer(dice.Float64() < rate, listFeatures("tier", tier, "channel", channel)))
	}
	m := s.fitModel()
	checkPrediction(t, &m, 0.25, 0.02, listFeatures("tier", "gold", "channel", "web"))
	checkPrediction(t, &m, 0.05, 0.02, listFeatures("tier", "silver", "channel", "app"))
	checkPrediction(t, &m, 0.15, 0.01, listFeatures("tier", "unknown"))
	m.Offset = state.One / 10
	checkPrediction(t, &m, 0.15, 0.01, nil)
}

func TestFewOffersBarelyMoveThePrior(t *testing.T) {
	checkPrediction(t, nil, 0.2, 0, nil)
	s := &Sums{}
	s.addObservation(newOffer(true, listFeatures("tier", "gold")))
	s.addObservation(newOffer(false, listFeatures("tier", "silver")))
	m := s.fitModel()
	checkPrediction(t, &m, 0.23, 0.12, listFeatures("tier", "gold"))
	checkPrediction(t, &m, 0.23, 0.12, listFeatures("tier", "silver"))
}

func TestCorrectionEqualsATimelyReport(t *testing.T) {
	var models [2]Model
	gold := listFeatures("tier", "gold")
	for run, isLate := range []bool{false, true} {
		s := &Sums{}
		s.Memory.advanceDay(start)
		s.addObservation(newOffer(false, listFeatures("tier", "silver")))
		s.addObservation(newOffer(!isLate, gold))
		s.Memory.Evidence = halfLifeEvidence
		for day := range state.Time(5) {
			s.scaleSums(s.Memory.advanceDay(start + (day+1)*state.Day))
		}
		if isLate {
			s.addObservation(&Observation{Features: gold, Counted: start, Responses: 1})
		}
		models[run] = s.fitModel()
	}
	if !reflect.DeepEqual(models[0], models[1]) || models[0].Offers > state.One {
		t.Errorf("models = %+v; want the same, with faded counts", models)
	}
}

func TestWeightsHalveWithTimeAndEvidence(t *testing.T) {
	for _, x := range []struct {
		days      state.Time
		responses int
		want      float64
	}{{0, 5000, 1}, {halfLifeDays, 0, 0.5}, {1, 600, 0.496}, {1, 100_000, 0.248}, {-30, 0, 1}} {
		var m Memory
		m.advanceDay(start)
		for range x.responses {
			m.addEvidence(newOffer(true, nil))
		}
		now := start + x.days*state.Day
		got := float64(m.advanceDay(now)) / float64(state.One)
		if math.Abs(got-x.want) > 0.002 || m.Day != int64(now/state.Day) {
			t.Errorf("%+v: factor = %.3f, on day %d", x, got, m.Day)
		}
	}
}

func TestManyCategoriesCrowdOutNoCommonFeature(t *testing.T) {
	dice, s, replaced := rand.New(rand.NewPCG(3, 4)), &Sums{}, 0
	for i := range 20_000 {
		category, rate := fmt.Sprint(dice.IntN(5000)), 0.05
		if i > 5000 && dice.IntN(10) == 0 { // it arrives when all slots are taken
			category, rate = "shoes", 0.3
		}
		replaced += s.addObservation(newOffer(dice.Float64() < rate, listFeatures("category", category, "tier", "gold")))
	}
	m := s.fitModel()
	checkPrediction(t, &m, 0.3, 0.04, listFeatures("category", "shoes", "tier", "gold"))
	checkPrediction(t, &m, 0.05, 0.02, listFeatures("category", "new", "tier", "gold"))
	if len(m.Effects) != MaxFeatures || replaced == 0 {
		t.Errorf("%d effects, %d replaced; want %d and some", len(m.Effects), replaced, MaxFeatures)
	}
}

func TestLargestSumsFitAndDoNotOverflow(t *testing.T) {
	s := &Sums{}
	for i := range 2 * MaxFeatures {
		value := fmt.Sprint(strings.Repeat("v", 197), i%MaxFeatures)
		s.addObservation(newOffer(i%MaxFeatures < 20, listFeatures(strings.Repeat("n", 64), value)))
	}
	s.scaleSums(1_000_000_000 * state.One)
	m := s.fitModel()
	checkPrediction(t, &m, 1, 0.01, []Feature{s.Slots[0].Feature})
	checkPrediction(t, &m, 0.05, 0.01, []Feature{s.Slots[MaxFeatures-1].Feature})
	if size := codec.New().Size(math.MaxUint8, s); size > 60<<10 {
		t.Errorf("the sums take %d bytes; want them to fit into a row", size)
	}
}
