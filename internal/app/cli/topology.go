package cli

import (
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/topology"
)

// newTopology groups the commands that describe the plan compiled into the program. They
// contact no node.
func newTopology(p *Program) *cobra.Command {
	return ui.NewGroup("topology", "Show or check the graph of topics, stages and tables",
		"  anabranch topology show --format mermaid",
		newTopologyShow(p), newTopologyCheck(p))
}

func newTopologyShow(p *Program) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "show",
		Short:   "Show the topology as text, a Mermaid diagram or JSON",
		Example: "  anabranch topology show --format mermaid > topology.mmd",
		Args:    cobra.NoArgs,
	}
	var form string
	cmd.Flags().StringVar(&form, "format", "text", "text, mermaid or json")
	out := ui.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		plan, err := p.Plan()
		if err != nil {
			return err
		}
		switch form {
		case "mermaid":
			_, err := io.WriteString(cmd.OutOrStdout(), plan.Mermaid())
			return err
		case "json":
			if err := out.Set(form); err != nil {
				return err
			}
		case "text":
		default:
			return ui.Usagef("--format is %q; it must be text, mermaid or json", form)
		}
		return out.PrintValue(outlinePlan(plan), func(w *ui.Page) { renderOutline(w, outlinePlan(plan)) })
	}
	return cmd
}

// planOutline is the output of 'topology show'.
type planOutline struct {
	Name   string         `json:"name"`
	Topics []topicOutline `json:"topics"`
	Stages []stageOutline `json:"stages"`
}

type topicOutline struct {
	Alias     string   `json:"alias"`
	Name      string   `json:"name"`
	Direction string   `json:"direction"`
	Compacted bool     `json:"compacted"`
	Types     []string `json:"types"`
}

type stageOutline struct {
	Name    string   `json:"name"`
	Depth   int      `json:"depth"`
	Inputs  []string `json:"inputs"`
	Outputs []string `json:"outputs"`
	Tables  []string `json:"tables"`
	Reads   []string `json:"reads"`
	Queries []string `json:"queries"`
}

func outlinePlan(p *topology.Plan) planOutline {
	o := planOutline{Name: p.Name}
	for i, kafkaTopic := range assembly.KafkaTopics(p) {
		t := p.Topics[i]
		topic := topicOutline{Alias: t.Alias, Name: kafkaTopic.Name, Direction: "out", Compacted: kafkaTopic.Compacted}
		if t.Input {
			topic.Direction = "in"
		}
		for _, i := range p.Inputs {
			if i.Topic == t.Alias {
				topic.Types = append(topic.Types, i.Type)
			}
		}
		for _, s := range p.Sinks {
			if s.Topic == t.Alias {
				topic.Types = append(topic.Types, s.Port.Name)
			}
		}
		if t.Alias == topology.DeadLetterTopic {
			topic.Types = append(topic.Types, core.DeadLetterType)
		}
		o.Topics = append(o.Topics, topic)
	}
	for _, s := range p.Stages {
		stage := stageOutline{Name: s.Name, Depth: s.Depth}
		for _, in := range s.Decl.Ins {
			stage.Inputs = append(stage.Inputs, in.Name)
		}
		for _, out := range s.Decl.Outs {
			stage.Outputs = append(stage.Outputs, out.Name)
		}
		for _, t := range s.Decl.Tables {
			stage.Tables = append(stage.Tables, t.Name)
		}
		for _, r := range s.Decl.ReadPorts {
			stage.Reads = append(stage.Reads, r.Name)
		}
		for _, q := range s.Decl.Queries {
			stage.Queries = append(stage.Queries, q.Name)
		}
		o.Stages = append(o.Stages, stage)
	}
	return o
}

func renderOutline(w *ui.Page, o planOutline) {
	topics := ui.NewTable("TOPIC", "KAFKA NAME", "DIRECTION", "COMPACTED", "EVENT TYPES")
	for _, t := range o.Topics {
		topics.AddRow(t.Alias, t.Name, t.Direction, t.Compacted, strings.Join(t.Types, " "))
	}
	w.PrintTable(topics)
	for _, s := range o.Stages {
		w.Printf("\nstage %s (depth %d)\n", s.Name, s.Depth)
		for _, part := range []struct {
			name  string
			names []string
		}{{"takes", s.Inputs}, {"emits", s.Outputs}, {"keeps", s.Tables}, {"reads", s.Reads}, {"answers", s.Queries}} {
			if len(part.names) == 0 {
				continue
			}
			slices.Sort(part.names)
			w.Printf("  %-8s %s\n", part.name, strings.Join(part.names, ", "))
		}
	}
}

func newTopologyCheck(p *Program) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "check",
		Short:   "Validate the topology; exit code 3 if it has errors",
		Example: "  anabranch topology check",
		Args:    cobra.NoArgs,
	}
	out := ui.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		var invalid *topology.Invalid
		plan, err := p.Plan()
		if err == nil {
			_, err = httpapi.OpenAPI(plan, p.Version, p.Features...) // the routes of lookups
		}
		if err == nil {
			_, err = wire.Shapes(plan) // the tags of events
		}
		if err != nil && !errors.As(err, &invalid) {
			return err
		}
		result := struct {
			Name   string   `json:"name"`
			Faults []string `json:"faults"`
		}{}
		if invalid != nil {
			result.Name, result.Faults = invalid.Name, invalid.Faults
		} else {
			result.Name, result.Faults = plan.Name, []string{}
		}
		err = out.PrintValue(result, func(w *ui.Page) {
			text := result.Name + ": good"
			if invalid != nil {
				text = invalid.Error()
			}
			w.Println(ui.Lines(text))
		})
		if err == nil && invalid != nil {
			err = ui.Findingsf("topology %s: %s", result.Name, ui.Plural(len(result.Faults), "fault"))
		}
		return err
	}
	return cmd
}
