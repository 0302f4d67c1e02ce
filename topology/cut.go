package topology

import (
	"reflect"
	"slices"

	"anabranch.dev/operators"
)

// Cut starts a topology of some stages of a plan, for a test of those stages. They keep their
// sources, their sinks and the connections among them, in the plan's order.
//
// A port whose other end is cut off stays open: an input gets nothing unless [FeedPort] feeds it,
// and what an output emits is dropped unless [ShowPorts] shows it. A broadcast table whose
// publisher is cut off is empty, unless a stage is added that publishes it under the same names.
// The cut shares the operators with the plan.
func Cut(p *Plan, stages ...string) *Builder {
	b := New(p.Name)
	b.open = slices.Clone(stages)
	for _, name := range stages {
		if p.stages[name] == nil {
			b.faultf("stage %q: cannot be kept, because the plan has no such stage", name)
		}
	}
	for _, s := range p.Stages {
		if !slices.Contains(stages, s.Name) {
			continue
		}
		kept := &Stage{Name: s.Name, ID: s.ID, Operator: s.Operator, Decl: s.Decl, Together: s.Together} // Build derives its clock anew
		b.plan.Stages, b.plan.stages[s.Name] = append(b.plan.Stages, kept), kept
		for _, out := range s.Decl.Outs {
			for _, in := range p.links[out] {
				if slices.Contains(stages, in.Stage) {
					b.plan.links[out] = append(b.plan.links[out], in)
					b.plan.asides[link{out, in}] = p.asides[link{out, in}]
				}
			}
		}
	}
	for _, topic := range p.Topics {
		if slices.ContainsFunc(p.Inputs, func(i *Input) bool { return i.Topic == topic.Alias && slices.Contains(stages, i.Port.Stage) }) {
			InputTopic(b, topic.Alias, topic.First)
			b.topics[topic.Alias].Together = topic.Together
		} else if topic.Optional {
			OptionalOutput(b, topic.Alias)
		}
	}
	for _, input := range p.Inputs {
		if slices.Contains(stages, input.Port.Stage) {
			b.addInput(new(*input))
		}
	}
	for _, sink := range p.Sinks {
		if slices.Contains(stages, sink.Port.Stage) {
			b.addSink(sink)
			isResent := func(t Topic) bool { return t.Alias == sink.Topic && t.Resent }
			b.topics[sink.Topic].Resent = slices.ContainsFunc(p.Topics, isResent)
		}
	}
	return b
}

// FeedPort is [Source] for the input port that is named "stage<type". It replaces the source that
// the event type has.
func FeedPort[E any](b *Builder, topic, port string, key func(e *E) string, opts ...SourceOption) {
	if in := b.findIn(port, new(E)); in != nil {
		delete(b.plan.inputs, in.Name)
		b.plan.Inputs = slices.DeleteFunc(b.plan.Inputs, func(i *Input) bool { return i.Type == in.Name })
		Source(b, topic, operators.In[E]{InPort: in}, key, opts...)
	}
}

// ShowPorts is [Sink] for output ports that are named "stage>type". It replaces their sinks.
func ShowPorts(b *Builder, topic string, ports ...string) {
	for _, port := range ports {
		if out := b.findOut(port); out != nil {
			delete(b.plan.sinks, out)
			b.plan.Sinks = slices.DeleteFunc(b.plan.Sinks, func(s *SinkLink) bool { return s.Port == out })
			b.addSink(&SinkLink{Topic: topic, Port: out})
		}
	}
}

// ConnectPorts is [Connect] for ports that are named "stage>type" and "stage<type". It joins
// a test's own stages to a [Cut].
func ConnectPorts(b *Builder, from, to string) {
	if out := b.findOut(from); out != nil {
		if in := b.findIn(to, out.New()); in != nil {
			Connect(b, operators.Out[any]{OutPort: out}, operators.In[any]{InPort: in})
		}
	}
}

// findIn returns the named port if it takes events of e's Go type. Otherwise it notes a fault.
func (b *Builder) findIn(port string, e any) *operators.InPort {
	for _, s := range b.plan.Stages {
		for _, in := range s.Decl.Ins {
			if s.Name+"<"+in.Name == port && reflect.TypeOf(in.New()) == reflect.TypeOf(e) {
				return in
			}
		}
	}
	b.faultf("port %s: no input of that name takes %T", port, e)
	return nil
}

// findOut returns the named port. If there is none, it notes a fault.
func (b *Builder) findOut(port string) *operators.OutPort {
	for _, s := range b.plan.Stages {
		for _, out := range s.Decl.Outs {
			if s.Name+">"+out.Name == port {
				return out
			}
		}
	}
	b.faultf("port %s: there is no output of that name", port)
	return nil
}
