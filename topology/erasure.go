package topology

import (
	"math"
	"reflect"
	"slices"

	"anabranch.dev/operators"
)

// connectErasures leads each output that erases a subject to each input that erases the same, [Aside].
// If the plan has itself connected both ports, to whatever, it has chosen their connections.
//
// The order of an output's targets decides the order of messages, so it must never change: first
// the stages that have always emitted the erasure too, then the others in the plan's order.
func (b *Builder) connectErasures() {
	outs, ins := map[string][]*operators.OutPort{}, map[string][]*operators.InPort{}
	for _, s := range b.plan.Stages {
		for _, out := range s.Decl.Outs {
			if out.Erases != "" {
				outs[out.Erases] = append(outs[out.Erases], out)
			}
		}
	}
	for _, s := range b.plan.Stages {
		b.addErasurePorts(s, outs)
		for _, in := range s.Decl.Ins {
			at := len(ins[in.Erases])
			if slices.ContainsFunc(outs[in.Erases], func(out *operators.OutPort) bool { return out.Stage == s.Name && out.Since == 0 }) {
				at = 0
			}
			ins[in.Erases] = slices.Insert(ins[in.Erases], at, in)
		}
	}
	fed := b.listFedPorts()
	for subject, senders := range outs { // subjects share no port: the order of the map does not matter
		for _, out := range senders {
			leads := len(b.plan.links[out]) > 0 || b.plan.sinks[out] != nil
			for _, in := range ins[subject] {
				switch {
				case leads && fed[in]:
				case reflect.TypeOf(in.New()) != reflect.TypeOf(out.New()):
					b.faultf("port %s<%s: erases %q with %T, but %s emits %T", in.Stage, in.Name, subject, in.New(), out.Stage, out.New())
				default:
					Connect(b, operators.Out[any]{OutPort: out}, operators.In[any]{InPort: in}, Aside())
				}
			}
		}
	}
}

// addErasurePorts gives a stage an input for each subject that its tables name and none of its inputs erases.
func (b *Builder) addErasurePorts(s *Stage, outs map[string][]*operators.OutPort) {
	for _, t := range s.Decl.Tables {
		switch {
		case t.Erase == "" || t.Erase == operators.EraseByHandler || t.Erase == operators.EraseRemains:
		case slices.ContainsFunc(s.Decl.Ins, func(in *operators.InPort) bool { return in.Erases == t.Erase }):
		case len(outs[t.Erase]) == 0 && slices.Contains(b.open, s.Name): // the stage that erases was left out
		case len(outs[t.Erase]) == 0:
			b.faultf("table %s: no output erases %q; check the spelling, or add the stage that emits these erasures",
				t, t.Erase)
		case slices.Contains(b.released, s.Name) && !slices.Contains(b.released, s.Name+"<"+outs[t.Erase][0].Name):
			b.faultf("table %s: its stage was released without erasure of %q; give it an input with the tags erases and since", t, t.Erase)
		case len(s.Decl.Ins) > 0:
			since := b.findFirstLevel(s) // a build that lacks the stage sends it nothing
			operators.OnErasure(s.Decl, outs[t.Erase][0]).Since = since
		}
	}
}

// findFirstLevel returns the lowest feature level at which a stage can get an event.
func (b *Builder) findFirstLevel(s *Stage) uint8 {
	level := uint8(math.MaxUint8)
	for _, in := range s.Decl.Ins {
		if input := b.plan.inputs[in.Name]; input != nil && input.Port == in {
			level = min(level, in.Since)
		}
		for out, targets := range b.plan.links { // a minimum: the order of the map does not matter
			if slices.Contains(targets, in) {
				level = min(level, max(in.Since, out.Since))
			}
		}
	}
	return level
}
