package response

import (
	"slices"

	"anabranch.dev/operators/fixed"
	"anabranch.dev/state"
)

// The effects w minimise the squared error of the predictions, plus a penalty λ·Σw² that keeps a feature with few offers
// near 0. With C the covariances of the features, and r their covariances with the response, that is the solution of
//
//	(C + λ/offers) w = r
//
// The Gauss-Seidel method solves it one effect at a time, which converges because the matrix is positive definite.
// Raising the effects of all tiers alike changes only the penalty, so single steps would take very long to undo that.
// Each sweep therefore also moves the effects of each name together.

const (
	// unit is 1 in shares and covariances. The product of two shares, or the sum of all of C·w, fits in 63 bits.
	unit = 1 << 30
	// penaltyResponses sets λ: a feature gets half of its observed effect after as many offers as bring four responses.
	// That is the best estimate if real effects are about half as large as the overall rate.
	penaltyResponses = 4
	// minPenalty is larger than the rounding errors of all covariances together.
	minPenalty = MaxFeatures * MaxFeatures * 2
	maxSweeps  = 40
	// tolerance is the largest step of an effect at which the sweeps end.
	tolerance = state.One / 100_000
)

// fitModel solves the regression. It stores the effects in the slots, where the next fit starts.
func (s *Sums) fitModel() Model {
	m := Model{Rule: s.Rule, Action: s.Action, Offers: s.Offers, Responses: s.Responses}
	if s.Offers == 0 {
		return m
	}
	system, blocks := s.buildSystem(), listBlocks(s.Slots)
	for range maxSweeps {
		var largestStep state.Decimal
		for _, block := range blocks {
			step := system.moveEffects(s.Slots, block)
			largestStep = max(largestStep, step, -step)
		}
		if largestStep <= tolerance {
			break
		}
	}
	var average int64
	for i, slot := range s.Slots {
		average += system.shares[i] * int64(slot.Change)
		m.Effects = append(m.Effects,
			Effect{Feature: slot.Feature, Change: slot.Change, Offers: s.countPair(i, i), Responses: slot.Responses})
	}
	m.Offset = -state.Decimal(average / unit)
	sortEffects(m.Effects)
	return m
}

// linearSystem is the equation above, in multiples of 1/unit.
type linearSystem struct {
	shares  []int64 // of the offers that have each feature
	matrix  []int64 // C + λ/offers, by rows
	targets []int64 // r
}

func (s *Sums) buildSystem() *linearSystem {
	n := len(s.Slots)
	system := &linearSystem{shares: make([]int64, n), matrix: make([]int64, n*n), targets: make([]int64, n)}
	shareOf := func(count state.Decimal) int64 { return fixed.MulDiv(int64(unit), min(count, s.Offers), s.Offers) }
	rate := shareOf(s.Responses)
	// λ is penaltyResponses/rate offers. The added response keeps it finite while there has been none.
	penalty := max(minPenalty, fixed.MulDiv(int64(unit), penaltyResponses*state.One, s.Responses+state.One))
	for i := range n {
		system.shares[i] = shareOf(s.countPair(i, i))
		system.targets[i] = shareOf(s.Slots[i].Responses) - system.shares[i]*rate/unit
		for j := range i + 1 {
			covariance := shareOf(s.countPair(i, j)) - system.shares[i]*system.shares[j]/unit
			system.matrix[i*n+j], system.matrix[j*n+i] = covariance, covariance
		}
		system.matrix[i*n+i] += penalty
	}
	return system
}

// listBlocks returns each slot alone, and then the slots of each name together.
func listBlocks(slots []Slot) (blocks [][]int) {
	var byName [][]int
	for i := range slots {
		blocks = append(blocks, []int{i})
		f := &slots[i].Feature
		n := slices.IndexFunc(byName, func(block []int) bool {
			first := &slots[block[0]].Feature
			return first.Name == f.Name && first.IsTrait == f.IsTrait
		})
		if n < 0 {
			byName = append(byName, []int{i})
		} else {
			byName[n] = append(byName[n], i)
		}
	}
	return append(blocks, byName...)
}

// moveEffects adds the step to all effects of a block that reduces the error most, and returns that step.
func (system *linearSystem) moveEffects(slots []Slot, block []int) (step state.Decimal) {
	var residual, curvature int64
	for _, i := range block {
		row := system.matrix[i*len(slots):][:len(slots)]
		residual += system.targets[i] * int64(state.One)
		for j, covariance := range row {
			residual -= covariance * int64(slots[j].Change)
		}
		for _, j := range block {
			curvature += row[j]
		}
	}
	step = state.Decimal(residual / max(curvature, minPenalty))
	for _, i := range block {
		slots[i].Change = clampValue(slots[i].Change+step, -state.One, state.One)
	}
	return step
}
