package ingest

import (
	"context"
	"fmt"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
)

// AcceptGaps implements [connectors.KafkaSwitcher].
func (im *InputMover) AcceptGaps(ctx context.Context, topics []string, dryRun bool) (gaps []connectors.Gap, err error) {
	m, err := openMirror(im.cfg)
	if err != nil {
		return nil, err
	}
	defer m.close()
	s, err := im.surveyInputs(ctx, m)
	if err != nil {
		return nil, err
	}
	if err := s.checkTopics(topics); err != nil {
		return nil, err
	}
	var controls []core.Control
	for _, t := range s.table.list {
		topic := s.mirror[t.Name]
		if topic == nil || len(topics) > 0 && !slices.Contains(topics, t.Name) {
			continue
		}
		replaced := s.listReplaced(t.alias, topic.TopicID, topic.Partitions)
		for n := range topic.Partitions {
			p, first := core.Partition{Topic: t.alias, TopicID: topic.TopicID, Partition: int64(n)}, topic.Starts[n]
			switch open := s.findPartition(p); {
			case open != nil && open.Next < first:
				gaps = append(gaps, connectors.Gap{Topic: t.Name, Partition: n, Reason: leader.GapRetention,
					From: open.Next, Resume: first})
				controls = append(controls,
					core.Control{Kind: core.ControlGap, Partition: &p, From: open.Next, To: first, Reason: leader.GapRetention})
			case open == nil && len(replaced) > 0:
				gap, err := describeRecreation(ctx, m, topic, n, replaced)
				if err != nil {
					return nil, err
				}
				gaps = append(gaps, gap)
				controls = append(controls, core.Control{Kind: core.ControlOpen, Partition: &p, From: first, Reason: gap.Reason})
			}
		}
	}
	if dryRun {
		return gaps, nil
	}
	for _, gap := range gaps {
		if gap.HasOldRecords && len(topics) == 0 {
			return nil, fmt.Errorf("%s has records that are as old as those already applied: if it is a mirror, run "+
				"'anabranch cluster switch-kafka'; to read it from its start nevertheless, name the topic", gap.Topic)
		}
	}
	return gaps, im.applyControls(ctx, controls)
}

func describeRecreation(
	ctx context.Context, m *mirrorReader, t *mirrorTopic, n int32, replaced []openPartition,
) (gap connectors.Gap, err error) {
	gap = connectors.Gap{Topic: t.Name, Partition: n, Reason: leader.GapRecreated, Resume: t.Starts[n]}
	for _, old := range replaced {
		if old.Partition.Partition == int64(n) {
			gap.From = old.Next
			gap.HasOldRecords, err = hasOldRecords(ctx, m.fetcher, t.Name, &old)
		}
	}
	return gap, err
}
